package dev.pleach.adapter.file;

/** Encodes the 32 bytes of a key for storage in a key file, either unencrypted or encrypted. */
interface KeyEncoding {
  /** The encoding that stores the key unencrypted. */
  KeyEncoding PLAIN =
      new KeyEncoding() {
        @Override
        public String label() {
          return "ed25519";
        }

        @Override
        public int encodedLength() {
          return SEED_BYTES;
        }

        @Override
        public byte[] encode(KeyRole role, byte[] seed) {
          return seed;
        }

        @Override
        public byte[] decode(KeyRole role, byte[] encoded) {
          return encoded;
        }
      };

  /** The length of every key in bytes. */
  int SEED_BYTES = 32;

  /** Returns the label that identifies this encoding in a key file. */
  String label();

  /** Returns the number of bytes that {@link #encode} returns. */
  int encodedLength();

  /** Encodes a key and returns the bytes to store in the file. */
  byte[] encode(KeyRole role, byte[] seed);

  /**
   * Decodes the stored bytes and returns the key.
   *
   * @throws IllegalArgumentException if the bytes are invalid; the message describes the problem
   *     and never includes the contents
   */
  byte[] decode(KeyRole role, byte[] encoded);
}
