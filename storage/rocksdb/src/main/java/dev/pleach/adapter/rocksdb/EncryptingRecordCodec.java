package dev.pleach.adapter.rocksdb;

import dev.pleach.dag.Hex;
import dev.pleach.port.StoreKey;
import dev.pleach.port.support.internal.RecordCipher;
import java.util.OptionalInt;

/** Encrypts the records of all column families except the default one with {@link RecordCipher}. */
final class EncryptingRecordCodec implements RecordCodec {
  private static final String FORMAT = "encrypted-1 ";

  private final RecordCipher cipher;

  EncryptingRecordCodec(StoreKey key) {
    this.cipher = new RecordCipher(key);
  }

  /** Returns true if the format record belongs to an encrypted store, regardless of the key. */
  static boolean isEncryptedFormat(String format) {
    return format.startsWith(FORMAT);
  }

  @Override
  public String format(String plain) {
    return FORMAT + Hex.format(cipher.fingerprint());
  }

  @Override
  public OptionalInt hashedKeyOffset(Family family, byte[] key) {
    return cipher.hashedKeyOffset(kindOf(family), key);
  }

  @Override
  public byte[] storedKey(Family family, byte[] key) {
    return cipher.storedKey(kindOf(family), key);
  }

  @Override
  public byte[] storedValue(Family family, byte[] key, byte[] value) {
    return cipher.storedValue(kindOf(family), key, value);
  }

  @Override
  public Row read(Family family, byte[] storedKey, byte[] storedValue) {
    RecordCipher.Row row = cipher.read(kindOf(family), storedKey, storedValue);
    return new Row(row.key(), row.value());
  }

  private static RecordCipher.Kind kindOf(Family family) {
    return switch (family) {
      case DEFAULT, HEADS -> RecordCipher.Kind.HEADS; // Both are stored unchanged.
      case BLOCKS -> RecordCipher.Kind.BLOCKS;
      case INDEXES -> RecordCipher.Kind.INDEXES;
      case STATES -> RecordCipher.Kind.STATES;
    };
  }
}
