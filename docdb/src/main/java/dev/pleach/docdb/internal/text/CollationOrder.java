package dev.pleach.docdb.internal.text;

import dev.pleach.dag.internal.Backports;
import dev.pleach.docdb.Collation.Strength;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.text.CollationKey;
import java.text.Collator;
import java.text.Normalizer;
import java.text.RuleBasedCollator;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares strings by the rules of a language. Thread-safe.
 *
 * <p>Each string has one sort key, so the order is a total preorder. Recent keys are cached,
 * because computing a key is much slower than comparing keys. A merge sort does most comparisons
 * within short runs, so a small cache is also effective for a large sort.
 */
public final class CollationOrder implements Comparator<String> {
  private static final long CACHE_BYTES_MAX = 8 << 20;

  // These two estimates give the memory of a cache entry.
  private static final long BYTES_PER_ENTRY = 160;
  private static final long BYTES_PER_CHAR = 6;

  private final Locale locale;
  private final Collator collator;
  private final Strength strength;
  private final boolean isNumeric;
  private final Map<String, SortKey> cache = new HashMap<>();
  private long cacheBytes;

  private record SortKey(CollationKey key, String tieBreaker) {}

  public CollationOrder(Locale locale, Strength strength, boolean isNumeric) {
    this.locale = locale;
    this.strength = strength;
    this.isNumeric = isNumeric;
    collator = Collators.create(locale);
    collator.setDecomposition(Collator.NO_DECOMPOSITION); // computeKey decomposes the string.
    collator.setStrength(
        switch (strength) {
          case PRIMARY -> Collator.PRIMARY;
          case SECONDARY -> Collator.SECONDARY;
          case TERTIARY, IDENTICAL -> Collator.TERTIARY;
        });
  }

  /** Returns the locale of a language tag, or empty if the runtime does not know the language. */
  public static Optional<Locale> findLocale(String tag) {
    Locale locale = Locale.forLanguageTag(tag);
    // Android sorts Norwegian, but lists only its two written forms.
    String language = locale.getLanguage().equals("no") ? "nb" : locale.getLanguage();
    boolean isKnown =
        !language.isEmpty()
            && Stream.of(Locale.getAvailableLocales())
                .anyMatch(known -> known.getLanguage().equals(language));
    return isKnown ? Optional.of(locale) : Optional.empty();
  }

  @Override
  public synchronized int compare(String left, String right) {
    if (left.equals(right)) {
      return 0;
    }
    if (cacheBytes > CACHE_BYTES_MAX) {
      cache.clear();
      cacheBytes = 0;
    }
    SortKey leftKey = cachedKey(left);
    SortKey rightKey = cachedKey(right);
    int order = leftKey.key().compareTo(rightKey.key());
    return order != 0 ? order : leftKey.tieBreaker().compareTo(rightKey.tieBreaker());
  }

  public static String tagOf(Locale locale) {
    return locale.toLanguageTag();
  }

  public static Locale localeOf(String tag) {
    return Locale.forLanguageTag(tag);
  }

  /**
   * Returns bytes that sort like the string. The bytes are valid only under the same {@link
   * #fingerprint}.
   */
  public synchronized byte[] keyOf(String text) {
    SortKey key = computeKey(text);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte next : key.key().toByteArray()) {
      // The shift frees 00 as a terminator, and avoids the bytes that an index key escapes.
      int shifted = (next & 0xff) + 2;
      out.write(Math.min(shifted, 0xff));
      if (shifted >= 0xff) {
        out.write(next);
      }
    }
    out.write(0);
    Backports.writeBytes(out, key.tieBreaker().getBytes(StandardCharsets.UTF_16BE));
    return out.toByteArray();
  }

  /**
   * Returns a hash of the runtime's rules. Android does not expose all rules, so the hash also
   * covers sample keys.
   */
  public int fingerprint() {
    StringBuilder sample = new StringBuilder();
    for (int next = ' '; next < 0xd000; next += 1 + next / 128) {
      sample.append((char) next);
    }
    return 31 * Arrays.hashCode(keyOf(sample.toString()))
        + (collator instanceof RuleBasedCollator rules ? rules.getRules().hashCode() : 0);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CollationOrder that
        && locale.equals(that.locale)
        && strength == that.strength
        && isNumeric == that.isNumeric;
  }

  @Override
  public int hashCode() {
    return locale.hashCode();
  }

  private SortKey cachedKey(String text) {
    SortKey key = cache.get(text);
    if (key == null) {
      key = computeKey(text);
      cache.put(text, key);
      cacheBytes += BYTES_PER_ENTRY + BYTES_PER_CHAR * text.length();
    }
    return key;
  }

  private SortKey computeKey(String text) {
    String canonical =
        Normalizer.normalize(isNumeric ? encodeNumbers(text) : text, Normalizer.Form.NFD);
    String plain = Normalizer.normalize(canonical, Normalizer.Form.NFKD);
    // A ligature or a full-width letter has a tertiary difference from the plain letters.
    String tieBreaker =
        switch (strength) {
          case PRIMARY, SECONDARY -> "";
          case TERTIARY -> plain.equals(canonical) ? "" : canonical;
          case IDENTICAL -> Normalizer.normalize(text, Normalizer.Form.NFD);
        };
    return new SortKey(collator.getCollationKey(Collators.prefixSymbols(plain)), tieBreaker);
  }

  /**
   * Rewrites each run of digits so that the runs sort by value. Leading zeros are removed. The
   * remaining digits follow their count, and the count follows its own length.
   */
  private static String encodeNumbers(String text) {
    StringBuilder encoded = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      if (!Character.isDigit(text.charAt(at))) {
        encoded.append(text.charAt(at++));
        continue;
      }
      StringBuilder digits = new StringBuilder();
      while (at < text.length() && Character.isDigit(text.charAt(at))) {
        int digit = Character.digit(text.charAt(at++), 10);
        if (digit != 0 || digits.length() > 0) {
          digits.append(digit);
        }
      }
      String count = Integer.toString(digits.length());
      encoded.append(count.length()).append(count).append(digits);
    }
    return encoded.toString();
  }
}
