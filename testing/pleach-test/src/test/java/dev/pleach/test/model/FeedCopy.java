package dev.pleach.test.model;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FeedEntry;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.port.StoreException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Follows the change feed of one collection as an external system would. The copy and its position
 * outlive restarts, restored snapshots and removals of the collection.
 */
final class FeedCopy {
  private final Map<Value, Document> documents = new HashMap<>();
  private String position = FeedEntry.START;

  /** Reads one short page of each collection, so that the copies are often behind. */
  static void advanceAll(Peer peer) {
    forEach(peer, (copy, collection) -> copy.advance(collection));
  }

  static void checkAll(Run run, Peer peer) {
    forEach(
        peer,
        (copy, collection) -> {
          List<Document> all;
          do {
            all = collection.find().toList();
          } while (copy.advance(collection));
          if (!new HashSet<>(all).equals(new HashSet<>(copy.documents.values()))) {
            run.fail(
                Invariant.FEED_EQUALS_QUERY,
                Optional.empty(),
                "the feed of " + peer + " gives " + copy.documents.values() + " instead of " + all);
          }
        });
  }

  private static void forEach(Peer peer, BiConsumer<FeedCopy, Collection> action) {
    for (String name : peer.database().localCollections()) {
      try {
        peer.find(name)
            .ifPresent(
                collection ->
                    action.accept(
                        peer.feedCopies.computeIfAbsent(name, any -> new FeedCopy()), collection));
      } catch (StoreException e) {
        if (!peer.isDiskFull && !peer.hasInDoubtCommit) {
          throw e;
        }
      } catch (UnknownCollectionException e) {
        // A peer has dropped the collection during the read.
      }
    }
  }

  private boolean advance(Collection collection) {
    List<FeedEntry> entries = collection.changes(position, 2);
    for (FeedEntry entry : entries) {
      switch (entry.kind()) {
        case UPSERTED -> documents.put(entry.id(), entry.document().orElseThrow());
        case DELETED, ERASED, EVICTED -> documents.remove(entry.id());
        case RESET -> documents.clear();
      }
      position = entry.position();
    }
    return !entries.isEmpty();
  }
}
