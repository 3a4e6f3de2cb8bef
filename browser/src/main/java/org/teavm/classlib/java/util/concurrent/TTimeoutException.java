package org.teavm.classlib.java.util.concurrent;

/** Provides {@code TimeoutException}, which TeaVM's class library lacks. */
public class TTimeoutException extends Exception {
  public TTimeoutException() {}

  public TTimeoutException(String message) {
    super(message);
  }
}
