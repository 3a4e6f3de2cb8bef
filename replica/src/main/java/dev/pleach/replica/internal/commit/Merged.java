package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DataType;
import dev.pleach.crdt.EventGraph;
import dev.pleach.dag.block.Block;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The blocks of one document and what its data type makes of them. What the type throws harms this
 * document alone: it is thrown again to whoever reads it. For the engine's lane alone.
 */
final class Merged<S, V, O> {
  private final DataType<S, V, O> type;
  private final EventGraph<O> graph;
  private S state;
  private int eventCount;
  private Optional<Throwable> failure = Optional.empty();

  Merged(DataType<S, V, O> type) {
    this(type, new EventGraph<>(), type.crdt().empty());
  }

  private Merged(DataType<S, V, O> type, EventGraph<O> graph, S state) {
    this.type = type;
    this.graph = graph;
    this.state = state;
    this.eventCount = graph.size();
  }

  /** Returns one that goes on by itself, from a state that has all blocks of this one. */
  Merged<S, V, O> copy(UnaryOperator<S> copyOfState) {
    EventGraph<O> same = graph.copy();
    // Merging nothing lets the state look at its own graph from now on.
    return new Merged<>(
        type, same, type.crdt().advance(copyOfState.apply(state()), same, eventCount));
  }

  boolean isOf(DataType<?, ?, ?> other) {
    return type == other;
  }

  /** Returns this under the name of its type, which the caller knows from the document's name. */
  @SuppressWarnings("unchecked")
  <T, W, P> Merged<T, W, P> as(DataType<T, W, P> known) {
    if (!isOf(known)) {
      throw new IllegalStateException("a document of " + type + " is none of " + known);
    }
    return (Merged<T, W, P>) this;
  }

  boolean contains(Block block) {
    return graph.contains(block);
  }

  /** Takes a block in, as its readers see it; one that does not count shows nothing. */
  void append(Block block, boolean counts) {
    type.read(block)
        .ifPresentOrElse(op -> graph.append(block, op, counts), () -> graph.pass(block));
  }

  void append(Block block, O op) {
    graph.append(block, op);
  }

  /** Merges what was appended. */
  void advance() {
    if (graph.size() > eventCount && failure.isEmpty()) {
      try {
        state = type.crdt().advance(state, graph, eventCount);
      } catch (RuntimeException | StackOverflowError e) {
        failure = Optional.of(e);
      }
    }
    eventCount = graph.size();
  }

  /**
   * Returns the state, which the next merge may change.
   *
   * @throws IllegalStateException if the type has failed on this document
   */
  S state() {
    if (failure.isPresent()) {
      throw new IllegalStateException(
          type + " cannot merge this document: " + failure.get(), failure.get());
    }
    return state;
  }

  V view() {
    return type.view(state());
  }
}
