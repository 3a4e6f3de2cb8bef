package dev.pleach.docdb;

import dev.pleach.dag.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Generates unique marker words and numbers, and searches bytes for these markers to detect leaked
 * plaintext. Each marker is labelled with the place where the test uses the marker. Not
 * thread-safe.
 */
final class Planted {
  private static final int LETTERS = 16;

  /** The length of half a marker word. A record may contain only half of a word. */
  static final int BYTES_MIN = LETTERS / 2;

  /** The byte patterns to search for, by label. */
  private final Map<String, byte[]> traces = new LinkedHashMap<>();

  /**
   * Returns a marker word of 16 characters, some of them upper case, and registers both halves as
   * patterns.
   */
  String word(String place) {
    byte[] digest = Digest.sha256(place.getBytes(StandardCharsets.UTF_8)).bytes();
    StringBuilder word = new StringBuilder();
    for (int i = 0; i < LETTERS; i++) {
      word.append((char) ((i % 5 == 0 ? 'A' : 'a') + (digest[i] & 0xff) % 26));
    }
    String low = word.toString().toLowerCase(Locale.ROOT);
    add(place + ", first half", low.substring(0, BYTES_MIN));
    add(place + ", last half", low.substring(BYTES_MIN));
    return word.toString();
  }

  /**
   * Returns a marker number of 19 digits, and registers several encodings of the number as
   * patterns.
   */
  long number(String place) {
    byte[] digest = Digest.sha256(place.getBytes(StandardCharsets.UTF_8)).bytes();
    long number = ByteBuffer.wrap(digest).getLong() >>> 2 | 1L << 61;
    add(place + " as text", Long.toString(number));
    byte[] big = ByteBuffer.allocate(8).putLong(number).array();
    byte[] small = ByteBuffer.allocate(8).putLong(Long.reverseBytes(number)).array();
    traces.put(place + " in 8 bytes", lowered(big));
    traces.put(place + " in 8 bytes, the last first", lowered(small));
    byte[] sevens = new byte[8];
    for (int i = 0; i < sevens.length; i++) {
      sevens[i] = (byte) (number >>> 7 * i | 0x80);
    }
    traces.put(place + " by 7 bits", lowered(sevens));
    return number;
  }

  private void add(String place, String text) {
    traces.put(place, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the labels of all patterns. */
  List<String> all() {
    return List.copyOf(traces.keySet());
  }

  /** Returns the labels of the patterns that occur in the given bytes, ignoring case. */
  List<String> in(byte[] bytes) {
    byte[] low = lowered(bytes);
    List<String> found = new ArrayList<>();
    traces.forEach(
        (place, trace) -> {
          if (isIn(low, trace)) {
            found.add(place);
          }
        });
    return found;
  }

  private static byte[] lowered(byte[] bytes) {
    byte[] low = bytes.clone();
    for (int i = 0; i < low.length; i++) {
      if (low[i] >= 'A' && low[i] <= 'Z') {
        low[i] = (byte) (low[i] + 'a' - 'A');
      }
    }
    return low;
  }

  private static boolean isIn(byte[] bytes, byte[] trace) {
    for (int from = 0; from <= bytes.length - trace.length; from++) {
      int i = 0;
      while (i < trace.length && bytes[from + i] == trace[i]) {
        i++;
      }
      if (i == trace.length) {
        return true;
      }
    }
    return false;
  }
}
