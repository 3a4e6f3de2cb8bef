package org.teavm.classlib.java.security;

import java.security.GeneralSecurityException;

/** Provides {@code InvalidKeyException}, which TeaVM's class library lacks. */
public class TInvalidKeyException extends GeneralSecurityException {
  public TInvalidKeyException(String message) {
    super(message);
  }
}
