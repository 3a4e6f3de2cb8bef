package dev.pleach.adapter.rocksdb;

import java.util.OptionalInt;

/**
 * Converts the records of {@link Layout} to and from their stored form, which is either plaintext
 * or encrypted.
 */
interface RecordCodec {
  /** Stores records unchanged. */
  RecordCodec PLAIN =
      new RecordCodec() {
        @Override
        public byte[] storedKey(Family family, byte[] key) {
          return key;
        }

        @Override
        public byte[] storedValue(Family family, byte[] key, byte[] value) {
          return value;
        }

        @Override
        public Row read(Family family, byte[] storedKey, byte[] storedValue) {
          return new Row(storedKey, storedValue);
        }

        @Override
        public OptionalInt hashedKeyOffset(Family family, byte[] key) {
          return OptionalInt.empty();
        }

        @Override
        public String format(String plain) {
          return plain;
        }
      };

  /** A decoded record in the form that {@link Layout} describes. */
  @SuppressWarnings("ArrayRecordComponent") // only passed to a reader, never compared
  record Row(byte[] key, byte[] value) {}

  /** Returns the key under which a record is stored. */
  byte[] storedKey(Family family, byte[] key);

  /** Returns the stored form of a value. */
  byte[] storedValue(Family family, byte[] key, byte[] value);

  /**
   * Decodes a stored record.
   *
   * @throws dev.pleach.port.CorruptDataException if the record differs from the one that was
   *     written under this key
   */
  Row read(Family family, byte[] storedKey, byte[] storedValue);

  /**
   * Returns the offset from which keys with this prefix are replaced by a hash, and are therefore
   * stored out of order. Returns empty if such keys are stored unchanged.
   */
  OptionalInt hashedKeyOffset(Family family, byte[] key);

  /** Returns the contents of the format record for the given plaintext format version. */
  String format(String plain);
}
