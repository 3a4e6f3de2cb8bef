package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/** The position of a generator in the structure that it writes. */
public record JsonStreamContext(boolean inRoot, int getEntryCount) {}
