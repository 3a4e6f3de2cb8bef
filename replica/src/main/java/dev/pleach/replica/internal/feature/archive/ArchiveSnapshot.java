package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Entropy;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.feature.remote.BlockingEngineCalls;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
public final class ArchiveSnapshot implements ArchiveWriter.BlockSource, AutoCloseable {
  private final BlockingEngineCalls engineCalls;
  private final LocalStore local;
  private final Scopes scopes;
  private final ReplicaEvents events;
  private final BlockSpool firstRead;
  private final BlockSpool reread;

  /**
   * For each document that was read again, the spool positions of the runs that replace everything
   * from the first read.
   */
  private final TreeMap<DocumentId, List<Long>> replaced = new TreeMap<>();

  private final Map<Digest, ChunkSet> sets = new LinkedHashMap<>();
  private final Map<Digest, Set<DocumentName>> referrers = new HashMap<>();
  private long blocks;

  public ArchiveSnapshot(
      BlockingEngineCalls engineCalls,
      LocalStore local,
      Scopes scopes,
      ReplicaEvents events,
      Entropy entropy) {
    this.engineCalls = engineCalls;
    this.local = local;
    this.scopes = scopes;
    this.events = events;
    firstRead = new BlockSpool(entropy);
    reread = new BlockSpool(entropy);
  }

  /**
   * Copies all documents of the selected scopes, and records the chunk sets that they reference.
   *
   * @param databases the databases whose references are needed even in the scopes that are not
   *     joined
   */
  public void copyScopes(
      Predicate<ScopeId> isWanted, List<DatabaseId> databases, ChunkSet.Finder finder) {
    copy(
        engineCalls.call(
            () -> SnapshotReader.ofScopes(local, scopes, isWanted, databases, finder)));
  }

  /** Copies the given documents, skipping those that are not stored here. */
  public void copyDocuments(List<DocumentName> names) {
    copy(engineCalls.call(() -> SnapshotReader.ofDocuments(local, scopes, names)));
  }

  private void copy(SnapshotReader reader) {
    events.addObserver(reader);
    try {
      SnapshotReader.Slice slice;
      do {
        slice = engineCalls.call(reader::next);
        for (BlockRun run : slice.firstRead()) {
          firstRead.add(run);
          blocks += run.blocks().size();
        }
        slice.reread().forEach(this::replace);
        for (SnapshotReader.Reference reference : slice.sets()) {
          Digest id = reference.set().id();
          sets.putIfAbsent(id, reference.set());
          referrers.computeIfAbsent(id, any -> new LinkedHashSet<>()).add(reference.document());
        }
      } while (!slice.isLast());
    } finally {
      events.removeObserver(reader);
    }
  }

  private void replace(BlockRun run) {
    if (run.blocks().isEmpty()) {
      replaced.put(run.document(), new ArrayList<>());
    } else {
      replaced.computeIfAbsent(run.document(), any -> new ArrayList<>()).add(reread.end());
      reread.add(run);
    }
  }

  /** Returns the approximate number of blocks in the snapshot. */
  public long blocks() {
    return blocks;
  }

  public List<ChunkSet> sets() {
    return List.copyOf(sets.values());
  }

  /** Returns the documents whose histories reference a chunk set that a predicate selects. */
  public List<DocumentName> referrersOf(Predicate<ChunkSet> isSelected) {
    return sets.values().stream()
        .filter(isSelected)
        .flatMap(set -> referrers.getOrDefault(set.id(), Set.of()).stream())
        .distinct()
        .toList();
  }

  @Override
  public void forEach(BiConsumer<DocumentName, SignedBlock> visitor) {
    Consumer<BlockRun> visit = run -> run.blocks().forEach(b -> visitor.accept(run.name(), b));
    TreeMap<DocumentId, List<Long>> remaining = new TreeMap<>(replaced);
    for (long position = 0; position < firstRead.end(); ) {
      position =
          firstRead.read(
              position,
              run -> {
                visitAll(remaining.headMap(run.document(), true), visit);
                if (!replaced.containsKey(run.document())) {
                  visit.accept(run);
                }
              });
    }
    visitAll(remaining, visit);
  }

  private void visitAll(Map<DocumentId, List<Long>> documents, Consumer<BlockRun> visit) {
    documents
        .values()
        .forEach(positions -> positions.forEach(position -> reread.read(position, visit)));
    documents.clear();
  }

  @Override
  public void close() throws IOException {
    try (reread) {
      firstRead.close();
    }
  }
}
