package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.JsonReader;
import dev.pleach.docdb.internal.value.JsonText;

/**
 * Strict JSON for values. What JSON has no form for is an object of one key: bytes are {@code
 * {"$bytes": "base64"}}, links {@code {"$link": "CID"}}, and dates, decimals, UUIDs, ObjectIds and
 * the rest as MongoDB's Extended JSON v2 says, as in {@code {"$date": "2026-01-31T12:00:00Z"}}. It
 * is read in both of its modes, canonical and relaxed, and written relaxed.
 *
 * <p>Read: one value and nothing after it; no comments, no key twice, no whole number beyond 64
 * bits, no NaN, at most {@value #CHARS_MAX} characters, at most {@link Document#NESTING_MAX} levels
 * below the outermost. A number without a fraction is a whole number, however it is written; one
 * with a fraction is a 64-bit float. {@code {"$numberDecimal": "0.10"}} keeps every digit.
 */
public final class Json {
  /** Longest text that is read. */
  public static final int CHARS_MAX = 33_554_432;

  private Json() {}

  /**
   * Reads one value.
   *
   * @throws InvalidJsonException naming the place and what is wrong there
   */
  public static Value parse(String json) {
    return JsonReader.read(json, reader -> reader.value(-1));
  }

  /** Returns the JSON of a value on one line: {@code _id} first, then keys in canonical order. */
  public static String write(Value value) {
    return JsonText.of(value);
  }
}
