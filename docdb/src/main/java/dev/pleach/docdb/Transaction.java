package dev.pleach.docdb;

import dev.pleach.docdb.internal.access.OpenTransaction;
import java.util.function.Function;

/**
 * Provides the collections through which the function of {@link Database#runInTransaction} reads
 * and writes in a transaction. The transaction ends when the function returns. Until then, several
 * threads may use this object.
 */
public final class Transaction {
  private final OpenTransaction transaction;
  private final Function<String, Collection> collections;

  Transaction(OpenTransaction transaction, Function<String, Collection> collections) {
    this.transaction = transaction;
    this.collections = collections;
  }

  /**
   * Returns a collection whose writes are part of this transaction, and whose queries see those
   * writes. The results of the writes contain no commits, because nothing is committed yet.
   * Histories, conflicts, cursors, watches, indexes and schemas are not affected by the
   * transaction. Erasing is not allowed.
   *
   * @throws UnknownCollectionException if the collection is unknown; see {@link
   *     Database#collection(String)}
   */
  public Collection collection(String name) {
    return collections.apply(name).within(transaction, this::collection);
  }

  /**
   * Returns a collection in this transaction whose documents are mapped to objects of a class. See
   * {@link #collection(String)}.
   */
  public <T> TypedCollection<T> collection(String name, Class<T> type) {
    return new TypedCollection<>(collection(name), type);
  }
}
