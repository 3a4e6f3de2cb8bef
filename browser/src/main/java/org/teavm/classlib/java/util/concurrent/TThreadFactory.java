package org.teavm.classlib.java.util.concurrent;

/** Provides {@code ThreadFactory}, which TeaVM's class library lacks. */
public interface TThreadFactory {
  Thread newThread(Runnable r);
}
