package dev.pleach.dag.internal;

/**
 * Signals that a later release of Pleach has written some bytes. Unlike malformed bytes, such bytes
 * may be intact, so a caller must neither call them corrupt nor replace them.
 */
public final class NewerVersionException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private NewerVersionException(String message) {
    super(message);
  }

  /**
   * Throws this exception if a version is higher than the newest version that this release reads.
   *
   * @param subject the beginning of the message, such as "the archive"
   */
  public static void check(String subject, long version, long newest) {
    if (version > newest) {
      throw new NewerVersionException(
          subject
              + " was made by a later version of Pleach (format "
              + version
              + ", but this device reads formats up to "
              + newest
              + "): upgrade Pleach on this device");
    }
  }
}
