package org.teavm.classlib.java.security.spec;

/** Provides {@code AlgorithmParameterSpec}, which TeaVM's class library lacks. */
public interface TAlgorithmParameterSpec {}
