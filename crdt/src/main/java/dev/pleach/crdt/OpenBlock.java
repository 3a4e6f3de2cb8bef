package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.ClearedContainers;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Joins consecutive edits into one block while nobody knows the CID of the block. The edits merge
 * exactly as separate blocks would, except for the arbitrary order of concurrent writes that have
 * the same time.
 */
final class OpenBlock {
  /**
   * Bounds the time for decoding the block again, when a later edit refers to one of its strings.
   */
  private static final int RUNS_MAX = 2_048;

  private static final int OPS_MAX = Block.OPS_MAX / 2;
  private static final int BYTES_MAX = SignedBlock.UNSIGNED_BYTES_MAX;

  /**
   * An upper bound for the bytes of an op, a value or a container, without its strings and links.
   */
  private static final int HEAD_BYTES = 16;

  private static final int LINK_BYTES = 48;

  /** Stands for the block in the event graph, and in the references of later edits. */
  final Block placeholder;

  private final OpBuffer ops = new OpBuffer();
  private final ClearedContainers cleared = new ClearedContainers();

  /** The containers in which an op of the block has changed a child. */
  private final Set<ContainerRef> changedParents = new HashSet<>();

  private long bytes;

  OpenBlock(Block placeholder) {
    this.placeholder = placeholder;
  }

  int opCount() {
    return ops.opCount();
  }

  /** Returns a payload that is valid until the next edit. */
  Payload payload() {
    return Payload.unencoded(ops.view(), ops.opCount());
  }

  List<Op> toRuns() {
    return ops.toRuns();
  }

  /**
   * Adds an edit, and returns its ops with references for this block. Returns an empty list if the
   * edit needs another block.
   */
  List<Op> tryAppend(List<Op> edit) {
    int offset = ops.opCount();
    List<Op> joined =
        Op.mapReferences(
            edit,
            ref -> {
              if (ref.block().isEmpty()) {
                return OpRef.own(offset + ref.number());
              }
              return ref.block().get().equals(placeholder.cid().digest())
                  ? OpRef.own(ref.number())
                  : ref;
            });
    long total = bytes;
    int count = ops.opCount();
    for (Op op : joined) {
      if (!accepts(op)) {
        return List.of();
      }
      total += maxBytes(op);
      count += op.opCount();
    }
    if (total > BYTES_MAX || count > OPS_MAX || ops.view().size() + edit.size() > RUNS_MAX) {
      return List.of();
    }
    bytes = total;
    for (Op op : joined) {
      ops.add(op);
      cleared.add(op);
      Optional<ContainerRef> at = op.container().parent();
      while (at.isPresent() && changedParents.add(at.get())) {
        at = at.get().parent();
      }
    }
    return joined;
  }

  /**
   * Refuses the ops that affect a whole block, and those that would combine two edits into one
   * atomic object or array.
   */
  private boolean accepts(Op op) {
    return !cleared.contains(op.container())
        && switch (op.kind()) {
          case OpKind.CANCEL -> false;
          // On the root, this kind is PASSIVE.
          case OpKind.KEEP -> op.container().type() == ContainerType.TEXT.number();
          case OpKind.SKIP, OpKind.RULES, OpKind.TIME -> ops.isEmpty();
          case OpKind.CLEAR -> op.container().parent().isPresent();
          case OpKind.MAKE -> !changedParents.contains(op.container());
          default -> true;
        };
  }

  private static long maxBytes(Op op) {
    long total = HEAD_BYTES + 3L * op.text().length();
    for (Value value : op.values()) {
      total += maxBytes(value);
    }
    for (ContainerRef at = op.container(); at.parent().isPresent(); at = at.parent().get()) {
      total += at.key().isPresent() ? maxBytes(at.key().get()) : LINK_BYTES;
    }
    return total;
  }

  private static long maxBytes(Value value) {
    return switch (value.kind()) {
      case NULL, BOOL, INT, FLOAT -> HEAD_BYTES;
      case TEXT -> HEAD_BYTES + 3L * ((Value.Text) value).value().length();
      default -> HEAD_BYTES + OpWriter.size(value);
    };
  }
}
