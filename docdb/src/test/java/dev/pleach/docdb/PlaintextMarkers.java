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
public final class PlaintextMarkers {
  private static final int WORD_LENGTH = 16;

  /** The length of half a marker word. A record may contain only half of a word. */
  static final int MIN_PATTERN_BYTES = WORD_LENGTH / 2;

  /** The byte patterns to search for, by label. */
  private final Map<String, byte[]> patterns = new LinkedHashMap<>();

  /**
   * Returns a marker word of 16 characters, some of them upper case, and registers both halves as
   * patterns.
   */
  public String word(String label) {
    byte[] digest = Digest.sha256(label.getBytes(StandardCharsets.UTF_8)).bytes();
    StringBuilder word = new StringBuilder();
    for (int i = 0; i < WORD_LENGTH; i++) {
      word.append((char) ((i % 5 == 0 ? 'A' : 'a') + (digest[i] & 0xff) % 26));
    }
    String lowerCase = word.toString().toLowerCase(Locale.ROOT);
    addPattern(label + ", first half", lowerCase.substring(0, MIN_PATTERN_BYTES));
    addPattern(label + ", last half", lowerCase.substring(MIN_PATTERN_BYTES));
    return word.toString();
  }

  /**
   * Returns a marker number of 19 digits, and registers several encodings of the number as
   * patterns.
   */
  long number(String label) {
    byte[] digest = Digest.sha256(label.getBytes(StandardCharsets.UTF_8)).bytes();
    long number = ByteBuffer.wrap(digest).getLong() >>> 2 | 1L << 61;
    addPattern(label + " as text", Long.toString(number));
    byte[] bigEndian = ByteBuffer.allocate(8).putLong(number).array();
    byte[] littleEndian = ByteBuffer.allocate(8).putLong(Long.reverseBytes(number)).array();
    patterns.put(label + " in 8 bytes", toLowerCase(bigEndian));
    patterns.put(label + " in 8 bytes, the last first", toLowerCase(littleEndian));
    byte[] varint = new byte[8];
    for (int i = 0; i < varint.length; i++) {
      varint[i] = (byte) (number >>> 7 * i | 0x80);
    }
    patterns.put(label + " by 7 bits", toLowerCase(varint));
    return number;
  }

  private void addPattern(String label, String text) {
    patterns.put(label, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the labels of all patterns. */
  public List<String> labels() {
    return List.copyOf(patterns.keySet());
  }

  /** Returns the labels of the patterns that occur in the given bytes, ignoring case. */
  public List<String> findIn(byte[] bytes) {
    byte[] lowerCase = toLowerCase(bytes);
    List<String> found = new ArrayList<>();
    patterns.forEach(
        (label, pattern) -> {
          if (containsPattern(lowerCase, pattern)) {
            found.add(label);
          }
        });
    return found;
  }

  private static byte[] toLowerCase(byte[] bytes) {
    byte[] lowerCase = bytes.clone();
    for (int i = 0; i < lowerCase.length; i++) {
      if (lowerCase[i] >= 'A' && lowerCase[i] <= 'Z') {
        lowerCase[i] = (byte) (lowerCase[i] + 'a' - 'A');
      }
    }
    return lowerCase;
  }

  private static boolean containsPattern(byte[] bytes, byte[] pattern) {
    for (int from = 0; from <= bytes.length - pattern.length; from++) {
      int i = 0;
      while (i < pattern.length && bytes[from + i] == pattern[i]) {
        i++;
      }
      if (i == pattern.length) {
        return true;
      }
    }
    return false;
  }
}
