package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.JsonReader;
import dev.pleach.docdb.internal.value.JsonText;

/**
 * Converts between {@linkplain Value values} and strict JSON. A type that JSON lacks is written as
 * an object with one key: {@code {"$bytes": "base64"}} for bytes, and {@code {"$link": "CID"}} for
 * links. Dates, decimals, UUIDs, ObjectIds and the remaining types follow MongoDB Extended JSON v2,
 * as in {@code {"$date": "2026-01-31T12:00:00Z"}}. Both the canonical and the relaxed mode of
 * Extended JSON are read, and the relaxed mode is written.
 *
 * <p>The input must be exactly one value, of at most {@value #CHARS_MAX} characters and with at
 * most {@link Document#NESTING_MAX} levels below the outermost level. Comments, duplicate keys,
 * integers beyond 64 bits and NaN are rejected. A number without a fractional part becomes an
 * integer, regardless of its notation. Any other number becomes a 64-bit floating-point number. Use
 * {@code {"$numberDecimal": "0.10"}} to preserve every digit.
 */
public final class Json {
  /** The maximum length of the JSON input, in characters. */
  public static final int CHARS_MAX = 33_554_432;

  private Json() {}

  /**
   * Parses one JSON value.
   *
   * @throws InvalidJsonException if the input is invalid; the message states the position and the
   *     error
   */
  public static Value parse(String json) {
    return JsonReader.read(json, reader -> reader.value(-1));
  }

  /**
   * Returns a value as JSON on one line, with {@code _id} first and the other keys in canonical
   * order.
   */
  public static String write(Value value) {
    return JsonText.of(value);
  }
}
