package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/** The return type of the factory builder's methods. */
public abstract class TSFBuilder {}
