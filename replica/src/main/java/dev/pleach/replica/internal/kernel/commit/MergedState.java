package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DataType;
import dev.pleach.crdt.EventGraph;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.port.StoreException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Contains the event graph of one document and the state that the document's data type computes
 * from the graph. An exception from the data type affects only this document, and is rethrown to
 * every reader of the document. Must be used only on the engine thread.
 */
final class MergedState<S, V, O> {
  private final DataType<S, V, O> type;
  private final EventGraph<O> graph;
  private S state;
  private int eventCount;
  private Optional<Throwable> failure = Optional.empty();

  /**
   * Creates an empty state.
   *
   * @param storedBlocks returns the readable view of a stored block
   */
  MergedState(DataType<S, V, O> type, Function<Cid, Block> storedBlocks) {
    this(
        type,
        new EventGraph<>(cid -> type.read(storedBlocks.apply(cid)).orElseThrow()),
        type.crdt().empty());
  }

  EventGraph<O> events() {
    return graph;
  }

  /**
   * Releases the payloads of all blocks, which must be stored. A merge reads them again if it needs
   * them.
   */
  void releasePayloads() {
    graph.releaseOps();
  }

  /**
   * Returns true if a merge has failed because the store could not be read. A new instance may
   * succeed.
   */
  boolean isInterrupted() {
    return failure.filter(StoreException.class::isInstance).isPresent();
  }

  MergedState(DataType<S, V, O> type, EventGraph<O> graph, S state) {
    this.type = type;
    this.graph = graph;
    this.state = state;
    this.eventCount = graph.size();
  }

  /** Returns an independent copy that contains all blocks of this instance. */
  MergedState<S, V, O> copy(UnaryOperator<S> copyOfState) {
    EventGraph<O> graphCopy = graph.copy();
    // An empty merge binds the copied state to the copied graph.
    return new MergedState<>(
        type, graphCopy, type.crdt().advance(copyOfState.apply(state()), graphCopy, eventCount));
  }

  boolean hasType(DataType<?, ?, ?> other) {
    return type == other;
  }

  /** Casts this instance to its data type, which the caller knows from the document's name. */
  @SuppressWarnings("unchecked")
  <T, W, P> MergedState<T, W, P> as(DataType<T, W, P> expected) {
    if (!hasType(expected)) {
      throw new IllegalStateException("the document has the type " + type + ", not " + expected);
    }
    return (MergedState<T, W, P>) this;
  }

  boolean contains(Block block) {
    return graph.contains(block);
  }

  /** Appends a decrypted block. A block that is not authorized has no effect on the state. */
  void append(Block block, boolean isAuthorized) {
    type.read(block)
        .ifPresentOrElse(op -> graph.append(block, op, isAuthorized), () -> graph.pass(block));
  }

  void append(Block block, O op) {
    graph.append(block, op);
  }

  /** Merges the appended blocks into the state. */
  void advance() {
    if (graph.size() > eventCount && failure.isEmpty()) {
      try {
        state = type.crdt().advance(state, graph, eventCount);
      } catch (StoreException e) {
        failure = Optional.of(e);
        throw e;
      } catch (RuntimeException | StackOverflowError e) {
        failure = Optional.of(e);
      }
    }
    eventCount = graph.size();
  }

  /**
   * Returns the state, which the next merge may modify.
   *
   * @throws IllegalStateException if the data type has thrown an exception for this document
   */
  S state() {
    if (failure.isPresent()) {
      throw new IllegalStateException(
          type + " cannot merge this document: " + failure.get(), failure.get());
    }
    return state;
  }

  byte[] canonicalBytes() {
    return type.crdt().canonicalBytes(state());
  }

  V view() {
    return type.view(state());
  }
}
