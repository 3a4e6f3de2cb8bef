package dev.pleach.docdb.internal.text;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;

/**
 * The words of a text as a search compares them: runs of letters, digits and marks of any script,
 * without case, accents and compatibility forms. In scripts that are written without spaces between
 * words each character is one. Stored indexes rely on it: a change here needs a new version there.
 */
public final class Words {
  /** First and last code points of the scripts whose characters are words. */
  private static final int[] UNSPACED = {
    0x0E00, 0x0EFF, // Thai, Lao
    0x1000, 0x109F, // Myanmar
    0x1780, 0x17FF, // Khmer
    0x3005, 0x3007, // 々〆〇
    0x3040, 0x31FF, // Hiragana, Katakana, Bopomofo
    0x3400, 0x9FFF, // Han
    0xAC00, 0xD7AF, // Hangul, whose words have their particles attached
    0xF900, 0xFAFF, // Han
    0x20000, 0x3FFFF // Han
  };

  /** Of what writers put or leave out. Other marks, as the vowels of Hindi, make another word. */
  private static final int[] IGNORED = {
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

  /** Returns the words in their order. */
  public static List<String> of(String text) {
    String folded = folded(text);
    List<String> words = new ArrayList<>();
    int start = 0;
    int at = 0;
    while (at < folded.length()) {
      int point = folded.codePointAt(at);
      int next = at + Character.charCount(point);
      boolean isPart = isPartOfWord(point);
      if (!isPart || isIn(UNSPACED, point)) {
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

  /** Returns true if a word is a character of a script without spaces. */
  public static boolean isCharacter(String word) {
    return isIn(UNSPACED, word.codePointAt(0));
  }

  private static boolean isPartOfWord(int point) {
    int type = Character.getType(point);
    return Character.isLetterOrDigit(point)
        || type == Character.LETTER_NUMBER
        || type == Character.NON_SPACING_MARK
        || type == Character.COMBINING_SPACING_MARK;
  }

  private static String folded(String text) {
    String apart = Normalizer.normalize(text, Normalizer.Form.NFKD);
    StringBuilder folded = new StringBuilder(apart.length());
    apart.codePoints().filter(point -> !isIn(IGNORED, point)).forEach(point -> fold(point, folded));
    return Normalizer.normalize(folded, Normalizer.Form.NFC);
  }

  /** By way of the capital ς becomes σ, and ı becomes i. Unicode takes no stroke for an accent. */
  private static void fold(int point, StringBuilder out) {
    int small = Character.toLowerCase(Character.toUpperCase(point));
    switch (small) {
      case 'ß' -> out.append("ss");
      case 'æ' -> out.append("ae");
      case 'œ' -> out.append("oe");
      case 'ø' -> out.append('o');
      case 'ł' -> out.append('l');
      case 'đ' -> out.append('d');
      case 'ħ' -> out.append('h');
      default -> out.appendCodePoint(small);
    }
  }

  private static boolean isIn(int[] ranges, int point) {
    for (int i = 0; i < ranges.length && ranges[i] <= point; i += 2) {
      if (point <= ranges[i + 1]) {
        return true;
      }
    }
    return false;
  }
}
