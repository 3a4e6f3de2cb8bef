package dev.pleach.browser.instead.javax.crypto;

import java.security.GeneralSecurityException;

/** Thrown if the authentication tag of a ciphertext does not match. */
public class AEADBadTagException extends GeneralSecurityException {
  public AEADBadTagException(String message) {
    super(message);
  }
}
