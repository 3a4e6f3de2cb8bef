package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the rows of {@link PackSummary} and {@link PackLookup}, and builds their writes. Both rows
 * have the key of the pack's first row. A damaged row is treated as missing.
 */
final class PackSummaryRows {
  private static final Logger LOG = LoggerFactory.getLogger(PackSummaryRows.class);
  private static final List<String> TABLES = List.of(PackSummary.TABLE, PackLookup.TABLE);

  private final IndexStore index;

  PackSummaryRows(IndexStore index) {
    this.index = index;
  }

  /** Returns the summaries of a document in order, up to the first damaged summary. */
  List<PackSummary> summaries(DocumentId document) {
    List<PackSummary> found = new ArrayList<>();
    try {
      index.scan(
          PackSummary.TABLE,
          document.bytes(),
          document.bytes(),
          (key, value) -> found.add(PackSummary.decode(key, value)));
    } catch (CorruptDataException e) {
      LOG.debug("a pack summary of {} is damaged", document, e);
    }
    return found;
  }

  Optional<PackLookup> lookup(DocumentId document, long firstOrdinal) {
    byte[] key = PackStore.key(document, firstOrdinal, 0);
    try {
      return index.get(PackLookup.TABLE, key).map(value -> PackLookup.decode(key, value));
    } catch (CorruptDataException e) {
      LOG.debug("a pack lookup row of {} is damaged", document, e);
      return Optional.empty();
    }
  }

  /** Returns true if the store contains exactly this row. */
  boolean contains(IndexRow row) {
    try {
      return index
          .get(row.index(), row.key())
          .filter(value -> Arrays.equals(value, row.value().orElseThrow()))
          .isPresent();
    } catch (CorruptDataException _) {
      return false;
    }
  }

  /** Returns true if an undamaged row differs from an index that was built from the packs. */
  boolean differFrom(DocumentId document, PackIndex checked) {
    for (PackSummary summary : checked.summaries()) {
      byte[] key = PackStore.key(document, summary.firstOrdinal(), 0);
      if (lookup(document, summary.firstOrdinal()).isPresent()
          && !contains(checked.lookupOf(summary).toRow(key))) {
        return true;
      }
    }
    return !checked.summaries().containsAll(summaries(document));
  }

  static Batch put(DocumentId document, PackSummary summary, PackLookup lookup) {
    byte[] key = PackStore.key(document, summary.firstOrdinal(), 0);
    return new Batch(
        List.of(), List.of(), List.of(summary.toRow(key), lookup.toRow(key)), List.of());
  }

  static List<IndexRow> delete(DocumentId document, long firstOrdinal) {
    return TABLES.stream()
        .map(table -> IndexRow.delete(table, PackStore.key(document, firstOrdinal, 0)))
        .toList();
  }

  List<IndexRow> deleteAll(DocumentId document) {
    List<IndexRow> rows = new ArrayList<>();
    for (String table : TABLES) {
      index.scan(
          table,
          document.bytes(),
          document.bytes(),
          (key, _) -> rows.add(IndexRow.delete(table, key)));
    }
    return rows;
  }
}
