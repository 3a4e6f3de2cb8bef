package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Cid;
import dev.pleach.dag.InternalApi;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records in a block which blocks of another map document the block repeats, so that the merge can
 * skip a second copy of the same edits (docs/spec/data.md#copies). Immutable.
 *
 * @param rank orders overlapping copies; the lowest rank takes effect
 * @param sources the {@link #keyOf keys} of the copied blocks; empty in the later blocks of a large
 *     copy
 * @hidden
 */
@InternalApi
public record CopyMarker(int rank, List<Long> sources) {
  /** The rank of a copy that contains edits of another device. */
  public static final int TAKEOVER = 0;

  /** The rank of a copy of the writer's own edits. */
  public static final int OWN = 1;

  /** The rank of a copy that never causes another copy to be skipped. */
  public static final int UNPRIVILEGED = 2;

  /** The maximum number of sources that a writer lists in one marker. */
  public static final int SOURCES_MAX = 4_096;

  private static final String NOTE = "pleachsr";

  public static long keyOf(Cid source) {
    return source.digest().prefix64();
  }

  /** Returns the marker of a block, or empty if the block is no copy. */
  public static Optional<CopyMarker> in(Payload payload) {
    if (!payload.onlyInsertsOrDeletes()) {
      for (Op op : payload.ops()) {
        Optional<ByteBuffer> note = Notes.read(op, NOTE);
        if (note.isPresent() && note.get().remaining() % Long.BYTES == 1) {
          return Optional.of(read(note.get()));
        }
      }
    }
    return Optional.empty();
  }

  private static CopyMarker read(ByteBuffer bytes) {
    int rank = bytes.get() & 0xff;
    List<Long> sources = new ArrayList<>();
    while (bytes.hasRemaining()) {
      sources.add(bytes.getLong());
    }
    return new CopyMarker(rank, sources);
  }

  private Op toOp(List<Long> listed) {
    ByteBuffer bytes = ByteBuffer.allocate(1 + Long.BYTES * listed.size()).put((byte) rank);
    listed.forEach(bytes::putLong);
    return Notes.toOp(NOTE, bytes.array());
  }

  /** Returns true if this copy can cause another copy to be skipped. */
  public boolean isPrivileged() {
    return rank < UNPRIVILEGED;
  }

  /** Works like {@link Transcript#redo} for map documents, and marks each written block. */
  public void redo(
      DocumentSnapshot without,
      DocumentSnapshot with,
      DocumentSnapshot now,
      DocumentEditor editor) {
    int first = editor.events().size();
    Runnable markLaterBlock =
        () -> {
          if (editor.events().size() > first) {
            editor.block().emit(Path.ROOT, toOp(List.of()));
          }
        };
    OpWriter out = new OpWriter(editor, markLaterBlock);
    out.root().emit(_ -> toOp(sources));
    new ThreeWayMerge(out).mergeDocument(without, with, now);
    markLaterBlock.run();
  }

  /** Returns the sources of the copies in a state that are not skipped. */
  public static Set<Long> copiedSources(DocumentState state) {
    Map<Integer, CopyMarker> copies = findCopies(state.causality());
    BitSet duplicates = findDuplicates(state.causality(), copies);
    Set<Long> copied = new HashSet<>();
    copies.forEach(
        (event, copy) -> copied.addAll(duplicates.get(event) ? List.of() : copy.sources));
    return copied;
  }

  /**
   * Returns true if an edit counts twice, or if an edit inside a skipped copy may have no effect.
   * The result is false again after a write that follows both blocks.
   */
  public static boolean hasCollision(DocumentState state) {
    Causality causality = state.causality();
    Map<Integer, CopyMarker> copies = findCopies(causality);
    return copies.size() > 1
        && new CopyCollisions(causality.events(), copies, findDuplicates(causality, copies))
            .hasUnansweredCollision();
  }

  /** Returns the events that repeat a source of a preferred copy. Reads all payloads. */
  static BitSet findDuplicates(Causality causality) {
    return findDuplicates(causality, findCopies(causality));
  }

  private static BitSet findDuplicates(Causality causality, Map<Integer, CopyMarker> copies) {
    List<Map.Entry<Integer, CopyMarker>> ordered = new ArrayList<>(copies.entrySet());
    ordered.sort(
        (one, other) ->
            one.getValue().rank != other.getValue().rank
                ? one.getValue().rank - other.getValue().rank
                : causality.compare(
                    Causality.op(one.getKey(), 0), Causality.op(other.getKey(), 0)));
    Events<?> events = causality.events();
    BitSet duplicates = new BitSet();
    Set<Long> copied = new HashSet<>();
    for (Map.Entry<Integer, CopyMarker> entry : ordered) {
      int event = entry.getKey();
      CopyMarker copy = entry.getValue();
      if (copy.sources.isEmpty()) {
        duplicates.set(
            event, events.parentCount(event) == 1 && duplicates.get(events.parent(event, 0)));
      } else if (!Collections.disjoint(copied, copy.sources)) {
        duplicates.set(event);
      } else if (copy.isPrivileged()) {
        copied.addAll(copy.sources);
      }
    }
    return duplicates;
  }

  private static Map<Integer, CopyMarker> findCopies(Causality causality) {
    Events<?> events = causality.events();
    Map<Integer, CopyMarker> copies = new HashMap<>();
    for (int event = 0; event < events.size(); event++) {
      if (events.counts(event) && events.op(event) instanceof Payload payload) {
        Optional<CopyMarker> marker = in(payload);
        if (marker.isPresent()) {
          copies.put(event, marker.get());
        }
      }
    }
    return copies;
  }
}
