package org.teavm.classlib.java.net;

/** Provides {@code SocketException}, which TeaVM's class library lacks. */
public class TSocketException extends java.io.IOException {
  public TSocketException(String m) {
    super(m);
  }
}
