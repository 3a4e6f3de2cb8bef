package dev.pleach.browser.instead.org.bouncycastle.crypto;

import java.security.SecureRandom;
import org.bouncycastle.crypto.CryptoServiceProperties;

/**
 * Replaces Bouncy Castle's registrar with one that needs no security manager, thread locals or
 * system properties.
 */
public final class CryptoServicesRegistrar {
  private static final SecureRandom RANDOM = new SecureRandom();

  private CryptoServicesRegistrar() {}

  public static void checkConstraints(CryptoServiceProperties service) {}

  public static SecureRandom getSecureRandom() {
    return RANDOM;
  }

  public static SecureRandom getSecureRandom(SecureRandom random) {
    return random == null ? RANDOM : random;
  }

  public static boolean isInApprovedOnlyMode() {
    return false;
  }
}
