package dev.pleach.browser.instead.dev.pleach.docdb.internal.text;

import dev.pleach.docdb.InvalidQueryException;
import java.util.List;

/**
 * Replaces the word tokenizer of docdb with a stub that rejects text searches. A real tokenizer
 * would require the web page to load the Unicode tables.
 */
public final class Words {
  private Words() {}

  public static List<String> of(String text) {
    throw new InvalidQueryException(
        "$text is not supported in a web page; use $regex to search strings");
  }

  public static List<List<String>> variants(String text) {
    return List.of(of(text));
  }

  public static boolean isCharacter(String word) {
    return false;
  }
}
