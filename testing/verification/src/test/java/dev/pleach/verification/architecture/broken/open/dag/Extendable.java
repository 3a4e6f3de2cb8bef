package dev.pleach.verification.architecture.broken.open.dag;

/** A public class that violates the rules by being neither final nor abstract. */
public class Extendable {}
