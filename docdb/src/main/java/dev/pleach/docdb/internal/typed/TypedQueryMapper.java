package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.aggregate.StageDefinition;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.mapping.Converter;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.KotlinType;
import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.typed.MappedClass.Path;
import dev.pleach.docdb.internal.typed.ObjectViews.Depth;
import dev.pleach.docdb.internal.update.PositionalResolver;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Translates the queries and updates of a mapped class. Immutable and thread-safe. */
public final class TypedQueryMapper implements QueryMapper {
  private final MappedClass mapped;
  private final OperandCheck check;
  private final OperandConverter operands;

  /**
   * Creates a mapper.
   *
   * @param isStrict whether to refuse the paths, operands and results that no object can have
   */
  public TypedQueryMapper(MappedClass mapped, List<Converter<?, ?>> converters, boolean isStrict) {
    this.mapped = mapped;
    this.check = new OperandCheck(mapped, isStrict);
    this.operands = new MappedOperands(check, converters);
  }

  @Override
  public OperandConverter operands() {
    return operands;
  }

  @Override
  public Filter toStored(Filter filter) {
    return translate(filter, false);
  }

  /**
   * Translates the filter of a query whose results are converted to objects. The filter also
   * selects a document whose unknown enum constant may lie in a range, so that the query fails.
   */
  public Filter toStoredForObjects(Filter filter) {
    return translate(filter, true);
  }

  private Filter translate(Filter filter, boolean selectsUnknown) {
    return FilterTranslator.translate(
        ApiBridge.withOperands(filter, operands), check, check::resolve, selectsUnknown);
  }

  @Override
  public Sort toStored(Sort sort) {
    SortOrder order = ApiBridge.order(sort);
    return order.isById()
        ? sort
        : ApiBridge.newSort(PipelineTranslator.translate(order, check, check::resolve));
  }

  @Override
  public Update toStored(Update update) {
    return new UpdateTranslator(check).translate(ApiBridge.withOperands(update, operands));
  }

  @Override
  public UpdateOptions toStored(UpdateOptions options, Update stored) {
    Filter[] filters =
        QueryMapper.super.toStored(options, stored).arrayFilters().stream()
            .map(
                one -> FilterTranslator.translate(one, check, name -> element(stored, name), false))
            .toArray(Filter[]::new);
    return options.withArrayFilters(filters);
  }

  /** Resolves a path of an array filter. The update supplies the defaults of the elements. */
  private Path element(Update update, String name) {
    String path = PositionalResolver.pathInDocument(update, name);
    Set<JavaType> types = path.isEmpty() ? Set.of() : mapped.resolve(path).types();
    return new Path(name, types, Optional.empty(), true);
  }

  @Override
  public Index toStored(Index index) {
    List<String> paths = index.paths().stream().map(this::indexedPath).toList();
    return index.isText()
        ? Index.text(paths.toArray(new String[0]))
        : Index.of(paths).withCollation(index.collation());
  }

  private String indexedPath(String name) {
    Path path = check.resolve(name);
    return check.isKnown(path) && mapped.isZonedTime(path.types())
        ? path.name() + "." + MappedClass.INSTANT
        : path.name();
  }

  @Override
  public List<StageDefinition> toStored(List<StageDefinition> stages) {
    return new PipelineTranslator(check, false).translate(stages);
  }

  @Override
  public FieldPath toStoredPath(String path) {
    return FieldPath.parse(check.resolve(path).name());
  }

  @Override
  public Optional<PathView> viewOf(FieldPath stored) {
    return mapped.views().of(mapped.resolve(stored.toString()), Depth.SHOWN);
  }

  @Override
  public Value toStoredExpression(Value expression, List<PathView> views) {
    ExpressionTranslator translator = new ExpressionTranslator(check, check::resolve, Set::of);
    Value stored = translator.translate(expression);
    views.addAll(translator.views());
    return stored;
  }

  /**
   * Converts an id. A {@link Value} is not checked, because it may name an unreadable document.
   *
   * @throws InvalidQueryException if the class cannot have the id, and the mapper is strict
   */
  public Value toStoredId(Object id) {
    Object adapted =
        KotlinType.of(id.getClass()) == null
            ? id
            : KotlinOperands.adapt(
                mapped.paths(), Document.ID, mapped.resolve(Document.ID).types(), id);
    Value stored = DocumentIds.requireNoContainer(id, mapped.toValue(adapted));
    if (!(id instanceof Value)) {
      check.accepts(mapped.resolve(Document.ID), stored, OperandCheck.Use.EQUALITY);
    }
    return stored;
  }

  /**
   * Checks that the results of a pipeline on this mapping have the fields of another class, and
   * returns a function that gives a result the stored names of that class.
   *
   * @throws InvalidQueryException if the class would silently read a default or another day
   */
  public UnaryOperator<Document> resultsAs(List<StageDefinition> stages, MappedClass result) {
    PipelineTranslator pipeline = new PipelineTranslator(check, false);
    var _ = pipeline.translate(stages);
    if (!result.knowsStoredFields() || result.classes().size() != 1) {
      return document -> document;
    }
    Set<String> outputs = new TreeSet<>(pipeline.assignedFields());
    Map<String, String> moved = new HashMap<>();
    Map<String, JavaType> ofInput = new HashMap<>();
    Map<String, Map<String, JavaType>> nested = new HashMap<>();
    for (Map.Entry<String, JavaType> field : result.paths().fieldsOf(result.type()).entrySet()) {
      String name = field.getKey();
      String stored = result.storedName(name);
      if (pipeline.hasOnlyAssignedFields() && !outputs.contains(stored)) {
        if (outputs.contains(name)) {
          moved.put(name, stored);
        } else if (!result.format().defaulted().contains(name)) {
          throw new InvalidQueryException(
              "no result has the field '"
                  + name
                  + "' of "
                  + result.type().raw().getSimpleName()
                  + "; the results have "
                  + outputs
                  + ", so use one of these names, or remove the field from the class");
        }
      }
      if (pipeline.hasMergedFields() && stored.equals(name) && !outputs.contains(name)) {
        check.requireStoredName(name);
      }
      Set<JavaType> types = pipeline.computedTypes(moved.containsKey(name) ? name : stored);
      if (pipeline.isWholeDocument(types)) {
        Map<String, JavaType> fields = new HashMap<>();
        DeclaredPaths paths = result.paths();
        paths
            .classesOf(paths.elementOf(field.getValue()))
            .forEach(one -> fields.putAll(paths.fieldsOf(one)));
        nested.put(stored, fields);
      } else if (pipeline.hasFieldsOfClass() && stored.equals(name) && !result.equals(mapped)) {
        ofInput.put(name, field.getValue());
      }
      if (types.equals(ExpressionTranslator.START_IN_ZONE)
          && result.isLocalTime(field.getValue())) {
        throw new InvalidQueryException(
            "'"
                + name
                + "' is an instant in a time zone, which a "
                + field.getValue().raw().getSimpleName()
                + " would show in UTC; declare an Instant, or format the date as a string");
      }
    }
    return document -> {
      Value fields = withFieldsOfObject(rename(document, moved).toValue(), ofInput, outputs);
      for (Map.Entry<String, Map<String, JavaType>> field : nested.entrySet()) {
        Value documents = Fields.get(fields, field.getKey());
        fields =
            Fields.with(
                fields,
                List.of(field.getKey()),
                withFieldsOfObject(documents, field.getValue(), Set.of()));
      }
      return ApiBridge.mergedDocument((Value.MapValue) fields);
    };
  }

  /**
   * Gives a document of the collection, or each document of a list, the names and the values that
   * this mapping reads for the given fields of another class.
   *
   * @param computed the stored fields whose values a stage has computed
   */
  private Value withFieldsOfObject(
      Value document, Map<String, JavaType> fields, Set<String> computed) {
    if (document instanceof Value.ListValue list) {
      return Value.of(
          list.values().stream().map(one -> withFieldsOfObject(one, fields, computed)).toList());
    }
    if (!PathValues.isObject(document)) {
      return document;
    }
    Value result = document;
    for (Map.Entry<String, JavaType> field : fields.entrySet()) {
      String name = field.getKey();
      if (name.equals("id") && !Missing.is(Fields.get(document, name))) {
        continue; // A stage has added the field.
      }
      Path source = mapped.resolve(name.equals("id") ? Document.ID : mapped.storedName(name));
      boolean isConverted = check.isLifted(source) && source.types().contains(field.getValue());
      Value read = document;
      if (!computed.contains(source.name())
          && (isConverted || Missing.is(Fields.get(document, source.name())))) {
        read =
            (isConverted
                    ? check.view(source, Depth.SHOWN)
                    : mapped.views().of(source, Depth.SHALLOW))
                .map(view -> view.orStored().read(document))
                .orElse(document);
      }
      if (!read.equals(document) || !source.name().equals(name)) {
        result = Fields.with(result, List.of(name), Fields.get(read, source.name()));
      }
    }
    return result;
  }

  private static Document rename(Document document, Map<String, String> names) {
    Document result = document;
    for (Map.Entry<String, String> name : names.entrySet()) {
      Value value = document.fields().get(name.getKey());
      result = value == null ? result : result.with(name.getValue(), value);
    }
    return result;
  }
}
