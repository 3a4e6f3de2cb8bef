package dev.pleach.benchmark.peers;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates artificial words character by character. A few words are frequent and many are rare, so
 * that the text compresses about as well as English.
 */
final class WordGenerator {
  private static final int COUNT = 1_000;
  private static final String CONSONANTS = "ttnnssrrhhllddccmfpgwybvk";
  private static final String VOWELS = "eeeaaooiiu";

  private final Random random;
  private final List<String> words = new ArrayList<>();
  private String word = "";
  private int next;

  WordGenerator(Random random) {
    this.random = random;
    for (int i = 0; i < COUNT; i++) {
      // The most frequent words are short.
      int syllables = 1 + random.nextInt(i < 100 ? 2 : 5);
      StringBuilder newWord = new StringBuilder();
      for (int j = 0; j < syllables; j++) {
        newWord.append(randomChar(CONSONANTS)).append(randomChar(VOWELS));
      }
      if (random.nextBoolean()) {
        newWord.append(randomChar(CONSONANTS));
      }
      words.add(newWord.append(random.nextInt(12) == 0 ? ". " : " ").toString());
    }
  }

  private char randomChar(String alphabet) {
    return alphabet.charAt(random.nextInt(alphabet.length()));
  }

  /**
   * Draws a word by Zipf's law, under which the logarithm of a word's rank is uniformly
   * distributed.
   */
  private String nextWord() {
    return words.get((int) Math.pow(COUNT, random.nextDouble()) - 1);
  }

  /** Returns a word without its trailing punctuation and space. */
  String nextName() {
    return nextWord().replace(".", "").strip();
  }

  char nextChar() {
    if (next == word.length()) {
      word = nextWord();
      next = 0;
    }
    return word.charAt(next++);
  }
}
