package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.text.Words;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.List;

/**
 * The full-text search condition that {@link Filter#text} creates.
 *
 * @param required the terms that must all occur
 * @param excluded the terms that must not occur
 * @param paths the paths of the strings to search, or an empty list to search all fields except
 *     {@code _id}
 */
public record WordSearch(List<Term> required, List<Term> excluded, List<FieldPath> paths)
    implements Condition {
  public static final int CHARS_MAX = 1_024;

  /**
   * A sequence of words that must occur consecutively in one string. If {@code isPrefix} is true,
   * the last word matches as a prefix.
   */
  public record Term(List<String> words, boolean isPrefix) {
    boolean occursIn(List<List<String>> texts) {
      QueryCancellation.check();
      for (List<String> text : texts) {
        for (int at = 0; at + words.size() <= text.size(); at++) {
          if (occursAt(text, at)) {
            return true;
          }
        }
      }
      return false;
    }

    boolean occursAt(List<String> text, int at) {
      for (int i = 0; i < words.size(); i++) {
        String word = text.get(at + i);
        boolean matchesPrefix = isPrefix && i == words.size() - 1;
        if (matchesPrefix ? !word.startsWith(words.get(i)) : !word.equals(words.get(i))) {
          return false;
        }
      }
      return true;
    }
  }

  /**
   * Parses a search string that a user has typed. Only a string that is too long is rejected. An
   * unclosed quote extends to the end of the string.
   */
  public static WordSearch parse(String search) {
    if (search.length() > CHARS_MAX) {
      throw new InvalidQueryException(
          "a search has at most " + CHARS_MAX + " characters, got " + search.length());
    }
    List<Term> required = new ArrayList<>();
    List<Term> excluded = new ArrayList<>();
    int start = 0;
    boolean isQuoted = false;
    for (int at = 0; at <= search.length(); at++) {
      isQuoted ^= at < search.length() && search.charAt(at) == '"';
      if (at == search.length() || (!isQuoted && isSpace(search.charAt(at)))) {
        String typed = search.substring(start, at);
        Term term = new Term(Words.of(typed), typed.endsWith("*") || typed.endsWith("*\""));
        if (!term.words().isEmpty()) {
          (typed.startsWith("-") ? excluded : required).add(term);
        }
        start = at + 1;
      }
    }
    return new WordSearch(List.copyOf(required), List.copyOf(excluded), List.of());
  }

  /**
   * Returns true for white space, including the ideographic space that Chinese and Japanese
   * keyboards produce.
   */
  private static boolean isSpace(char typed) {
    return typed <= ' ' || typed == '\u00a0' || typed == '\u3000';
  }

  @Override
  public Condition withTextPaths(List<FieldPath> textPaths) {
    return new WordSearch(required, excluded, textPaths);
  }

  @Override
  public boolean matches(Value root) {
    if (required.isEmpty()) {
      return false;
    }
    QueryCancellation.check();
    List<List<String>> texts = tokenizeStrings(root, paths);
    return required.stream().allMatch(term -> term.occursIn(texts))
        && excluded.stream().noneMatch(term -> term.occursIn(texts));
  }

  /**
   * Returns the relevance of a matching document, by the formula of MongoDB's {@code textScore}.
   *
   * <p>The score is a sum over the searched strings and the distinct required words, including the
   * words of phrases. A word that occurs n times among the m words of a string adds (2 -
   * 2<sup>1-n</sup>) × (0.5 + 0.5 × n / m), and 10% more if the word is the whole string. A prefix
   * counts all words that start with the prefix. In a script without spaces, a searched run of
   * characters counts as one word, and n / m is the share of the string that the matches cover.
   */
  public double score(Value document) {
    return TextScore.compute(required, findStrings(document, paths));
  }

  @Override
  public List<WordSearch> wordSearches() {
    return List.of(this);
  }

  /**
   * Returns the {@linkplain Words#variants word sequences} of each string at the given paths,
   * including the strings in nested lists and maps.
   */
  public static List<List<String>> tokenizeStrings(Value document, List<FieldPath> paths) {
    List<List<String>> texts = new ArrayList<>();
    findStrings(document, paths).forEach(string -> texts.addAll(Words.variants(string)));
    return texts;
  }

  /** Returns the strings that {@link #tokenizeStrings} splits. */
  public static List<String> findStrings(Value document, List<FieldPath> paths) {
    List<String> texts = new ArrayList<>();
    if (paths.isEmpty() && document instanceof Value.MapValue map) {
      map.entries()
          .forEach(
              (field, value) -> {
                if (!field.equals(Document.ID)) {
                  collectStrings(value, texts);
                }
              });
    }
    for (FieldPath path : paths) {
      PathValues.of(path, document).values().forEach(value -> collectStrings(value, texts));
    }
    return texts;
  }

  private static void collectStrings(Value value, List<String> texts) {
    if (value instanceof Value.Text text) {
      texts.add(text.value());
    } else if (value instanceof Value.ListValue list) {
      list.values().forEach(item -> collectStrings(item, texts));
    } else if (PathValues.isObject(value)) {
      ((Value.MapValue) value).entries().values().forEach(item -> collectStrings(item, texts));
    }
  }
}
