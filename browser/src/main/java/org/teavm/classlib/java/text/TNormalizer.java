package org.teavm.classlib.java.text;

import dev.pleach.browser.instead.JavaScript;

/** Implements {@code Normalizer} with the Unicode tables of the browser. */
public final class TNormalizer {
  /** A Unicode normalization form. */
  public enum Form {
    NFD,
    NFC,
    NFKD,
    NFKC
  }

  private TNormalizer() {}

  public static String normalize(CharSequence text, Form form) {
    return JavaScript.normalize(text.toString(), form.name());
  }
}
