package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.Digest;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Selects and orders the chunks of one archive. A stored root chunk means that its set is complete,
 * even after an interrupted import. An inner chunk therefore follows its descendants, and is
 * omitted if a descendant is missing or corrupt. Not thread-safe.
 */
public final class ChunkExporter {
  private final ChunkTable chunks;
  private final List<ChunkSet> sets;
  private final Set<Digest> complete = new HashSet<>();

  public ChunkExporter(ChunkTable chunks, List<ChunkSet> sets) {
    this.chunks = chunks;
    this.sets = sets;
  }

  /** Returns true unless all chunks of a set have been visited. */
  public boolean isIncomplete(ChunkSet set) {
    return !complete.contains(set.id());
  }

  /** Visits the chunks of the sets. */
  public void visitReferenced(Consumer<byte[]> visitor) {
    visitSets(sets, visitor, visitor);
  }

  /** Visits the chunks of the sets, and all other stored chunks. */
  public void visitAll(Consumer<byte[]> visitor) {
    // The scan may miss chunks of a set whose download ends during the scan.
    List<ChunkSet> stored =
        sets.stream().filter(set -> chunks.find(set.top().name()).isPresent()).toList();
    Set<Digest> inner = new HashSet<>();
    sets.forEach(set -> collectInnerChunks(set.top(), inner));
    byte[] from = new byte[0];
    for (var page = chunks.page(from); !page.isEmpty(); page = chunks.page(from)) {
      for (Map.Entry<Digest, byte[]> chunk : page.entrySet()) {
        if (!inner.contains(chunk.getKey())) {
          visitor.accept(chunk.getValue());
        }
        byte[] name = chunk.getKey().bytes();
        from = Arrays.copyOf(name, name.length + 1);
      }
    }
    visitSets(stored, _ -> {}, visitor);
  }

  /** Skips a chunk that its set cannot open, because any writer can put a hash into a document. */
  private void collectInnerChunks(ChunkSet.Part part, Set<Digest> inner) {
    if (!part.isLeaf()) {
      chunks
          .find(part.name())
          .map(part::open)
          .orElse(Optional.of(List.of()))
          .ifPresent(
              children -> {
                inner.add(part.name());
                children.forEach(child -> collectInnerChunks(child, inner));
              });
    }
  }

  private void visitSets(List<ChunkSet> selected, Consumer<byte[]> leaves, Consumer<byte[]> inner) {
    for (ChunkSet set : selected) {
      if (visitTree(set.top(), leaves, inner)) {
        complete.add(set.id());
      }
    }
  }

  /** Returns true if a chunk and all its descendants are intact. */
  private boolean visitTree(ChunkSet.Part part, Consumer<byte[]> leaves, Consumer<byte[]> inner) {
    Optional<byte[]> chunk = chunks.find(part.name());
    if (part.isLeaf()) {
      chunk.ifPresent(leaves);
      return chunk.isPresent();
    }
    Optional<List<ChunkSet.Part>> children = chunk.flatMap(part::open);
    boolean isIntact = children.isPresent();
    for (ChunkSet.Part child : children.orElse(List.of())) {
      isIntact &= visitTree(child, leaves, inner);
    }
    if (isIntact) {
      chunk.ifPresent(inner);
    }
    return isIntact;
  }
}
