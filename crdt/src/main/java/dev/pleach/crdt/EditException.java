package dev.pleach.crdt;

/**
 * Thrown if an edit is not possible. For example, a path descends into a value that is not a
 * container, an index is out of range, a value exceeds a limit, or a text is incremented. No part
 * of the edit is applied.
 */
public final class EditException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String path;

  EditException(Path path, String reason) {
    super("at '" + path + "': " + reason);
    this.path = path.toString();
  }

  /** Returns the path that could not be edited, in dotted form. */
  public String path() {
    return path;
  }
}
