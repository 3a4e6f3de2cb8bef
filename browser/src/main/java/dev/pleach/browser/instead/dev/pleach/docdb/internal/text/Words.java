package dev.pleach.browser.instead.dev.pleach.docdb.internal.text;

import dev.pleach.docdb.InvalidQueryException;
import java.util.List;

/** A page does not search for words: the tables of Unicode would have to be loaded with it. */
public final class Words {
  private Words() {}

  public static List<String> of(String text) {
    throw new InvalidQueryException("there is no $text in a web page; $regex searches texts");
  }

  public static boolean isCharacter(String word) {
    return false;
  }
}
