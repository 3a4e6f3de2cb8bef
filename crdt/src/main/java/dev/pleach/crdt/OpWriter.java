package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.CborWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts any number of ops into an editor's blocks, and begins the next where one is full. It goes
 * past the editor's drafts, which take time by the size of a text or list for each op.
 */
final class OpWriter {
  /** Ops that go into one block; the rest is for its time, its skips and its nonce. */
  static final int OPS_ROOM = Block.OPS_MAX - 1_024;

  /** Bytes that go into one block, as they are estimated here. */
  static final int BYTES_ROOM = Block.PAYLOAD_BYTES_MAX - 16_384;

  /** Most bytes of an op beside its values and text, and of a container beside its key. */
  private static final int HEAD_BYTES = 16;

  /** Most bytes of the name of another block. */
  private static final int LINK_BYTES = 48;

  private final DocumentEditor editor;

  /** The event that each block has become, which is not the one begun. */
  private final List<Integer> ended = new ArrayList<>();

  /** The containers and other blocks that the block begun names. */
  private final Set<Object> named = new HashSet<>();

  private int bytes;

  OpWriter(DocumentEditor editor) {
    this.editor = editor;
  }

  /**
   * An op of the document or of this edit; the name of the latter changes when its block ends.
   *
   * @param event negative for a block of this edit: -1 for the first
   */
  record Name(int event, int number) {
    static Name of(long op) {
      return new Name(Causality.event(op), Causality.number(op));
    }

    Name plus(int ops) {
      return new Name(event, number + ops);
    }
  }

  /** A container, with what has to be written before the first op in or below it. */
  final class Target {
    final int depth;
    private final @Nullable Target parent;
    private final Supplier<ContainerRef> ref;
    private @Nullable Runnable first;

    private Target(@Nullable Target parent, int depth, Supplier<ContainerRef> ref) {
      this.depth = depth;
      this.parent = parent;
      this.ref = ref;
    }

    Target child(String key, ContainerType type) {
      return new Target(this, depth + 1, () -> ref.get().child(key, type));
    }

    Target child(Supplier<Name> element, ContainerType type) {
      return new Target(this, depth + 1, () -> ref.get().child(ref(element.get()), type.number()));
    }

    /** The same container, for which something is written first, once, if anything is. */
    Target after(Runnable preparation) {
      Target prepared = new Target(this, depth, ref);
      prepared.first = preparation;
      return prepared;
    }

    void prepare() {
      if (parent != null) {
        parent.prepare();
      }
      Runnable due = first;
      first = null;
      if (due != null) {
        due.run();
      }
    }

    void plain(int kind) {
      emit(at -> Op.plain(kind, at));
    }

    Name value(int kind, Value value) {
      return emit(at -> Op.value(kind, at, value));
    }

    Name emit(Function<ContainerRef, Op> make) {
      prepare();
      Op op = make.apply(ref.get());
      int size = HEAD_BYTES + size(op.text());
      for (Value value : op.values()) {
        size += size(value);
      }
      int names = name(op.container());
      if (reserve(op.opCount(), size + names)) {
        op = make.apply(ref.get());
        names = name(op.container());
      }
      bytes += size + names;
      return new Name(-1 - ended.size(), editor.block().emit(Path.ROOT, op));
    }
  }

  Target root() {
    return new Target(null, 0, () -> ContainerRef.ROOT);
  }

  /** Begins the next block, and returns true, if this one has no room for so much. */
  boolean reserve(int ops, int size) {
    boolean isFull = editor.opCount() + ops > OPS_ROOM || bytes + size > BYTES_ROOM;
    if (!isFull || !editor.canGoOn() || editor.isEmpty()) {
      return false;
    }
    editor.goOn();
    ended.add(editor.events().size() - 1);
    named.clear();
    bytes = 0;
    return true;
  }

  /** The op of this edit with a name, once its last block has become this event. */
  long op(Name name, int lastEvent) {
    int block = -1 - name.event();
    return Causality.op(block < ended.size() ? ended.get(block) : lastEvent, name.number());
  }

  private OpRef ref(Name name) {
    int block = -1 - name.event();
    if (block == ended.size()) {
      return OpRef.own(name.number());
    }
    int event = block < 0 ? name.event() : ended.get(block);
    return OpRef.of(editor.events().id(event).digest(), name.number());
  }

  /** Notes that the block names a container, and returns the bytes that this adds. */
  private int name(ContainerRef container) {
    if (container.parent().isEmpty() || !named.add(container)) {
      return 0;
    }
    boolean links = container.element().flatMap(OpRef::block).filter(named::add).isPresent();
    return HEAD_BYTES
        + container.key().map(OpWriter::size).orElse(links ? LINK_BYTES : 0)
        + name(container.parent().orElseThrow());
  }

  static int size(Value value) {
    return CborWriter.write(64, writer -> writer.valueOfAnyDepth(value)).length;
  }

  private static int size(String text) {
    return text.isEmpty() ? 0 : size(Value.of(text));
  }
}
