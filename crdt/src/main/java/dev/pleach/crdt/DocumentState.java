package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.BlockOps;
import dev.pleach.crdt.internal.container.Container;
import dev.pleach.crdt.internal.container.TextContainer;
import dev.pleach.crdt.internal.graph.BranchOrder;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.Deletes;
import dev.pleach.crdt.internal.payload.FieldRun;
import dev.pleach.crdt.internal.payload.ShortRun;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.Optional;

/**
 * The merged state of one document.
 *
 * <p><b>Ownership.</b> A state is changed in place by {@link DocumentCrdt#advance} and belongs to
 * one owner on one thread at a time; it reads the {@link Events} it was advanced with. What is
 * handed out to others is a {@link #snapshot}, which is immutable and shares with the next one all
 * parts that did not change.
 */
public final class DocumentState {
  private final Causality causality;
  private final ContainerType rootType;
  private Container root;
  private int applied;
  private final ShortRun run = new ShortRun();
  private final FieldRun fieldRun = new FieldRun();

  DocumentState(ContainerType rootType) {
    causality = new Causality(new EventGraph<Payload>());
    this.rootType = rootType;
    root = Container.create(rootType, causality, null);
  }

  private DocumentState(DocumentState original) {
    causality = original.causality.copy();
    rootType = original.rootType;
    root = original.root.copy(causality, null);
    applied = original.applied;
  }

  /**
   * Returns an equal state with a life of its own: advancing either leaves the other as it is, so
   * one state may be advanced again and again without replaying. It takes time and memory in
   * proportion to the state. Both read the same {@link Events}, so they belong on one thread until
   * each was advanced with events of its own.
   */
  public DocumentState copy() {
    return new DocumentState(this);
  }

  /** Returns how many events are merged. */
  public int eventCount() {
    return applied;
  }

  /** Returns what the document shows now. */
  public DocumentSnapshot snapshot() {
    return new DocumentSnapshot(root.node(), root.isVisible());
  }

  /** Returns what {@link #snapshot} has at a path, without the work for all other places. */
  public Optional<Value> get(Path path) {
    if (path.isRoot() || rootType != ContainerType.MAP) {
      return snapshot().get(path);
    }
    Path rest = new Path(path.steps().subList(1, path.steps().size()));
    return root.shown(path.steps().get(0))
        .flatMap(field -> new DocumentSnapshot(field.node(), true).get(rest));
  }

  Causality causality() {
    return causality;
  }

  /** The container that is shown at a path. */
  Optional<Container> shown(Path path) {
    Optional<Container> at = Optional.of(root);
    for (String step : path.steps()) {
      at = at.flatMap(container -> container.shown(step));
    }
    return at;
  }

  void advance(Events<Payload> all, int from) {
    if (from != applied) {
      throw new IllegalStateException("the state holds " + applied + " events, not " + from);
    }
    if (causality.events() != all) {
      causality.use(all, all instanceof EventGraph<Payload> graph ? graph::others : null);
    }
    causality.skips().advance(all, from, Payload::skips);
    causality.times().advance(all, from);
    int first = from;
    // Only a map is deleted as a whole; of a list or text a clear takes the elements.
    if (rootType == ContainerType.MAP
        && causality.deletes().advance(all, causality.skips(), from, DocumentState::isDelete)) {
      root = Container.create(rootType, causality, null);
      first = 0;
    }
    int event = first;
    while (event < all.size() && (event == first || causality.isNext(event, event - 1))) {
      apply(event, all.op(event));
      event++;
    }
    for (int next : BranchOrder.of(all, event)) {
      apply(next, all.op(next));
    }
    if (root instanceof TextContainer text) {
      text.settle();
    }
    applied = all.size();
  }

  private static boolean isDelete(Payload payload) {
    return !payload.isPlain() && Deletes.isDelete(payload.ops());
  }

  private void apply(int event, Payload payload) {
    if (root instanceof TextContainer text && payload.readInto(run)) {
      text.apply(Causality.op(event, 0), run);
      return;
    }
    List<Op> ops = payload.ops(fieldRun);
    if (ops.size() == 1) {
      long only = Causality.op(event, 0);
      Op op = ops.get(0);
      ops().find(op.container(), only).ifPresent(container -> container.apply(only, op));
    } else {
      ops().apply(event, ops);
    }
  }

  private BlockOps ops() {
    return new BlockOps(root, ContainerRef.ROOT);
  }
}
