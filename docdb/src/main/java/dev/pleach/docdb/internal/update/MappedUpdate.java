package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of an update that come from a mapped class. The update is evaluated on the values that
 * the class reads, and first stores the defaults that its result depends on.
 *
 * @param views the views of the paths that the update reads
 * @param pipelineInputs the paths that a pipeline reads
 * @param check receives the document before and after the update, and throws to refuse the update
 */
public record MappedUpdate(
    List<PathView> views,
    List<FieldPath> pipelineInputs,
    Optional<BiConsumer<Supplier<Document>, Document>> check) {
  public static final MappedUpdate NONE = new MappedUpdate(List.of(), List.of(), Optional.empty());

  private static final List<Value> EMPTY_CONTAINERS =
      List.of(Value.of(List.<Value>of()), Value.of(Map.<String, Value>of()));

  /**
   * Returns the defaults that must be stored before the steps run.
   *
   * @param read the stored document with the values of the views
   * @param positions replaces the positional operators of a path with indexes
   */
  public Map<FieldPath, Value> defaults(
      Value stored,
      Value read,
      List<UpdateStep> steps,
      Function<FieldPath, List<FieldPath>> positions) {
    Map<FieldPath, Value> defaults = new LinkedHashMap<>();
    pipelineInputs.forEach(path -> addDefault(stored, read, path.parts(), false, defaults));
    for (UpdateStep step : steps) {
      for (FieldPath path : positions.apply(step.path())) {
        List<String> parts = path.parts();
        List<String> input = step.readsItsValue() ? parts : parts.subList(0, parts.size() - 1);
        addDefault(stored, read, input, step.kind() == UpdateStep.Kind.ADDITION, defaults);
      }
    }
    return defaults;
  }

  /** Adds the default of the first absent value along a path. */
  private static void addDefault(
      Value stored,
      Value read,
      List<String> path,
      boolean isAddition,
      Map<FieldPath, Value> defaults) {
    for (int length = 1; length <= path.size(); length++) {
      FieldPath prefix = new FieldPath(path.subList(0, length));
      Optional<Value> current = prefix.valueIn(stored);
      if (current.orElse(Value.NULL).equals(Value.NULL)) {
        Value value = prefix.valueIn(read).orElse(Value.NULL);
        // The operators treat a missing value as empty, and concurrent additions to it merge.
        boolean isImplied =
            EMPTY_CONTAINERS.contains(value) || (isAddition && value.equals(Value.of(0)));
        if (!value.equals(Value.NULL) && !(isImplied && current.isEmpty())) {
          defaults.put(prefix, value);
        }
        return;
      }
      // An operator such as $max must compare with the value, not with its former stored form.
      prefix
          .valueIn(read)
          .filter(shown -> isFormerForm(current.orElseThrow(), shown))
          .ifPresent(shown -> defaults.put(prefix, shown));
    }
  }

  /**
   * Recognizes a decimal in place of a float or the reverse, and the forms in which earlier
   * releases stored Kotlin's instants and unsigned numbers.
   */
  private static boolean isFormerForm(Value stored, Value shown) {
    if (TypedValue.type(stored) == TypedValue.Type.DECIMAL || stored instanceof Value.Float64) {
      return TypedValue.isTyped(stored) != TypedValue.isTyped(shown);
    }
    return PathValues.isObject(stored)
        ? TypedValue.isTyped(shown)
        : stored instanceof Value.Int bits
            && bits.big().signum() < 0
            && TypedValue.number(shown)
                .filter(number -> number.doubleValue() > Byte.MAX_VALUE)
                .isPresent();
  }

  /** Writes the result of {@link #defaults}. */
  public static void store(Map<FieldPath, Value> defaults, UpdateTarget root) {
    defaults.forEach((path, value) -> DefaultObjects.store(root.at(path), value));
  }
}
