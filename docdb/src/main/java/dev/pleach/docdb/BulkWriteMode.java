package dev.pleach.docdb;

/** Implements {@link BulkWriteOptions}. */
enum BulkWriteMode implements BulkWriteOptions {
  ORDERED,
  UNORDERED,
  ATOMIC;

  @Override
  public boolean isOrdered() {
    return this != UNORDERED;
  }

  @Override
  public boolean isAtomic() {
    return this == ATOMIC;
  }
}
