package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.internal.filter.WordSearch;
import dev.pleach.docdb.internal.store.CollectionView;
import dev.pleach.docdb.internal.store.RowValue;
import dev.pleach.docdb.internal.text.Words;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Derives and searches the rows of a text index.
 *
 * <p>A document has one row for each distinct word. The value of the row is a {@link RowValue} that
 * contains the {@code _id}. The key is the word in UTF-8, followed by the byte 01. A long word is
 * truncated to its first {@value #WORD_BYTES_MAX} bytes. A character of a script without spaces is
 * indexed together with the next character, because a single character would occur in most
 * documents. A document with more than {@value #WORDS_MAX} distinct words instead has a single row
 * with the key 01, which every search checks.
 *
 * @param index the definition of the text index
 * @param view the rows of the index
 */
public record TextIndex(Index index, CollectionView view) {
  /** The version of the rows. An index with another version is rebuilt when the index is opened. */
  static final int VERSION = 2;

  public static final int WORDS_MAX = 10_000;
  private static final int WORD_BYTES_MAX = 64;
  private static final byte TERMINATOR = 1;

  /** The number of rows that are read for each word in the first round. */
  private static final int FIRST_ROUND_ROWS = 2_048;

  /** Returns the index keys of a document. */
  static List<byte[]> keys(Index index, Value document) {
    Set<String> entries = new HashSet<>();
    for (List<String> text : WordSearch.tokenizeStrings(document, ApiBridge.fieldPaths(index))) {
      for (int i = 0; i < text.size(); i++) {
        entries.add(entry(text, i));
      }
    }
    return entries.size() > WORDS_MAX
        ? List.of(key("", true))
        : entries.stream().map(entry -> key(entry, true)).toList();
  }

  /** Returns a hash of the strings that determine the keys of a document. */
  static Digest hashStrings(Index index, Value document) {
    StringBuilder all = new StringBuilder();
    WordSearch.findStrings(document, ApiBridge.fieldPaths(index))
        .forEach(text -> all.append(text.length()).append(':').append(text));
    return Digest.sha256(all.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static String entry(List<String> words, int position) {
    String word = words.get(position);
    return position + 1 < words.size()
            && Words.isCharacter(word)
            && Words.isCharacter(words.get(position + 1))
        ? word + words.get(position + 1)
        : word;
  }

  private static byte[] key(String entry, boolean isTerminated) {
    byte[] bytes = entry.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, WORD_BYTES_MAX);
    byte[] key = Arrays.copyOf(bytes, isTerminated ? length + 1 : length);
    if (isTerminated) {
      key[length] = TERMINATOR;
    }
    return key;
  }

  /**
   * Returns the sorted {@code _id}s of the documents that may contain all terms. Rows are read in
   * rounds of increasing size until the rows of some word are exhausted, so the rarest word
   * determines the cost of a search.
   *
   * @return empty if every word has more than {@code rowsMax} rows
   */
  Optional<List<Value>> candidates(
      List<WordSearch.Term> terms, long rowsMax, QueryStatistics statistics) {
    List<byte[]> prefixes = prefixes(terms);
    if (prefixes.isEmpty()) {
      return Optional.of(List.of());
    }
    long rows = prefixes.size() == 1 ? rowsMax : Math.min(rowsMax, FIRST_ROUND_ROWS);
    while (true) {
      List<Set<Value>> found = new ArrayList<>();
      for (byte[] prefix : prefixes) {
        ids(prefix, rows, statistics).ifPresent(found::add);
      }
      if (!found.isEmpty()) {
        return Optional.of(intersect(found, statistics));
      }
      if (rows == rowsMax) {
        return Optional.empty();
      }
      rows = Math.min(rowsMax, 8 * rows);
    }
  }

  /** Returns the key prefixes for the terms. A matching document has a row for each prefix. */
  private static List<byte[]> prefixes(List<WordSearch.Term> terms) {
    List<byte[]> prefixes = new ArrayList<>();
    for (WordSearch.Term term : terms) {
      List<String> words = term.words();
      int last = words.size() - 1;
      for (int i = 0; i < last; i++) {
        prefixes.add(key(entry(words, i), true));
      }
      boolean isCharacter = Words.isCharacter(words.get(last));
      if (!isCharacter || last == 0 || !Words.isCharacter(words.get(last - 1))) {
        prefixes.add(key(words.get(last), !isCharacter && !term.isPrefix()));
      }
    }
    return prefixes;
  }

  private List<Value> intersect(List<Set<Value>> found, QueryStatistics statistics) {
    Set<Value> intersection = found.get(0);
    found.subList(1, found.size()).forEach(intersection::retainAll);
    ids(key("", true), Long.MAX_VALUE, statistics).ifPresent(intersection::addAll);
    List<Value> sorted = new ArrayList<>(intersection);
    sorted.sort(DocumentOrder.INSTANCE);
    return sorted;
  }

  /**
   * Returns the ids in the rows with a key prefix, or empty if there are more than {@code rowsMax}
   * such rows.
   */
  private Optional<Set<Value>> ids(byte[] prefix, long rowsMax, QueryStatistics statistics) {
    KeyRange range = KeyRange.of(prefix);
    List<byte[]> values = new ArrayList<>();
    view.scan(
        prefix,
        row -> !range.endsBefore(row.key()) && values.add(row.value()) && values.size() <= rowsMax);
    statistics.keys += values.size();
    if (values.size() > rowsMax) {
      return Optional.empty();
    }
    Set<Value> ids = new HashSet<>();
    values.forEach(value -> ids.add(RowValue.id(value)));
    return Optional.of(ids);
  }
}
