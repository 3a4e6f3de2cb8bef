package dev.pleach.docdb;

import dev.pleach.docdb.internal.access.OpenTransaction;
import java.util.function.Function;

/**
 * What the function of {@link Database#commit} reads and writes through. It ends with that
 * function; until then several threads may use it.
 */
public final class Transaction {
  private final OpenTransaction transaction;
  private final Function<String, Collection> collections;

  Transaction(OpenTransaction transaction, Function<String, Collection> collections) {
    this.transaction = transaction;
    this.collections = collections;
  }

  /**
   * Returns a collection whose writes are part of this transaction, and whose queries see them.
   * Their results have no commits yet. Histories, conflicts, cursors, watches, indexes and schemas
   * know nothing of the transaction; erasing is refused.
   *
   * @throws UnknownCollectionException as {@link Database#collection(String)}
   */
  public Collection collection(String name) {
    return collections.apply(name).within(transaction, this::collection);
  }

  /** As {@link #collection(String)}, for documents that are objects of a class. */
  public <T> TypedCollection<T> collection(String name, Class<T> type) {
    return new TypedCollection<>(collection(name), type);
  }
}
