package dev.pleach.docdb.internal.query;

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
 * The rows of a text index, and how they are searched. A document has a row for each different word
 * in it, whose value is the {@link RowValue} with its {@code _id}. The key is the word in UTF-8 and
 * 01; of a long word the first {@value #WORD_BYTES_MAX} bytes. A character of a script without
 * spaces has the next one behind it, since alone it would be in most documents. A document with
 * more than {@value #WORDS_MAX} has one row instead, of the key 01, at which every search looks.
 *
 * @param index a text index
 * @param view its rows
 */
public record WordIndex(Index index, CollectionView view) {
  public static final int WORDS_MAX = 10_000;
  private static final int WORD_BYTES_MAX = 64;
  private static final byte END = 1;

  /** So many rows of each word are read in the first round. */
  private static final int FIRST_ROWS = 2_048;

  /** Returns the keys of a document. */
  static List<byte[]> keys(Index index, Value document) {
    Set<String> entries = new HashSet<>();
    for (List<String> text : WordSearch.texts(document, ApiBridge.fieldPaths(index))) {
      for (int i = 0; i < text.size(); i++) {
        entries.add(entry(text, i));
      }
    }
    return entries.size() > WORDS_MAX
        ? List.of(key("", true))
        : entries.stream().map(entry -> key(entry, true)).toList();
  }

  private static String entry(List<String> words, int at) {
    String word = words.get(at);
    return at + 1 < words.size() && Words.isCharacter(word) && Words.isCharacter(words.get(at + 1))
        ? word + words.get(at + 1)
        : word;
  }

  private static byte[] key(String entry, boolean isWhole) {
    byte[] bytes = entry.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, WORD_BYTES_MAX);
    byte[] key = Arrays.copyOf(bytes, isWhole ? length + 1 : length);
    if (isWhole) {
      key[length] = END;
    }
    return key;
  }

  /**
   * Returns the {@code _id}s of the documents that may hold all terms, in their order. Rows are
   * read in rounds of more and more, until those of some word are at an end: so the rarest word
   * decides what a search costs.
   *
   * @return empty if each word has more than so many rows
   */
  Optional<List<Value>> candidates(List<WordSearch.Term> terms, long rowsMax) {
    List<byte[]> prefixes = prefixes(terms);
    if (prefixes.isEmpty()) {
      return Optional.of(List.of());
    }
    long rows = prefixes.size() == 1 ? rowsMax : Math.min(rowsMax, FIRST_ROWS);
    while (true) {
      List<Set<Value>> found = new ArrayList<>();
      for (byte[] prefix : prefixes) {
        ids(prefix, rows).ifPresent(found::add);
      }
      if (!found.isEmpty()) {
        return Optional.of(shared(found));
      }
      if (rows == rowsMax) {
        return Optional.empty();
      }
      rows = Math.min(rowsMax, 8 * rows);
    }
  }

  /** Returns what keys begin with: a document that matches has a row for each. */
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

  private List<Value> shared(List<Set<Value>> found) {
    Set<Value> all = found.get(0);
    found.subList(1, found.size()).forEach(all::retainAll);
    ids(key("", true), Long.MAX_VALUE).ifPresent(all::addAll);
    List<Value> sorted = new ArrayList<>(all);
    sorted.sort(DocumentOrder.INSTANCE);
    return sorted;
  }

  /** Returns empty if there are more rows. */
  private Optional<Set<Value>> ids(byte[] prefix, long rowsMax) {
    KeyRange range = KeyRange.of(prefix);
    List<byte[]> values = new ArrayList<>();
    view.scan(
        prefix,
        row -> !range.isBefore(row.key()) && values.add(row.value()) && values.size() <= rowsMax);
    if (values.size() > rowsMax) {
      return Optional.empty();
    }
    Set<Value> ids = new HashSet<>();
    values.forEach(value -> ids.add(RowValue.content(value)));
    return Optional.of(ids);
  }
}
