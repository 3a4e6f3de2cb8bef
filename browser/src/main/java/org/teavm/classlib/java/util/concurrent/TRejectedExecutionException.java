package org.teavm.classlib.java.util.concurrent;

/** Provides {@code RejectedExecutionException}, which TeaVM's class library lacks. */
public class TRejectedExecutionException extends RuntimeException {
  public TRejectedExecutionException() {}

  public TRejectedExecutionException(String message) {
    super(message);
  }
}
