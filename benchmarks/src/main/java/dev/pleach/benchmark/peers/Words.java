package dev.pleach.benchmark.peers;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Letters of made-up words: few are used often and many seldom, so that the text is compressed
 * about as well as English.
 */
final class Words {
  private static final int COUNT = 1_000;
  private static final String CONSONANTS = "ttnnssrrhhllddccmfpgwybvk";
  private static final String VOWELS = "eeeaaooiiu";

  private final Random random;
  private final List<String> words = new ArrayList<>();
  private String word = "";
  private int next;

  Words(Random random) {
    this.random = random;
    for (int i = 0; i < COUNT; i++) {
      // The words that are used most are short.
      int syllables = 1 + random.nextInt(i < 100 ? 2 : 5);
      StringBuilder made = new StringBuilder();
      for (int j = 0; j < syllables; j++) {
        made.append(one(CONSONANTS)).append(one(VOWELS));
      }
      if (random.nextBoolean()) {
        made.append(one(CONSONANTS));
      }
      words.add(made.append(random.nextInt(12) == 0 ? ". " : " ").toString());
    }
  }

  private char one(String letters) {
    return letters.charAt(random.nextInt(letters.length()));
  }

  /** By Zipf's law the logarithm of a word's rank is evenly spread. */
  private String nextWord() {
    return words.get((int) Math.pow(COUNT, random.nextDouble()) - 1);
  }

  /** Returns a word without what follows it. */
  String nextName() {
    return nextWord().replace(".", "").strip();
  }

  char nextLetter() {
    if (next == word.length()) {
      word = nextWord();
      next = 0;
    }
    return word.charAt(next++);
  }
}
