package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.internal.filter.ElementOrder;
import dev.pleach.docdb.internal.filter.SortReader;
import dev.pleach.docdb.internal.mapping.JsonReader;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses aggregation stages from their document or JSON form. */
public final class StageParser {
  private static final String STAGES =
      "$match $group $lookup $unwind $sort $skip $limit $project $count";
  private static final String ACCUMULATORS = "$sum $count $avg $min $max $first $last $push";

  private static final Map<String, AccumulatorState.Kind> KINDS =
      Map.of(
          "$sum", AccumulatorState.Kind.SUM,
          "$avg", AccumulatorState.Kind.AVG,
          "$min", AccumulatorState.Kind.MIN,
          "$max", AccumulatorState.Kind.MAX,
          "$first", AccumulatorState.Kind.FIRST,
          "$last", AccumulatorState.Kind.LAST,
          "$push", AccumulatorState.Kind.PUSH);

  private StageParser() {}

  public static List<Stage> read(JsonReader reader) throws IOException {
    require(reader.isArray());
    List<Stage> stages = new ArrayList<>();
    while (reader.next()) {
      require(reader.isObject());
      require(reader.next());
      String name = reader.name();
      boolean isObject = reader.next() && reader.isObject();
      stages.add(
          isObject && name.equals("$sort")
              ? sort(SortReader.read(reader))
              : parse(name, reader.value(0)));
      require(!reader.next());
    }
    return List.copyOf(stages);
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new InvalidJsonException(
          "stages must be a JSON array of objects with one field each, such as"
              + " [{\"$count\": \"all\"}]");
    }
  }

  public static Stage parse(Document stage) {
    if (stage.fields().size() != 1) {
      throw new InvalidQueryException(
          "a stage must have exactly one field, one of "
              + STAGES
              + "; got "
              + stage.fields().keySet());
    }
    Map.Entry<String, Value> only = stage.fields().entrySet().iterator().next();
    return parse(only.getKey(), only.getValue());
  }

  private static Stage parse(String name, Value operand) {
    return switch (name) {
      case "$match" -> Stage.match(ApiBridge.mergedDocument(map(name, operand)));
      case "$group" -> group(map(name, operand).entries());
      case "$lookup" -> lookup(options(name, operand, "from localField foreignField as"));
      case "$unwind" -> unwind(operand);
      case "$sort" -> sort(ElementOrder.parsePaths(operand));
      case "$skip" -> Stage.skip(count(name, operand));
      case "$limit" -> Stage.limit(count(name, operand));
      case "$project" -> Stage.project(ApiBridge.mergedDocument(map(name, operand)));
      case "$count" -> Stage.count(text(name, operand));
      default ->
          throw new InvalidQueryException("unknown stage " + name + "; expected one of " + STAGES);
    };
  }

  private static Stage sort(Sort sort) {
    if (ApiBridge.order(sort).isById()) {
      throw new InvalidQueryException("$sort takes at least one path, such as {\"age\": -1}");
    }
    return Stage.sort(sort);
  }

  private static Stage group(Map<String, Value> fields) {
    Value key = fields.get(Document.ID);
    if (key == null) {
      throw new InvalidQueryException("$group needs an _id: \"$path\", or null for one group");
    }
    List<Accumulator> accumulators =
        fields.entrySet().stream()
            .filter(field -> !field.getKey().equals(Document.ID))
            .map(field -> accumulator(field.getKey(), field.getValue()))
            .toList();
    return ApiBridge.newStage(new GroupStage(Expression.parse(key), accumulators));
  }

  private static Accumulator accumulator(String field, Value source) {
    if (!(source instanceof Value.MapValue map) || map.entries().size() != 1) {
      throw invalidOperand(
          "'" + field + "' of a $group", "one operator, such as {\"$sum\": \"$cost\"}", source);
    }
    Map.Entry<String, Value> only = map.entries().entrySet().iterator().next();
    String name = only.getKey();
    if (name.equals("$count")) {
      if (!only.getValue().equals(Document.EMPTY.toValue())) {
        throw invalidOperand("$count in a $group", "{}", only.getValue());
      }
      return Accumulator.count(field);
    }
    AccumulatorState.Kind kind = KINDS.get(name);
    if (kind == null) {
      throw new InvalidQueryException(
          "at '" + field + "': unknown operator " + name + "; expected one of " + ACCUMULATORS);
    }
    if (only.getValue().kind() == Value.Kind.LIST) {
      throw invalidOperand(name, "one expression", only.getValue());
    }
    return ApiBridge.newAccumulator(field, kind, Expression.parse(only.getValue()));
  }

  private static Stage lookup(Map<String, Value> options) {
    return Stage.lookup(
        text("$lookup", options, "from"),
        text("$lookup", options, "localField"),
        text("$lookup", options, "foreignField"),
        text("$lookup", options, "as"));
  }

  private static Stage unwind(Value operand) {
    Map<String, Value> options =
        operand.kind() == Value.Kind.MAP
            ? options("$unwind", operand, "path preserveNullAndEmptyArrays includeArrayIndex")
            : Map.of("path", operand);
    String path = text("$unwind", options, "path");
    if (!path.startsWith("$")) {
      throw invalidOperand("$unwind", "a path that begins with $", Value.of(path));
    }
    Value preserveOption = options.getOrDefault("preserveNullAndEmptyArrays", Value.of(false));
    if (!(preserveOption instanceof Value.Bool preservesEmpty)) {
      throw invalidOperand("preserveNullAndEmptyArrays", "true or false", preserveOption);
    }
    Optional<FieldPath> index =
        Optional.ofNullable(options.get("includeArrayIndex"))
            .map(name -> FieldPath.parse(text("includeArrayIndex", name)));
    return ApiBridge.newStage(
        new UnwindStage(FieldPath.parse(path.substring(1)), preservesEmpty.value(), index));
  }

  private static Map<String, Value> options(String stage, Value operand, String known) {
    Map<String, Value> options = map(stage, operand).entries();
    for (String name : options.keySet()) {
      if (!List.of(known.split(" ")).contains(name)) {
        throw new InvalidQueryException(
            "unknown option '" + name + "' of " + stage + "; expected one of " + known);
      }
    }
    return options;
  }

  private static String text(String stage, Map<String, Value> options, String name) {
    return text("'" + name + "' of " + stage, options.getOrDefault(name, Value.NULL));
  }

  private static String text(String subject, Value operand) {
    if (operand instanceof Value.Text text) {
      return text.value();
    }
    throw invalidOperand(subject, "a string", operand);
  }

  private static long count(String stage, Value operand) {
    if (operand instanceof Value.Int count && count.isInt64()) {
      return count.int64();
    }
    throw invalidOperand(stage, "an integer", operand);
  }

  private static Value.MapValue map(String stage, Value operand) {
    if (operand instanceof Value.MapValue map) {
      return map;
    }
    throw invalidOperand(stage, "a map", operand);
  }

  private static InvalidQueryException invalidOperand(
      String subject, String expected, Value operand) {
    return new InvalidQueryException(
        subject + " takes " + expected + ", got " + JsonText.abbreviated(operand));
  }
}
