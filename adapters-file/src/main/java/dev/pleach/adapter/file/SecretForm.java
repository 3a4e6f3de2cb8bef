package dev.pleach.adapter.file;

/** Encodes the 32 bytes of a key for storage in a key file, either unencrypted or encrypted. */
interface SecretForm {
  /** The encoding that stores the key unencrypted. */
  SecretForm PLAIN =
      new SecretForm() {
        @Override
        public String word() {
          return "ed25519";
        }

        @Override
        public int bytes() {
          return SEED_BYTES;
        }

        @Override
        public byte[] write(KeyRole role, byte[] seed) {
          return seed;
        }

        @Override
        public byte[] read(KeyRole role, byte[] written) {
          return written;
        }
      };

  /** The length of every key in bytes. */
  int SEED_BYTES = 32;

  /** Returns the label that identifies this encoding in a key file. */
  String word();

  /** Returns the number of bytes that {@link #write} returns. */
  int bytes();

  /** Encodes a key and returns the bytes to store in the file. */
  byte[] write(KeyRole role, byte[] seed);

  /**
   * Decodes the stored bytes and returns the key.
   *
   * @throws IllegalArgumentException if the bytes are invalid; the message describes the problem
   *     and never includes the contents
   */
  byte[] read(KeyRole role, byte[] written);
}
