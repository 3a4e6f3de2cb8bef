package dev.pleach.docdb;

import dev.pleach.dag.Value;

/** Thrown when an insert uses the {@code _id} of a document that already exists on this node. */
public final class DuplicateIdException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String collection;
  private final transient Value id;

  DuplicateIdException(String collection, Value id) {
    super(
        "collection '"
            + collection
            + "' already contains a document with _id "
            + Json.write(id)
            + "; update it, or insert under another _id");
    this.collection = collection;
    this.id = id;
  }

  /** Returns the name of the collection. */
  public String collection() {
    return collection;
  }

  /** Returns the duplicate {@code _id}. */
  public Value id() {
    return id;
  }
}
