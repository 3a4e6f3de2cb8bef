package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Entropy;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.TransferProgress;
import dev.pleach.replica.internal.feature.remote.BlockingEngineCalls;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * A consistent copy of documents of a running replica, buffered so that it can be written to one or
 * several archives.
 *
 * <p>Not thread-safe. Must not be used on the engine thread.
 */
public final class ArchiveSnapshot implements AutoCloseable {
  /**
   * Distributes the scopes over archives.
   *
   * @param archiveOf returns the index of the archive of a scope, always the same for one scope
   */
  public record Layout(int archives, ToIntFunction<ScopeId> archiveOf) {
    public static final Layout SINGLE = new Layout(1, _ -> 0);
  }

  private final BlockingEngineCalls engineCalls;
  private final LocalStore local;
  private final Scopes scopes;
  private final ReplicaEvents events;
  private final Supplier<Set<ScopeId>> waitingScopes;
  private final Set<ScopeId> withPartialTransactions = new HashSet<>();
  private final Layout layout;
  private final List<Part> parts = new ArrayList<>();
  private final BlockSpool reread;
  private final Map<Digest, ChunkSet> sets = new LinkedHashMap<>();
  private final Map<Digest, Set<DocumentName>> referrers = new HashMap<>();
  private long blocks;

  /**
   * Creates an empty snapshot.
   *
   * @param waitingScopes returns the scopes with a document that waits for the rest of a
   *     transaction
   */
  public ArchiveSnapshot(
      BlockingEngineCalls engineCalls,
      LocalStore local,
      Scopes scopes,
      ReplicaEvents events,
      Supplier<Set<ScopeId>> waitingScopes,
      Entropy entropy,
      Layout layout) {
    this.engineCalls = engineCalls;
    this.local = local;
    this.scopes = scopes;
    this.events = events;
    this.waitingScopes = waitingScopes;
    this.layout = layout;
    for (int i = 0; i < layout.archives(); i++) {
      parts.add(new Part(new BlockSpool(entropy, layout.archives())));
    }
    reread = new BlockSpool(entropy, 1);
  }

  /**
   * Copies all documents of the selected scopes, and records the chunk sets that they reference.
   *
   * @param databases the databases whose references are needed even in the scopes that are not
   *     joined
   * @param isSearched selects the scopes in which references are searched
   */
  public void copyScopes(
      Predicate<ScopeId> isWanted,
      List<DatabaseId> databases,
      Predicate<ScopeId> isSearched,
      ChunkSet.Finder finder,
      MemberLogEvictor evictor,
      TransferProgress progress) {
    var search = new SnapshotReader.ReferenceSearch(isSearched, finder, evictor::onUsed);
    copy(
        engineCalls.call(() -> SnapshotReader.ofScopes(local, scopes, isWanted, databases, search)),
        progress);
  }

  /** Copies the given documents, skipping those that are not stored here. */
  public void copyDocuments(List<DocumentName> names) {
    copy(engineCalls.call(() -> SnapshotReader.ofDocuments(local, scopes, names)), (_, _) -> {});
  }

  private void copy(SnapshotReader reader, TransferProgress progress) {
    events.addObserver(reader);
    try {
      SnapshotReader.Slice slice;
      do {
        slice = engineCalls.call(() -> nextSlice(reader));
        for (BlockRun run : slice.firstRead()) {
          partOf(run).firstRead.add(run);
          partOf(run).blocks += run.blocks().size();
          blocks += run.blocks().size();
        }
        slice.reread().forEach(run -> partOf(run).replace(run));
        progress.onBlocksRead(blocks);
        for (SnapshotReader.Reference reference : slice.sets()) {
          Digest id = reference.set().id();
          sets.putIfAbsent(id, reference.set());
          referrers.computeIfAbsent(id, _ -> new LinkedHashSet<>()).add(reference.document());
        }
      } while (!slice.isLast());
    } finally {
      events.removeObserver(reader);
    }
  }

  /** The last slice determines the moment of the snapshot. */
  private SnapshotReader.Slice nextSlice(SnapshotReader reader) {
    SnapshotReader.Slice slice = reader.next();
    if (slice.isLast()) {
      withPartialTransactions.addAll(waitingScopes.get());
    }
    return slice;
  }

  /** Returns true if a scope had only a part of a transaction at the moment of the snapshot. */
  public boolean hasPartialTransaction(ScopeId scope) {
    return withPartialTransactions.contains(scope);
  }

  private Part partOf(BlockRun run) {
    return parts.get(layout.archiveOf().applyAsInt(run.name().scope()));
  }

  /** Returns the documents of one archive. */
  public Part part(int index) {
    return parts.get(index);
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

  /** The documents of one archive. */
  public final class Part implements ArchiveWriter.BlockSource {
    private final BlockSpool firstRead;

    /**
     * For each document that was read again, the spool positions of the runs that replace
     * everything from the first read.
     */
    private final TreeMap<DocumentId, List<Long>> replaced = new TreeMap<>();

    private long blocks;

    private Part(BlockSpool firstRead) {
      this.firstRead = firstRead;
    }

    /** Returns the approximate number of blocks. */
    public long blocks() {
      return blocks;
    }

    private void replace(BlockRun run) {
      if (run.blocks().isEmpty()) {
        replaced.put(run.document(), new ArrayList<>());
      } else {
        replaced.computeIfAbsent(run.document(), _ -> new ArrayList<>()).add(reread.end());
        reread.add(run);
      }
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
  }

  @Override
  public void close() throws IOException {
    try (reread) {
      for (Part part : parts) {
        part.firstRead.close();
      }
    }
  }
}
