package dev.pleach.dag.codec;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Hex;
import dev.pleach.dag.Value;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Encodes and decodes strict, canonical DAG-CBOR.
 *
 * <p>The underlying library accepts many encodings that DAG-CBOR forbids: unsorted keys,
 * non-minimal integers, short floats, indefinite lengths, unsupported tags, invalid UTF-8 and
 * trailing bytes. Most of these checks cannot be added to the library from outside. One rule
 * detects all of them: <b>decode, re-encode, and compare the bytes</b>. A single pass over the
 * bytes gives the same result, whether the structure is known completely or only in part ({@link
 * #decodeOpen}). Invalid input is never repaired.
 *
 * <p>All methods are pure functions and thread-safe. The methods that accept untrusted bytes never
 * throw. Their memory use is bounded by a small multiple of the input length, regardless of the
 * lengths that the input declares.
 *
 * @see <a href="https://ipld.io/specs/codecs/dag-cbor/spec/">DAG-CBOR specification</a>
 */
public final class DagCbor {
  /** The maximum nesting depth of a general value. A scalar has depth 0. */
  public static final int NESTING_MAX = 128;

  /** The maximum length of an item that {@link #checkHex} accepts, in bytes. */
  public static final int CHECKED_BYTES_MAX = 1 << 22;

  private DagCbor() {}

  /**
   * Returns the canonical bytes of a value.
   *
   * @throws IllegalArgumentException if the value is nested deeper than {@link #NESTING_MAX}
   */
  public static byte[] encode(Value value) {
    return ValueWriter.write(value);
  }

  /** Decodes exactly one value of at most {@code bytesMax} bytes. */
  public static Decoded<Value> decode(byte[] bytes, int bytesMax) {
    return decode(
        bytes, bytesMax, reader -> reader.value(NESTING_MAX), (writer, v) -> writer.value(v));
  }

  /**
   * Decodes bytes with a known structure, and accepts them only if re-encoding the result
   * reproduces the bytes.
   *
   * @param bytes the untrusted input
   * @param bytesMax longer input is rejected without being read
   * @param read reads exactly one item from the reader
   * @param write writes the canonical form of the decoded value
   */
  public static <T> Decoded<T> decode(
      byte[] bytes,
      int bytesMax,
      Function<CborReader, ? extends T> read,
      BiConsumer<CborWriter, ? super T> write) {
    Decoded<T> lenient = decodeLenient(bytes, bytesMax, read);
    return lenient instanceof Decoded.Ok<T> ok && !roundTrips(bytes, ok.get(), write)
        ? new Decoded.Bad<>("not canonical: the same data is written in other bytes")
        : lenient;
  }

  /**
   * Decodes bytes with an extensible structure, which may contain fields that this version does not
   * know ({@link CborReader#skipToEndOfList}). Instead of re-encoding, one pass checks that all
   * bytes are canonical, including the parts that are skipped. The bytes are decoded only if this
   * check passes.
   *
   * @param bytes the untrusted input
   * @param bytesMax longer input is rejected without being read
   * @param nestingMax input that is nested deeper is rejected
   * @param read reads exactly one item from the reader
   */
  public static <T> Decoded<T> decodeOpen(
      byte[] bytes, int bytesMax, int nestingMax, Function<CborReader, ? extends T> read) {
    if (bytes.length > bytesMax) {
      return tooLong(bytes, bytesMax);
    }
    try {
      CanonicalCborValidator.check(bytes, nestingMax);
    } catch (MalformedException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
    return decodeLenient(bytes, bytesMax, read);
  }

  /**
   * Decodes bytes with a known structure without requiring the canonical form. Use this method only
   * for data that this software wrote and never hashes.
   */
  public static <T> Decoded<T> decodeLenient(
      byte[] bytes, int bytesMax, Function<CborReader, ? extends T> read) {
    if (bytes.length > bytesMax) {
      return tooLong(bytes, bytesMax);
    }
    try {
      CborReader reader = new CborReader(bytes);
      T value = read.apply(reader);
      reader.end();
      reader.release();
      return new Decoded.Ok<>(value);
    } catch (MalformedException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      // The library or a value's constructor rejected input that the checks above did not
      // anticipate.
      return new Decoded.Bad<>("malformed: " + e.getMessage());
    }
  }

  /**
   * Decodes the single value that extends from an offset to the end of the array, without requiring
   * the canonical form. Use this method for data that this software wrote, or that the caller
   * re-encodes and compares.
   *
   * @param nestingMax input that is nested deeper than this limit or than {@link #NESTING_MAX} is
   *     rejected
   */
  public static Decoded<Value> decodeValueLenient(byte[] bytes, int from, int nestingMax) {
    try {
      return new Decoded.Ok<>(ValueReader.read(bytes, from, Math.min(nestingMax, NESTING_MAX)));
    } catch (MalformedException | IllegalArgumentException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Validates one line of hexadecimal digits, as {@code pleach codec check} does. Returns the CID
   * of the bytes if they are one strict DAG-CBOR item, and otherwise the reason for the rejection.
   * The digits may be in upper or lower case, and surrounding whitespace is ignored.
   */
  public static Decoded<Cid> checkHex(String line) {
    String digits = line.strip();
    if (digits.length() > 2 * CHECKED_BYTES_MAX) {
      return new Decoded.Bad<>("more than " + CHECKED_BYTES_MAX + " bytes");
    }
    try {
      byte[] bytes = Hex.parse(digits);
      return decode(bytes, CHECKED_BYTES_MAX).map(_ -> Cid.ofDagCbor(bytes));
    } catch (IllegalArgumentException _) {
      return new Decoded.Bad<>("not an even number of hexadecimal digits");
    }
  }

  private static <T> Decoded<T> tooLong(byte[] bytes, int bytesMax) {
    return new Decoded.Bad<>(bytes.length + " bytes, at most " + bytesMax + " are allowed");
  }

  private static <T> boolean roundTrips(
      byte[] bytes, T value, BiConsumer<CborWriter, ? super T> write) {
    try {
      return CborWriter.writes(bytes, writer -> write.accept(writer, value));
    } catch (RuntimeException _) {
      return false;
    }
  }
}
