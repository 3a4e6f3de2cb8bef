package dev.pleach.port.support.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.internal.ChaChaPoly;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts records with ChaCha20-Poly1305 (RFC 8439), which is fast even before the JVM has warmed
 * up.
 *
 * <p>A value is stored as salt(8) nonce(12) ciphertext tag(16), with its table name and stored key
 * as associated data. The encryption key for a salt is the HMAC-SHA-256 of "value" and the salt
 * under the store key. Changing the salt keeps random nonces unique however much is written. Heads,
 * and rows that contain only ids, hashes and numbers, are not encrypted: their keys reveal the same
 * information, and each commit writes six of them.
 *
 * <p>Record keys consist of ids, hashes and numbers, and readers need their order, so keys are not
 * encrypted. Only the names of state records and the keys of views contain user data. In those
 * keys, the part with user data is replaced by the HMAC-SHA-256 of "key", the table name and the
 * complete key. The encrypted value of such a record is key length(2) key value.
 *
 * <p>The records have the layout of {@link StoreTables}. Thread-safe.
 */
public final class RecordCipher {
  /** The kinds of records. A store has one table for each kind. */
  public enum Kind {
    BLOCKS,
    HEADS,
    INDEXES,
    STATES;

    private byte[] bytes() {
      return ascii(name().toLowerCase(Locale.ROOT));
    }
  }

  /** A decrypted record with its original key. */
  @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
  public record Row(byte[] key, byte[] value) {}

  private static final int SALT_BYTES = 8;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  /** Far below the 2^32 values at which two random nonces under one key might collide. */
  private static final int VALUES_PER_KEY_MAX = 1 << 28;

  /**
   * The indexes whose keys contain user data, mapped to the number of id bytes that precede the
   * user data (docs/spec/store-format.md).
   */
  private static final Map<String, Integer> IDS_BEFORE_DATA = Map.of("view", 16, "viewed", 16 + 32);

  /**
   * The indexes that contain no user data, or only data that is already encrypted. All other
   * indexes are encrypted.
   */
  private static final Set<String> PLAINTEXT_INDEXES =
      Set.of(
          "doc",
          "scope",
          "seq",
          "tip",
          "out",
          "outback",
          "convicted",
          "past",
          "time",
          "moved",
          "chunk",
          "chunk-order");

  private final byte[] secret;
  private final SecureRandom random = new SecureRandom();
  private final Map<Long, byte[]> keys = new ConcurrentHashMap<>();
  private @Nullable ChaChaPoly encryptCipher;
  private long salt;
  private int valuesLeftForSalt;

  /** Creates the cipher of one open store. */
  public RecordCipher(StoreKey key) {
    this.secret = key.bytes();
  }

  /** Returns 8 bytes that identify the key without revealing the key. */
  public byte[] fingerprint() {
    return Arrays.copyOf(hmac(ascii("format")), 8);
  }

  /**
   * Returns the offset from which keys with this prefix are replaced by a hash, and are therefore
   * stored out of order. Returns empty if such keys are stored unchanged.
   */
  public OptionalInt hashedKeyOffset(Kind kind, byte[] key) {
    if (kind == Kind.STATES) {
      return OptionalInt.of(0);
    }
    if (kind != Kind.INDEXES || key.length == 0 || key[0] != 'v') {
      return OptionalInt.empty();
    }
    String index = indexName(key);
    Integer ids = IDS_BEFORE_DATA.get(index);
    return ids == null ? OptionalInt.empty() : OptionalInt.of(index.length() + 1 + ids);
  }

  /** Returns true if the value under a key is stored without encryption. */
  private static boolean isPlaintext(Kind kind, byte[] key) {
    return switch (kind) {
      case HEADS -> true;
      case INDEXES -> PLAINTEXT_INDEXES.contains(indexName(key));
      case BLOCKS, STATES -> false;
    };
  }

  /** Returns the key under which a record is stored. */
  public byte[] storedKey(Kind kind, byte[] key) {
    OptionalInt hashedOffset = hashedKeyOffset(kind, key);
    if (hashedOffset.isEmpty() || key.length <= hashedOffset.getAsInt()) {
      return key;
    }
    byte[] hash = hmac(ascii("key"), kind.bytes(), key);
    return concat(Arrays.copyOf(key, hashedOffset.getAsInt()), hash);
  }

  /** Returns the stored form of the value of the record with the given original key. */
  public byte[] storedValue(Kind kind, byte[] key, byte[] value) {
    if (isPlaintext(kind, key)) {
      return value;
    }
    if (hashedKeyOffset(kind, key).isEmpty()) {
      return encrypt(kind, key, value);
    }
    byte[] length = ByteBuffer.allocate(Short.BYTES).putShort((short) key.length).array();
    return encrypt(kind, storedKey(kind, key), concat(length, key, value));
  }

  /**
   * Decrypts a stored record. A block that fails authentication is returned with an empty value.
   *
   * @throws CorruptDataException if any other record fails authentication
   */
  public Row read(Kind kind, byte[] storedKey, byte[] storedValue) {
    if (isPlaintext(kind, storedKey)) {
      return new Row(storedKey, storedValue);
    }
    Optional<byte[]> decrypted = decrypt(kind, storedKey, storedValue);
    if (decrypted.isEmpty() && kind == Kind.BLOCKS) {
      return new Row(storedKey, new byte[0]); // the caller will report this block as corrupt
    }
    byte[] plaintext =
        decrypted.orElseThrow(
            () -> new CorruptDataException("a record of " + kind + " is corrupt or forged"));
    if (hashedKeyOffset(kind, storedKey).isEmpty()) {
      return new Row(storedKey, plaintext);
    }
    int valueOffset = Short.BYTES + (ByteBuffer.wrap(plaintext).getShort() & 0xffff);
    return new Row(
        Arrays.copyOfRange(plaintext, Short.BYTES, valueOffset),
        Arrays.copyOfRange(plaintext, valueOffset, plaintext.length));
  }

  /**
   * Encrypts a value. All calls share one cipher, because creating a cipher takes as long as
   * encrypting a small value.
   */
  private synchronized byte[] encrypt(Kind kind, byte[] storedKey, byte[] plain) {
    ChaChaPoly cipher = encryptCipher;
    if (cipher == null || valuesLeftForSalt == 0) {
      salt = random.nextLong();
      cipher = new ChaChaPoly(keyForSalt(salt));
      encryptCipher = cipher;
      valuesLeftForSalt = VALUES_PER_KEY_MAX;
    }
    valuesLeftForSalt--;
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] out = new byte[SALT_BYTES + NONCE_BYTES + plain.length + TAG_BYTES];
    ByteBuffer.wrap(out).putLong(salt).put(nonce);
    byte[] location = concat(kind.bytes(), storedKey);
    cipher.encrypt(nonce, location, plain, 0, plain.length, out, SALT_BYTES + NONCE_BYTES);
    return out;
  }

  private Optional<byte[]> decrypt(Kind kind, byte[] storedKey, byte[] encrypted) {
    int from = SALT_BYTES + NONCE_BYTES;
    if (encrypted.length < from + TAG_BYTES) {
      return Optional.empty();
    }
    // Each call needs a new cipher, because a cipher rejects a repeated nonce.
    ChaChaPoly cipher = new ChaChaPoly(keyForSalt(ByteBuffer.wrap(encrypted).getLong()));
    byte[] nonce = Arrays.copyOfRange(encrypted, SALT_BYTES, from);
    byte[] location = concat(kind.bytes(), storedKey);
    byte[] plain = new byte[encrypted.length - from - TAG_BYTES];
    int length =
        cipher.decrypt(nonce, location, encrypted, from, encrypted.length - from, plain, 0);
    return length < 0 ? Optional.empty() : Optional.of(plain);
  }

  /**
   * Returns the cached encryption key for a salt. There is one salt for each time the store was
   * opened, or a few more.
   */
  private byte[] keyForSalt(long keySalt) {
    return keys.computeIfAbsent(
        keySalt,
        newSalt -> hmac(ascii("value"), ByteBuffer.allocate(SALT_BYTES).putLong(newSalt).array()));
  }

  private byte[] hmac(byte[]... parts) {
    return Digest.hmacSha256(secret, parts).bytes();
  }

  private static String indexName(byte[] indexKey) {
    int end = 0;
    while (end < indexKey.length && indexKey[end] != 0) {
      end++;
    }
    return new String(indexKey, 0, end, StandardCharsets.US_ASCII);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] concat(byte[]... parts) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(parts).mapToInt(part -> part.length).sum());
    for (byte[] part : parts) {
      all.put(part);
    }
    return all.array();
  }
}
