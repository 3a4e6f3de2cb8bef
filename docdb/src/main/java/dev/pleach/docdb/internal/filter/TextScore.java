package dev.pleach.docdb.internal.filter;

import dev.pleach.docdb.internal.filter.WordSearch.Term;
import dev.pleach.docdb.internal.text.Words;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Computes the relevance that {@link WordSearch#score} describes. */
final class TextScore {
  private static final double EXACT_MATCH_FACTOR = 1.1;

  private TextScore() {}

  /** Returns the sum of the scores of each search word in each string. */
  static double compute(List<Term> terms, List<String> strings) {
    Set<Term> searchWords = splitPhrases(terms);
    double sum = 0;
    for (String string : strings) {
      List<List<String>> variants = Words.variants(string);
      for (Term word : searchWords) {
        double best = 0;
        for (List<String> variant : variants) {
          best = Math.max(best, scoreWord(word, variant));
        }
        sum += isExactMatch(word, string) ? EXACT_MATCH_FACTOR * best : best;
      }
    }
    return sum;
  }

  /** Splits phrases into distinct words. A run in a script without spaces stays one term. */
  private static Set<Term> splitPhrases(List<Term> terms) {
    Set<Term> parts = new LinkedHashSet<>();
    for (Term term : terms) {
      List<String> words = term.words();
      int start = 0;
      for (int end = 1; end <= words.size(); end++) {
        boolean isLast = end == words.size();
        if (isLast || !Words.isCharacter(words.get(start)) || !Words.isCharacter(words.get(end))) {
          parts.add(new Term(words.subList(start, end), isLast && term.isPrefix()));
          start = end;
        }
      }
    }
    return parts;
  }

  private static double scoreWord(Term word, List<String> text) {
    int length = word.words().size();
    int count = 0;
    int at = 0;
    while (at + length <= text.size()) {
      if (word.occursAt(text, at)) {
        count++;
        at += length;
      } else {
        at++;
      }
    }
    return count == 0
        ? 0
        : (2 - Math.pow(2, 1 - count)) * (0.5 + 0.5 * count * length / text.size());
  }

  /**
   * Returns true if a string equals a word. As in MongoDB, only ASCII letters may differ in case.
   */
  private static boolean isExactMatch(Term word, String string) {
    String expected = String.join("", word.words());
    if (expected.length() != string.length()) {
      return false;
    }
    for (int i = 0; i < string.length(); i++) {
      char actual = string.charAt(i);
      if (expected.charAt(i) != (actual >= 'A' && actual <= 'Z' ? actual - 'A' + 'a' : actual)) {
        return false;
      }
    }
    return true;
  }
}
