package dev.pleach.docdb.internal.text;

import dev.pleach.docdb.internal.limit.QueryCancellation;

/** A string that checks for cancellation while a regular expression reads it. Not thread-safe. */
final class CancellableText implements CharSequence {
  private static final int READS_PER_CHECK = 512;

  private final String text;
  private int reads;

  private CancellableText(String text) {
    this.text = text;
  }

  /** Checks for cancellation, and wraps the string if the string is long. */
  static CharSequence of(String text) {
    QueryCancellation.check();
    return text.length() <= READS_PER_CHECK ? text : new CancellableText(text);
  }

  @Override
  public char charAt(int index) {
    if (++reads % READS_PER_CHECK == 0) {
      QueryCancellation.check();
    }
    return text.charAt(index);
  }

  @Override
  public int length() {
    return text.length();
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return text.substring(start, end);
  }

  @Override
  public String toString() {
    return text;
  }
}
