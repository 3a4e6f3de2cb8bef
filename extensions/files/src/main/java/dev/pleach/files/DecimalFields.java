package dev.pleach.files;

import dev.pleach.crdt.Decimals;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The fields of a JSON file whose numbers become decimals. The class receives the documents before
 * the import, so that a misspelled field does not cause an import of floats.
 */
final class DecimalFields implements DocumentSource.Receiver {
  private final Set<String> entries;
  private final Set<String> paths = new HashSet<>();
  private final Set<String> found = new HashSet<>();
  private final NonDecimalValues nonDecimals = new NonDecimalValues();
  private boolean hasDocuments;

  /** Creates the fields. An entry is either one path, which may contain commas, or a list. */
  DecimalFields(Set<String> entries) {
    this.entries = entries;
    paths.addAll(entries);
    entries.forEach(entry -> paths.addAll(split(entry)));
  }

  private static List<String> split(String entry) {
    return List.of(entry.split(",", -1));
  }

  boolean isEmpty() {
    return paths.isEmpty();
  }

  boolean contains(String path) {
    return paths.contains(path);
  }

  @Override
  public void onDocument(long line, Document document) {
    hasDocuments = true;
    document.fields().forEach((name, value) -> findDecimals(name, value, line));
  }

  private void findDecimals(String path, Value value, long line) {
    if (value instanceof Value.ListValue list) {
      list.values().forEach(element -> findDecimals(path, element, line));
    } else if (contains(path) && Decimals.isDecimal(value)) {
      found.add(path);
    } else if (value instanceof Value.MapValue map) {
      map.entries().forEach((name, child) -> findDecimals(path + "." + name, child, line));
    } else if (contains(path)) {
      nonDecimals.inspect(path, value, line);
    }
  }

  /** Returns the notes about the received values that are not decimals. */
  List<String> notes() {
    return nonDecimals.notes();
  }

  @Override
  public void onRejected(long line, String reason) {
    // The import itself reports the line.
  }

  /** Throws if documents were received, and a field has a decimal in none of the documents. */
  void requireFound(String fileName) {
    for (String entry : entries) {
      for (String path : split(entry)) {
        if (hasDocuments && !found.contains(entry) && !found.contains(path)) {
          throw new InvalidFileException(
              "%s has no plain JSON number in the field '%s'; correct or remove %s"
                  .formatted(fileName, path, OptionNames.asDecimal(entry)));
        }
      }
    }
  }
}
