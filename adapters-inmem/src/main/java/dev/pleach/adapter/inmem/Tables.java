package dev.pleach.adapter.inmem;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * An immutable snapshot of all data of a store except its blocks.
 *
 * @param heads the frontiers, keyed by document id
 * @param indexes the indexes, keyed by name
 * @param states the state records, keyed by the UTF-8 bytes of their name
 */
record Tables(
    PersistentSortedMap<Frontier> heads,
    Map<String, PersistentSortedMap<byte[]>> indexes,
    PersistentSortedMap<byte[]> states) {
  static final Tables EMPTY =
      new Tables(PersistentSortedMap.empty(), Map.of(), PersistentSortedMap.empty());

  Frontier heads(DocumentId document) {
    return heads.get(document.bytes()).orElse(Frontier.EMPTY);
  }

  PersistentSortedMap<byte[]> index(String name) {
    return indexes.getOrDefault(name, PersistentSortedMap.empty());
  }

  static byte[] stateKey(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the tables that result from applying a batch. The caller has already checked the
   * expected heads of the batch.
   */
  Tables with(Batch batch) {
    return new Tables(withHeads(batch), withIndexes(batch), withStates(batch));
  }

  private PersistentSortedMap<Frontier> withHeads(Batch batch) {
    PersistentSortedMap<Frontier> next = heads;
    for (HeadMove move : batch.headMoves()) {
      byte[] key = move.document().bytes();
      next = move.next().isEmpty() ? next.without(key) : next.with(key, move.next());
    }
    return next;
  }

  private Map<String, PersistentSortedMap<byte[]>> withIndexes(Batch batch) {
    if (batch.indexRows().isEmpty()) {
      return indexes;
    }
    Map<String, PersistentSortedMap<byte[]>> next = new HashMap<>(indexes);
    for (IndexRow row : batch.indexRows()) {
      PersistentSortedMap<byte[]> rows =
          next.getOrDefault(row.index(), PersistentSortedMap.empty());
      byte[] key = row.key().clone();
      next.put(
          row.index(),
          row.value()
              .map(value -> rows.with(key, value.clone()))
              .orElseGet(() -> rows.without(key)));
    }
    return Map.copyOf(next);
  }

  private PersistentSortedMap<byte[]> withStates(Batch batch) {
    PersistentSortedMap<byte[]> next = states;
    for (StateRecord record : batch.states()) {
      byte[] key = stateKey(record.name());
      next =
          record.value().isPresent()
              ? next.with(key, record.value().get().clone())
              : next.without(key);
    }
    return next;
  }
}
