package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;

/** Converts the Java operands of filters, updates and stages to stored values. Thread-safe. */
public interface OperandConverter {
  /** The path of an operand that belongs to no particular field. */
  String NO_PATH = "";

  /** Converts operands as a {@code Document} converts its values, without a mapping. */
  OperandConverter PLAIN =
      (path, operand) ->
          path.isEmpty() ? ValueConverter.of(operand) : ValueConverter.ofNamed(path, operand);

  /**
   * Converts an operand that is compared with, or written to, the value at a path or an element of
   * that value.
   *
   * @throws dev.pleach.docdb.InvalidDocumentException if the operand has no stored form
   */
  Value convert(String path, Object operand);

  /** Returns a converter for paths that are relative to the elements of a list. */
  default OperandConverter within(String list) {
    return this == PLAIN
        ? this
        : (path, operand) -> convert(path.isEmpty() ? path : list + "." + path, operand);
  }

  /**
   * Returns a converter for another collection or the output of a stage, whose fields are unknown.
   */
  default OperandConverter ignoringPaths() {
    return this == PLAIN ? this : (path, operand) -> convert(NO_PATH, operand);
  }
}
