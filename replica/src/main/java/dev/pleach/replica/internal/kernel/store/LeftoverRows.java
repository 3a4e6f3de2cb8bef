package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the rows that remain after all readable small documents of a scope were removed. Such rows
 * belong to documents whose header is corrupt or missing.
 */
final class LeftoverRows {
  private static final byte[] ALL = {};

  private LeftoverRows() {}

  /** Returns the batch that deletes all small documents of a scope without decoding them. */
  static Batch deletion(IndexStore stored, byte[] scopeAlias) {
    byte[] prefix = SmallDocumentCodec.scopePrefix(scopeAlias).toBytes();
    List<IndexRow> rows = new ArrayList<>();
    for (String table : List.of(SmallDocumentCodec.HEADERS, SmallDocumentCodec.CHANGES)) {
      stored.scan(table, prefix, prefix, (key, _) -> rows.add(IndexRow.delete(table, key)));
    }
    Set<Long> idPrefixes = new TreeSet<>();
    rows.forEach(row -> idPrefixes.add(SmallDocumentCodec.idPrefixOf(row.key())));
    for (long idPrefix : idPrefixes) {
      rows.add(
          IndexRow.delete(SmallDocumentCodec.LOCATORS, SmallDocumentCodec.locatorKey(idPrefix)));
    }
    List<Cid> dropped = new ArrayList<>();
    if (!idPrefixes.isEmpty()) { // Only the header contains the key of the body.
      stored.scan(
          SmallDocumentCodec.BODIES,
          ALL,
          ALL,
          (key, _) -> {
            if (idPrefixes.contains(SmallDocumentCodec.idPrefixOf(key))) {
              rows.add(IndexRow.delete(SmallDocumentCodec.BODIES, key));
              // The real CIDs are unknown, but a store compacts its files only after a drop.
              dropped.add(Cid.ofBlock(Digest.sha256(key)));
            }
            return true;
          });
    }
    return new Batch(List.of(), List.of(), rows, List.of(), dropped);
  }
}
