package dev.pleach.browser.instead.dev.pleach.docdb.internal.text;

import dev.pleach.docdb.Collation;
import java.text.Normalizer;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSObject;

/** Compares strings with the collator of the browser. */
public final class CollationOrder implements Comparator<String> {
  private final JSObject collator;
  private final boolean isIdentical;

  public CollationOrder(Locale locale, Collation.Strength strength, boolean isNumeric) {
    String sensitivity =
        switch (strength) {
          case PRIMARY -> "base";
          case SECONDARY -> "accent";
          case TERTIARY, IDENTICAL -> "variant";
        };
    collator = create(locale.getLanguage(), sensitivity, isNumeric);
    isIdentical = strength == Collation.Strength.IDENTICAL;
  }

  /** Returns a locale whose language is the whole tag, because only the browser reads the tag. */
  @SuppressWarnings("deprecation")
  public static Optional<Locale> findLocale(String tag) {
    return isKnown(tag) ? Optional.of(new Locale(tag)) : Optional.empty();
  }

  @Override
  public int compare(String left, String right) {
    int order = compare(collator, left, right);
    return order == 0 && isIdentical
        ? Normalizer.normalize(left, Normalizer.Form.NFD)
            .compareTo(Normalizer.normalize(right, Normalizer.Form.NFD))
        : order;
  }

  @JSBody(params = "tag", script = "return Intl.Collator.supportedLocalesOf(tag).length > 0;")
  private static native boolean isKnown(String tag);

  @JSBody(
      params = {"tag", "sensitivity", "numeric"},
      script = "return new Intl.Collator(tag, {sensitivity: sensitivity, numeric: !!numeric});")
  private static native JSObject create(String tag, String sensitivity, boolean numeric);

  @JSBody(
      params = {"collator", "left", "right"},
      script = "return collator.compare(left, right);")
  private static native int compare(JSObject collator, String left, String right);

  public static String tagOf(Locale locale) {
    return locale.getLanguage();
  }

  @SuppressWarnings("deprecation")
  public static Locale localeOf(String tag) {
    return new Locale(tag);
  }

  /**
   * Always throws. A browser's collator has no sort keys, so pages have no indexes with a
   * collation.
   */
  public byte[] keyOf(String text) {
    throw new UnsupportedOperationException("an index in a page cannot have a collation");
  }

  /** Always throws, like {@link #keyOf}. */
  public int fingerprint() {
    return keyOf("").length;
  }
}
