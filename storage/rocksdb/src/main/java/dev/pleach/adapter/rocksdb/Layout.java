package dev.pleach.adapter.rocksdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoredBlock;
import dev.pleach.port.support.internal.StoreTables;
import dev.pleach.port.support.internal.ViewKeyCache;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Defines the byte layout of the store's records. Each kind of record has its own column family.
 *
 * <table> <caption>Records</caption>
 * <tr><th>family</th><th>key</th><th>value</th></tr>
 * <tr><td>{@code default}</td><td>{@code format}</td><td>ASCII: {@code 1}, or {@code 2} once blocks
 * were dropped; if the records are encrypted ({@link EncryptingRecordCodec}), {@code encrypted-1} and 8
 * bytes in hexadecimal that identify the key</td></tr>
 * <tr><td>{@code default}</td><td>{@code garbage}</td><td>see {@link GarbageEstimate}</td></tr>
 * <tr><td>{@code blocks}</td><td>SHA-256 digest of the block, 32 bytes</td><td>{@code 00} ++ block,
 * or {@code 01} ++ signature (64 bytes) ++ block</td></tr>
 * <tr><td>{@code heads}</td><td>document id, 32 bytes</td><td>digests of the heads, ascending, 32
 * bytes each, at least one</td></tr>
 * <tr><td>{@code indexes}</td><td>name of the index ++ {@code 00} ++ key of the
 * row</td><td>value</td></tr>
 * <tr><td>{@code states}</td><td>name, UTF-8</td><td>value</td></tr>
 * </table>
 */
final class Layout {
  static final byte[] FORMAT_KEY = "format".getBytes(StandardCharsets.US_ASCII);
  static final String FORMAT = "1";

  /**
   * The format version of a store that has dropped blocks. The layout is unchanged, but the
   * contents of the dropped blocks are stored in index rows.
   */
  static final String FORMAT_WITH_DROPPED = "2";

  private static final int DIGEST_BYTES = 32;
  private static final byte UNSIGNED = 0;
  private static final byte SIGNED = 1;

  /**
   * The length of the prefix that all keys of one view share: the index name followed by the view
   * name.
   */
  static final int VIEW_NAME_BYTES = ViewKeyCache.VIEW_NAME_BYTES;

  private Layout() {}

  static byte[] blockKey(Cid cid) {
    return cid.digest().bytes();
  }

  static byte[] blockValue(SignedBlock block) {
    byte[] bytes = block.block().bytes();
    byte[] signature = block.signature().map(Signature::bytes).orElse(new byte[0]);
    byte[] value = new byte[1 + signature.length + bytes.length];
    value[0] = signature.length == 0 ? UNSIGNED : SIGNED;
    System.arraycopy(signature, 0, value, 1, signature.length);
    System.arraycopy(bytes, 0, value, 1 + signature.length, bytes.length);
    return value;
  }

  /** Decodes the block in a record and verifies its hash. */
  static SignedBlock block(Cid cid, byte[] value) {
    StoredBlock stored = storedBlock(cid, value);
    return new SignedBlock(StoreTables.block(cid, stored.bytes()), stored.signature());
  }

  /**
   * Splits a record into signature and block bytes without verifying them. A malformed record
   * yields empty block bytes.
   */
  static StoredBlock storedBlock(Cid cid, byte[] value) {
    if (value.length > 0 && value[0] == UNSIGNED) {
      return new StoredBlock(cid, Arrays.copyOfRange(value, 1, value.length), Optional.empty());
    }
    int blockOffset = 1 + Signature.BYTES;
    if (value.length >= blockOffset && value[0] == SIGNED) {
      Signature signature = Signature.of(Arrays.copyOfRange(value, 1, blockOffset));
      return new StoredBlock(
          cid, Arrays.copyOfRange(value, blockOffset, value.length), Optional.of(signature));
    }
    return new StoredBlock(cid, new byte[0], Optional.empty());
  }

  static Cid cid(byte[] blockKey) {
    if (blockKey.length != DIGEST_BYTES) {
      throw new CorruptDataException(
          "a block is stored under a key of " + blockKey.length + " bytes");
    }
    return Cid.ofBlock(Digest.of(blockKey));
  }

  /**
   * Returns the index name at the start of an index key, or the entire key if the name has no
   * terminator.
   */

  /** Returns true if a key or key prefix identifies a single view (docs/spec/store-format.md). */
  static boolean isWithinSingleView(Family family, byte[] indexKey) {
    return family == Family.INDEXES && ViewKeyCache.isWithinSingleView(indexKey);
  }

  static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
