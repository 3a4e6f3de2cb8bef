package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import java.util.OptionalInt;

/**
 * A causally closed set of events, with the queries that merging needs: causal order, dominance and
 * the order key. An event is a block. Each event contains one {@code O}, which consists of {@link
 * #opCount} consecutive ops.
 *
 * <p>Events are numbered 0, 1, ... in a topological order, so every event comes after its
 * ancestors. The numbers are local, and another replica may number the same set differently. A
 * merge result must therefore depend on the numbers only through the methods of this interface.
 * Events are only ever appended.
 *
 * <p>Not thread-safe.
 *
 * @param <O> the type of the content of one event, which is {@link Payload} for documents
 */
public interface Events<O> {
  /** Returns the number of events. */
  int size();

  /** Returns the content of the event. */
  O op(int event);

  /**
   * Returns true if the event takes effect, and false if the event is <em>skipped</em>. A skipped
   * event is part of the causal order, and later events may depend on it, but its changes are not
   * visible. The result for an event never changes.
   */
  default boolean counts(int event) {
    return true;
  }

  /** Returns the number of op numbers that the event consumes. */
  int opCount(int event);

  /** Returns the CID of the event's block. */
  Cid id(int event);

  /**
   * Returns the number of the event with the given CID, or an empty optional if the event is not in
   * the set.
   */
  OptionalInt find(Cid id);

  /** Returns the author of the event. */
  AuthorId author(int event);

  /** Returns the Lamport number of the event's first op. */
  long lamport(int event);

  /** Returns the number of direct parents of the event. */
  int parentCount(int event);

  /**
   * Returns the direct parent with the given zero-based {@code index}. If the event continues the
   * author's own previous event, that event is the last parent.
   */
  int parent(int event, int index);

  /**
   * Returns true if {@code ancestor} is in the causal past of {@code event}. An event is not its
   * own ancestor.
   */
  boolean isAncestor(int ancestor, int event);

  /**
   * Returns the chain of the event. A chain is a sequence of blocks by one author in which each
   * block is the {@code back} of the next. If an author has forked, one branch continues the chain
   * and each other branch starts a new chain.
   */
  int chain(int event);

  /** Returns the zero-based position of the event in its chain. */
  int chainPosition(int event);

  /**
   * Returns the number of events of a chain that are the given event or its ancestors. These events
   * are a prefix of the chain, because the causal past is closed.
   */
  int known(int event, int chain);

  /**
   * Compares two ops by their order key (Lamport number, author key, block digest). The order is
   * total, is the same on all replicas, and never puts an op before an op in its causal past.
   */
  int compare(int event, int op, int otherEvent, int otherOp);
}
