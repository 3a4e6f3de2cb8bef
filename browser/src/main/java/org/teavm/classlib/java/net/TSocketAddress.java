package org.teavm.classlib.java.net;

/** Provides {@code SocketAddress}, which TeaVM's class library lacks. */
public abstract class TSocketAddress {}
