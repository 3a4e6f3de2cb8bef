package dev.pleach.docdb;

/** Thrown when a device accesses the collections of a private database that it cannot read. */
public final class NotAMemberException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NotAMemberException(String message) {
    super(message);
  }
}
