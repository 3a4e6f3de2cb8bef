package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Executes the {@code $unwind} stage, which outputs one document for each element of a list. The
 * path passes only through maps, never through lists.
 *
 * @param preservesEmpty whether to retain a document whose value at the path is null, missing or an
 *     empty list
 * @param index the path at which the index of each element is stored; the stored index is null if
 *     the output does not come from a list element
 */
public record UnwindStage(FieldPath path, boolean preservesEmpty, Optional<FieldPath> index)
    implements StageExecutor {
  @Override
  public OrderDependence orderDependence() {
    return OrderDependence.PRESERVED;
  }

  @Override
  public Stream<Document> run(
      Stream<Document> documents, Function<String, Collection> collections) {
    return documents.flatMap(this::unwind);
  }

  private Stream<Document> unwind(Document document) {
    Value found = document.toValue();
    for (String part : path.parts()) {
      found =
          PathValues.isObject(found) ? FieldPath.child(found, part).orElse(Value.NULL) : Value.NULL;
    }
    if (!(found instanceof Value.ListValue list)) {
      return preservesEmpty || found.kind() != Value.Kind.NULL
          ? Stream.of(withIndex(document, Value.NULL))
          : Stream.empty();
    }
    if (preservesEmpty && list.values().isEmpty()) {
      return Stream.of(
          withIndex(ProjectStage.withValue(document, path, Optional.empty()), Value.NULL));
    }
    return IntStream.range(0, list.values().size())
        .mapToObj(
            i ->
                withIndex(
                    ProjectStage.withValue(document, path, Optional.of(list.values().get(i))),
                    Value.of((long) i)));
  }

  private Document withIndex(Document document, Value elementIndex) {
    return index
        .map(indexPath -> ProjectStage.withValue(document, indexPath, Optional.of(elementIndex)))
        .orElse(document);
  }
}
