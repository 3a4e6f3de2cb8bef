package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.FieldPath;

/**
 * One validated operator of an update, together with the path that the operator applies to.
 *
 * @param operator the name in MongoDB syntax, or an empty string if the step has no such name
 */
public record UpdateStep(FieldPath path, UpdateAction action, String operator, Value operand) {
  /** Creates a step without an operator, which computes its result from the document. */
  public UpdateStep(FieldPath path, UpdateAction action) {
    this(path, action, "", Value.NULL);
  }

  /** How a step depends on the current value. */
  public enum Kind {
    /** The step applies only to a new document. */
    INSERT_ONLY,
    /** The step sets or removes the value. */
    ASSIGNMENT,
    /** The step adds to whatever value exists. */
    ADDITION,
    /** The step reads the value. */
    COMPUTATION;

    static Kind of(String operator, Value operand) {
      return switch (operator) {
        case "$setOnInsert" -> INSERT_ONLY;
        case "$set", "$unset", "$currentDate" -> ASSIGNMENT;
        case "$inc" -> ADDITION;
        case "$push" ->
            operand instanceof Value.MapValue map
                    && map.entries().containsKey("$each")
                    && map.entries().size() > 1
                ? COMPUTATION
                : ADDITION;
        default -> COMPUTATION;
      };
    }
  }

  public Kind kind() {
    return Kind.of(operator, operand);
  }

  /** Returns true if the result of the operator depends on the current value at the path. */
  public boolean readsItsValue() {
    return !operator.isEmpty() && (kind() == Kind.ADDITION || kind() == Kind.COMPUTATION);
  }

  public boolean isForInsertOnly() {
    return kind() == Kind.INSERT_ONLY;
  }

  /** Returns true if the result depends on the current value, or on the elements of a list. */
  public boolean readsDocument() {
    return kind() == Kind.COMPUTATION
        || path.hasPositions()
        || path.parts().stream().anyMatch(part -> FieldPath.index(part).isPresent());
  }
}
