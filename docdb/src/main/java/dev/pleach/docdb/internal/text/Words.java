package dev.pleach.docdb.internal.text;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Splits a string into normalized words for text search.
 *
 * <p>A word is a run of alphabetic characters, digits and marks of any script. Case, accents and
 * compatibility forms are normalized away. In scripts that are written without spaces between
 * words, each character is a separate word. A sign that stands for letters or digits, such as ™, is
 * also a separate word.
 *
 * <p>Stored text indexes depend on this behaviour, so any change to this class requires a new index
 * version.
 */
public final class Words {
  /** The first and last code points of the scripts in which each character is a separate word. */
  private static final int[] UNSPACED_SCRIPTS = {
    0x0E00, 0x0EFF, // Thai, Lao
    0x1000, 0x109F, // Myanmar
    0x1780, 0x17FF, // Khmer
    0x3005, 0x3007, // 々〆〇
    0x3040, 0x31FF, // Hiragana, Katakana, Bopomofo
    0x3400, 0x9FFF, // Han
    0xAC00, 0xD7AF, // Hangul, where particles are attached to words
    0xF900, 0xFAFF, // Han
    0x20000, 0x3FFFF // Han
  };

  /**
   * The first and last code points of optional marks, which writers may include or omit. Other
   * marks, such as the vowels of Hindi, distinguish words.
   */
  private static final int[] IGNORED_MARKS = {
    0x00AD, 0x00AD, // soft hyphen
    0x0300, 0x036F, // accents
    0x0591, 0x05BD, // Hebrew points
    0x05BF, 0x05BF,
    0x05C1, 0x05C2,
    0x05C7, 0x05C7,
    0x0640, 0x0640, // Arabic tatweel
    0x064B, 0x065F, // Arabic vowels
    0x0670, 0x0670,
    0x200C, 0x200D, // joiners
    0xFE00, 0xFE0F, // variation selectors
    0xE0100, 0xE01EF
  };

  private Words() {}

  /** Returns the normalized words of a string, in order. */
  public static List<String> of(String text) {
    return split(folded(CompatibilitySigns.separate(text)));
  }

  /**
   * Returns the word sequences that a search may match in a string. The first sequence is the
   * result of {@link #of}. A string with signs or superscripts has a second sequence without those
   * characters, because a superscript may be part of a word (m²) or a footnote marker (survey²).
   */
  public static List<List<String>> variants(String text) {
    if (text.chars().allMatch(one -> one < 0x80)) {
      return List.of(split(text.toLowerCase(Locale.ROOT)));
    }
    String withoutSigns = CompatibilitySigns.remove(text);
    return withoutSigns.equals(text) ? List.of(of(text)) : List.of(of(text), of(withoutSigns));
  }

  private static List<String> split(String folded) {
    List<String> words = new ArrayList<>();
    int start = 0;
    int at = 0;
    while (at < folded.length()) {
      int codePoint = folded.codePointAt(at);
      int next = at + Character.charCount(codePoint);
      boolean isPart = isPartOfWord(codePoint);
      if (!isPart || isInRanges(UNSPACED_SCRIPTS, codePoint)) {
        if (start < at) {
          words.add(folded.substring(start, at));
        }
        if (isPart) {
          words.add(folded.substring(at, next));
        }
        start = next;
      }
      at = next;
    }
    if (start < at) {
      words.add(folded.substring(start));
    }
    return words;
  }

  /** Returns true if a word is a single character of a script that is written without spaces. */
  public static boolean isCharacter(String word) {
    return isInRanges(UNSPACED_SCRIPTS, word.codePointAt(0));
  }

  static boolean isPartOfWord(int codePoint) {
    int type = Character.getType(codePoint);
    return Character.isLetterOrDigit(codePoint)
        || type == Character.LETTER_NUMBER
        || type == Character.NON_SPACING_MARK
        || type == Character.COMBINING_SPACING_MARK;
  }

  private static String folded(String text) {
    String decomposed = Normalizer.normalize(text, Normalizer.Form.NFKD);
    StringBuilder folded = new StringBuilder(decomposed.length());
    decomposed
        .codePoints()
        .filter(codePoint -> !isInRanges(IGNORED_MARKS, codePoint))
        .forEach(codePoint -> fold(codePoint, folded));
    return Normalizer.normalize(folded, Normalizer.Form.NFC);
  }

  /**
   * Appends the case-folded form of a code point. Converting through upper case maps ς to σ and ı
   * to i. Characters with a stroke are mapped explicitly, because Unicode does not treat a stroke
   * as an accent.
   */
  private static void fold(int codePoint, StringBuilder out) {
    int lowerCase = Character.toLowerCase(Character.toUpperCase(codePoint));
    switch (lowerCase) {
      case 'ß' -> out.append("ss");
      case 'æ' -> out.append("ae");
      case 'œ' -> out.append("oe");
      case 'ø' -> out.append('o');
      case 'ł' -> out.append('l');
      case 'đ' -> out.append('d');
      case 'ħ' -> out.append('h');
      default -> out.appendCodePoint(lowerCase);
    }
  }

  private static boolean isInRanges(int[] ranges, int codePoint) {
    for (int i = 0; i < ranges.length && ranges[i] <= codePoint; i += 2) {
      if (codePoint <= ranges[i + 1]) {
        return true;
      }
    }
    return false;
  }
}
