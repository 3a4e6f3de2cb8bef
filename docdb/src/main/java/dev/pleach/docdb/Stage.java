package dev.pleach.docdb;

import dev.pleach.docdb.internal.aggregate.Expression;
import dev.pleach.docdb.internal.aggregate.GroupStage;
import dev.pleach.docdb.internal.aggregate.LookupStage;
import dev.pleach.docdb.internal.aggregate.ProjectStage;
import dev.pleach.docdb.internal.aggregate.StageExecutor;
import dev.pleach.docdb.internal.aggregate.StageParser;
import dev.pleach.docdb.internal.aggregate.UnwindStage;
import dev.pleach.docdb.internal.mapping.JsonReader;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One stage of an {@link Aggregation} pipeline, which transforms the documents that the previous
 * stage outputs. Stages have the same meaning as in MongoDB. See docs/QUERIES.md for their document
 * syntax.
 *
 * <p>The factory methods take paths without a leading $, and throw {@link InvalidQueryException}
 * for an invalid path, name or count.
 *
 * <p>Immutable and thread-safe.
 */
public final class Stage implements StageLike {
  /** The maximum number of stages in one aggregation. */
  public static final int STAGES_MAX = 100;

  private final StageExecutor step;

  Stage(StageExecutor step) {
    this.step = step;
  }

  /**
   * Parses a stage from a document in MongoDB syntax, such as {@code {"$limit": 10}}. A document
   * does not preserve the order of its fields, so a {@code $sort} by several paths takes a list:
   * {@code [{"a": -1}, {"b": 1}]}.
   *
   * @throws InvalidQueryException if a stage or an operator is unknown, or an operand is invalid;
   *     the message names the cause
   */
  public static Stage parse(Document stage) {
    return StageParser.parse(stage);
  }

  /**
   * Parses a JSON array of stages. The paths of a {@code $sort} apply in the order in which they
   * are written.
   *
   * @throws InvalidJsonException if the string is not an array of objects
   * @throws InvalidQueryException if a stage is invalid; see {@link #parse}
   */
  public static List<Stage> parseAll(String json) {
    return JsonReader.read(json, StageParser::read);
  }

  /**
   * Returns a stage that passes on only the documents that match a filter. At the start of a
   * pipeline, the stage uses indexes as a query does.
   */
  public static Stage match(FilterLike filter) {
    return new Stage(new StageExecutor.Match(Filter.of(filter)));
  }

  /**
   * Returns a stage that groups documents by the value at a path. The stage outputs one document
   * per distinct value, with that value as its {@code _id}, in {@code _id} order. A missing value
   * is treated as null, and a list is treated as a single value.
   *
   * @param fields the accumulators that compute the other fields of each output document
   */
  public static Stage group(String path, Accumulator... fields) {
    return new Stage(new GroupStage(Expression.path(path), List.of(fields)));
  }

  /**
   * Returns a stage that groups documents by the values at several paths. The {@code _id} of each
   * group is a map with one field for each path that has a value. The field is named after the
   * path, with each dot replaced by an underscore. See {@link #group(String, Accumulator...)}.
   */
  public static Stage group(List<String> paths, Accumulator... fields) {
    Map<String, Expression> key = new LinkedHashMap<>();
    for (String path : paths) {
      if (key.put(path.replace('.', '_'), Expression.path(path)) != null) {
        throw new InvalidQueryException(
            "two paths of a group map to the same field name: " + paths);
      }
    }
    return new Stage(new GroupStage(Expression.map(key), List.of(fields)));
  }

  /**
   * Returns a stage that combines all documents into one output document whose {@code _id} is null.
   * The stage outputs nothing if there are no input documents.
   */
  public static Stage groupAll(Accumulator... fields) {
    return new Stage(new GroupStage(document -> Optional.empty(), List.of(fields)));
  }

  /**
   * Returns a stage that joins each document with the documents of another collection of the same
   * database. A document of the other collection matches if its value at {@code foreignPath} equals
   * the value at {@code localPath}, or an element of that value. A missing value is treated as null
   * on both sides.
   *
   * <p>The matching documents are found by {@code _id}, or through an index whose first path is
   * {@code foreignPath}. Otherwise, the other collection is read once and kept in memory.
   *
   * @param as the path that is set to the list of matching documents, in {@code _id} order
   */
  public static Stage lookup(String collection, String localPath, String foreignPath, String as) {
    return new Stage(
        new LookupStage(
            collection,
            FieldPath.parse(localPath),
            FieldPath.parse(foreignPath),
            FieldPath.parse(as)));
  }

  /**
   * Returns a stage that outputs one document for each element of the list at a path, with the list
   * replaced by the element. A document is dropped if the value is null, missing or an empty list.
   * Any other value is treated as a list with one element.
   */
  public static Stage unwind(String path) {
    return new Stage(new UnwindStage(FieldPath.parse(path), false, Optional.empty()));
  }

  /**
   * Returns a stage like {@link #unwind} that also passes on the documents whose value at the path
   * is null, missing or an empty list.
   */
  public static Stage unwindKeepingEmpty(String path) {
    return new Stage(new UnwindStage(FieldPath.parse(path), true, Optional.empty()));
  }

  /**
   * Returns a stage that sorts the documents. If a {@link #limit} follows, the stage buffers only
   * slightly more documents than pass the limit.
   */
  public static Stage sort(Sort order) {
    return new Stage(new StageExecutor.Sorting(order, Long.MAX_VALUE));
  }

  /** Returns a stage that skips the given number of documents. */
  public static Stage skip(long count) {
    return new Stage(new StageExecutor.Skip(requireAtLeast("$skip", count, 0)));
  }

  /**
   * Returns a stage that passes on at most the given number of documents. The number must be at
   * least 1.
   */
  public static Stage limit(long count) {
    return new Stage(new StageExecutor.Limit(requireAtLeast("$limit", count, 1)));
  }

  private static long requireAtLeast(String stage, long count, int minimum) {
    if (count < minimum) {
      throw new InvalidQueryException(stage + " must be at least " + minimum + ", got " + count);
    }
    return count;
  }

  /**
   * Returns a stage that selects and computes fields. As in {@link Find#projection(Document)}, a
   * path with 1 is included and a path with 0 is excluded. A path with an expression is set to the
   * value of the expression: {@code {"flat": "$_id", "total": 1, "_id": 0}}.
   */
  public static Stage project(Document paths) {
    return new Stage(ProjectStage.parse(paths.toValue()));
  }

  /**
   * Returns a stage that outputs one document with the number of input documents in the given
   * field. The stage outputs nothing if there are no input documents.
   */
  public static Stage count(String field) {
    return new Stage(new StageExecutor.Count(Expression.requireName(field)));
  }

  static StageExecutor step(StageLike stage) {
    return (stage instanceof Stage parsed ? parsed : parse((Document) stage)).step;
  }
}
