package dev.pleach.adapter.rocksdb;

import dev.pleach.dag.Digest;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts records with ChaCha20-Poly1305 (RFC 8439), which is fast even before the JVM has warmed
 * up.
 *
 * <p>A value is stored as salt(8) nonce(12) ciphertext tag(16), with its column family and stored
 * key as associated data. The encryption key for a salt is the HMAC-SHA-256 of "value" and the salt
 * under the store key. Changing the salt keeps random nonces unique however much is written. Heads,
 * and rows that contain only ids, hashes and numbers, are not encrypted: their keys reveal the same
 * information, and each commit writes six of them.
 *
 * <p>Record keys consist of ids, hashes and numbers, and readers need their order, so keys are not
 * encrypted. Only the names of state records and the keys of views contain user data. In those
 * keys, the part with user data is replaced by the HMAC-SHA-256 of "key", the column family and the
 * complete key. The encrypted value of such a record is key length(2) key value.
 */
final class EncryptingRecordCodec implements RecordCodec {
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

  private static final String FORMAT = "encrypted-1 ";

  private final byte[] secret;
  private final String format;
  private final SecureRandom random = new SecureRandom();
  private final Map<Long, SecretKeySpec> keys = new ConcurrentHashMap<>();
  private final Cipher encryptCipher = cipher();
  private long salt;
  private int valuesLeftForSalt;

  EncryptingRecordCodec(StoreKey key) {
    this.secret = key.bytes();
    byte[] keyFingerprint = hmac(ascii("format"));
    this.format = FORMAT + HexFormat.of().formatHex(keyFingerprint, 0, 8);
  }

  /** Returns true if the format record belongs to an encrypted store, regardless of the key. */
  static boolean isEncryptedFormat(String format) {
    return format.startsWith(FORMAT);
  }

  @Override
  public String format(String plain) {
    return format;
  }

  @Override
  public OptionalInt hashedKeyOffset(Family family, byte[] key) {
    if (family == Family.STATES) {
      return OptionalInt.of(0);
    }
    if (family != Family.INDEXES || key.length == 0 || key[0] != 'v') {
      return OptionalInt.empty();
    }
    String index = Layout.indexName(key);
    Integer ids = IDS_BEFORE_DATA.get(index);
    return ids == null ? OptionalInt.empty() : OptionalInt.of(index.length() + 1 + ids);
  }

  /** Returns true if the value under a key is stored without encryption. */
  private static boolean isPlaintext(Family family, byte[] key) {
    return switch (family) {
      case DEFAULT, HEADS -> true;
      case INDEXES -> PLAINTEXT_INDEXES.contains(Layout.indexName(key));
      case BLOCKS, STATES -> false;
    };
  }

  @Override
  public byte[] storedKey(Family family, byte[] key) {
    OptionalInt hashedOffset = hashedKeyOffset(family, key);
    if (hashedOffset.isEmpty() || key.length <= hashedOffset.getAsInt()) {
      return key;
    }
    byte[] hash = hmac(ascii("key"), family.bytes(), key);
    return concat(Arrays.copyOf(key, hashedOffset.getAsInt()), hash);
  }

  @Override
  public byte[] storedValue(Family family, byte[] key, byte[] value) {
    if (isPlaintext(family, key)) {
      return value;
    }
    if (hashedKeyOffset(family, key).isEmpty()) {
      return encrypt(family, key, value);
    }
    byte[] length = ByteBuffer.allocate(Short.BYTES).putShort((short) key.length).array();
    return encrypt(family, storedKey(family, key), concat(length, key, value));
  }

  @Override
  public Row read(Family family, byte[] storedKey, byte[] storedValue) {
    if (isPlaintext(family, storedKey)) {
      return new Row(storedKey, storedValue);
    }
    Optional<byte[]> decrypted = decrypt(family, storedKey, storedValue);
    if (decrypted.isEmpty() && family == Family.BLOCKS) {
      return new Row(storedKey, new byte[0]); // the caller will report this block as corrupt
    }
    byte[] plaintext =
        decrypted.orElseThrow(
            () -> new CorruptDataException("a record of " + family + " is corrupt or forged"));
    if (hashedKeyOffset(family, storedKey).isEmpty()) {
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
  private synchronized byte[] encrypt(Family family, byte[] storedKey, byte[] plain) {
    if (valuesLeftForSalt == 0) {
      salt = random.nextLong();
      valuesLeftForSalt = VALUES_PER_KEY_MAX;
    }
    valuesLeftForSalt--;
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] out = new byte[SALT_BYTES + NONCE_BYTES + plain.length + TAG_BYTES];
    ByteBuffer.wrap(out).putLong(salt).put(nonce);
    try {
      encryptCipher.init(Cipher.ENCRYPT_MODE, keyForSalt(salt), new IvParameterSpec(nonce));
      encryptCipher.updateAAD(family.bytes());
      encryptCipher.updateAAD(storedKey);
      encryptCipher.doFinal(plain, 0, plain.length, out, SALT_BYTES + NONCE_BYTES);
      return out;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a record cannot be encrypted", e);
    }
  }

  private Optional<byte[]> decrypt(Family family, byte[] storedKey, byte[] encrypted) {
    int from = SALT_BYTES + NONCE_BYTES;
    if (encrypted.length < from + TAG_BYTES) {
      return Optional.empty();
    }
    try {
      Cipher decryptCipher = cipher(); // a new cipher, because a cipher rejects a repeated nonce
      IvParameterSpec nonce = new IvParameterSpec(encrypted, SALT_BYTES, NONCE_BYTES);
      decryptCipher.init(
          Cipher.DECRYPT_MODE, keyForSalt(ByteBuffer.wrap(encrypted).getLong()), nonce);
      decryptCipher.updateAAD(family.bytes());
      decryptCipher.updateAAD(storedKey);
      return Optional.of(decryptCipher.doFinal(encrypted, from, encrypted.length - from));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a record cannot be decrypted", e);
    }
  }

  /**
   * Returns the cached encryption key for a salt. There is one salt for each time the store was
   * opened, or a few more.
   */
  private SecretKeySpec keyForSalt(long keySalt) {
    return keys.computeIfAbsent(
        keySalt,
        newSalt ->
            new SecretKeySpec(
                hmac(ascii("value"), ByteBuffer.allocate(SALT_BYTES).putLong(newSalt).array()),
                "ChaCha20"));
  }

  private byte[] hmac(byte[]... parts) {
    return Digest.hmacSha256(secret, parts).bytes();
  }

  private static Cipher cipher() {
    try {
      return Cipher.getInstance("ChaCha20-Poly1305");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not provide ChaCha20-Poly1305", e);
    }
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
