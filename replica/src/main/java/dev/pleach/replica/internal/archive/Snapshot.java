package dev.pleach.replica.internal.archive;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Entropy;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.remote.LaneCalls;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A consistent copy of documents of a running replica, buffered so that it can be written to an
 * archive.
 *
 * <p>Not thread-safe. Must not be used on the engine thread.
 */
public final class Snapshot implements ArchiveWriter.Documents, AutoCloseable {
  private final LaneCalls lane;
  private final LocalStore local;
  private final Scopes scopes;
  private final ReplicaEvents events;
  private final Spool first;
  private final Spool again;

  /**
   * For each document that was read again, the spool positions of the runs that replace everything
   * from the first read.
   */
  private final TreeMap<DocumentId, List<Long>> replaced = new TreeMap<>();

  private final Map<Digest, ChunkSet> sets = new LinkedHashMap<>();
  private long blocks;

  public Snapshot(
      LaneCalls lane, LocalStore local, Scopes scopes, ReplicaEvents events, Entropy entropy) {
    this.lane = lane;
    this.local = local;
    this.scopes = scopes;
    this.events = events;
    first = new Spool(entropy);
    again = new Spool(entropy);
  }

  /**
   * Copies all documents of the selected scopes, and records the chunk sets that they reference.
   */
  public void takeScopes(Predicate<ScopeId> isWanted, ChunkSet.Finder finder) {
    take(SnapshotWalk.ofScopes(local, scopes, isWanted, finder));
  }

  /** Copies the given documents, skipping those that are not stored here. */
  public void takeDocuments(List<DocumentName> names) {
    take(SnapshotWalk.ofDocuments(local, scopes, names));
  }

  private void take(SnapshotWalk walk) {
    events.listen(walk);
    try {
      SnapshotWalk.Slice slice;
      do {
        slice = lane.call(walk::next);
        for (Piece piece : slice.first()) {
          first.add(piece);
          blocks += piece.blocks().size();
        }
        slice.again().forEach(this::replace);
        slice.sets().forEach(set -> sets.putIfAbsent(set.id(), set));
      } while (!slice.isLast());
    } finally {
      events.ignore(walk);
    }
  }

  private void replace(Piece piece) {
    if (piece.blocks().isEmpty()) {
      replaced.put(piece.document(), new ArrayList<>());
    } else {
      replaced.computeIfAbsent(piece.document(), any -> new ArrayList<>()).add(again.end());
      again.add(piece);
    }
  }

  /** Returns the approximate number of blocks in the snapshot. */
  public long blocks() {
    return blocks;
  }

  public List<ChunkSet> sets() {
    return List.copyOf(sets.values());
  }

  @Override
  public void forEach(BiConsumer<DocumentName, SignedBlock> visitor) {
    Consumer<Piece> visit = piece -> piece.blocks().forEach(b -> visitor.accept(piece.name(), b));
    TreeMap<DocumentId, List<Long>> left = new TreeMap<>(replaced);
    for (long place = 0; place < first.end(); ) {
      place =
          first.read(
              place,
              piece -> {
                visitAll(left.headMap(piece.document(), true), visit);
                if (!replaced.containsKey(piece.document())) {
                  visit.accept(piece);
                }
              });
    }
    visitAll(left, visit);
  }

  private void visitAll(Map<DocumentId, List<Long>> documents, Consumer<Piece> visit) {
    documents.values().forEach(places -> places.forEach(place -> again.read(place, visit)));
    documents.clear();
  }

  @Override
  public void close() throws IOException {
    try (again) {
      first.close();
    }
  }
}
