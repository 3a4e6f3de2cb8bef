package org.teavm.classlib.java.net;

/** Provides {@code UnknownHostException}, which TeaVM's class library lacks. */
public class TUnknownHostException extends java.io.IOException {
  public TUnknownHostException(String m) {
    super(m);
  }
}
