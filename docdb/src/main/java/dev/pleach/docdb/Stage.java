package dev.pleach.docdb;

import dev.pleach.docdb.internal.aggregate.Expression;
import dev.pleach.docdb.internal.aggregate.Grouping;
import dev.pleach.docdb.internal.aggregate.Lookup;
import dev.pleach.docdb.internal.aggregate.Reshaping;
import dev.pleach.docdb.internal.aggregate.StageParser;
import dev.pleach.docdb.internal.aggregate.Step;
import dev.pleach.docdb.internal.aggregate.Unwinding;
import dev.pleach.docdb.internal.mapping.JsonReader;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One stage of an {@link Aggregation}: it takes the documents of the stage before it, and gives
 * documents. Stages mean what MongoDB's do; docs/QUERIES.md has their document forms.
 *
 * <p>The methods here take paths without a $ before them, and throw {@link InvalidQueryException}
 * for what is no path, name or count. An immutable value, safe to share between threads.
 */
public final class Stage implements StageLike {
  /** Stages in one aggregation. */
  public static final int STAGES_MAX = 100;

  private final Step step;

  Stage(Step step) {
    this.step = step;
  }

  /**
   * Reads the document form: {@code {"$limit": 10}}. The fields of a document have no order, so
   * {@code $sort} by several paths takes a list here: {@code [{"a": -1}, {"b": 1}]}.
   *
   * @throws InvalidQueryException naming an unknown stage or operator, or a wrong operand
   */
  public static Stage parse(Document stage) {
    return StageParser.parse(stage);
  }

  /**
   * Reads a JSON array of stages; the paths of a {@code $sort} count in the order written.
   *
   * @throws InvalidJsonException if it is no array of objects
   * @throws InvalidQueryException as {@link #parse}
   */
  public static List<Stage> parseAll(String json) {
    return JsonReader.read(json, StageParser::read);
  }

  /** Keeps the documents that match. At the beginning it uses indexes as a query does. */
  public static Stage match(FilterLike filter) {
    return new Stage(new Step.Match(Filter.of(filter)));
  }

  /**
   * Gives one document for each value at a path, with that value as {@code _id}, in the order of
   * these. What is missing counts as null, and a list as one value.
   */
  public static Stage group(String path, Accumulator... fields) {
    return new Stage(new Grouping(Expression.path(path), List.of(fields)));
  }

  /**
   * As {@link #group(String, Accumulator...)}, by several paths. The {@code _id} is a map with a
   * field for each that is not missing, named as the path with _ for each dot.
   */
  public static Stage group(List<String> paths, Accumulator... fields) {
    Map<String, Expression> key = new LinkedHashMap<>();
    for (String path : paths) {
      if (key.put(path.replace('.', '_'), Expression.path(path)) != null) {
        throw new InvalidQueryException("two paths of a group give one name: " + paths);
      }
    }
    return new Stage(new Grouping(Expression.map(key), List.of(fields)));
  }

  /** Gives one document for all, whose {@code _id} is null; none if there are none. */
  public static Stage groupAll(Accumulator... fields) {
    return new Stage(new Grouping(document -> Optional.empty(), List.of(fields)));
  }

  /**
   * Sets a path to the list of the documents of a collection of this database that are equal at
   * {@code foreignPath} to the value at {@code localPath}, or to an element of it, in the order of
   * their {@code _id}. What is missing counts as null, on both sides.
   *
   * <p>They are found by {@code _id}, or by an index that begins with {@code foreignPath}; else the
   * other collection is read once, and held in memory.
   */
  public static Stage lookup(String collection, String localPath, String foreignPath, String as) {
    return new Stage(
        new Lookup(
            collection,
            FieldPath.parse(localPath),
            FieldPath.parse(foreignPath),
            FieldPath.parse(as)));
  }

  /**
   * Gives a document for each element of the list at a path, with the element in its place; none
   * for null, nothing or an empty list. Any other value counts as a list of itself.
   */
  public static Stage unwind(String path) {
    return new Stage(new Unwinding(FieldPath.parse(path), false, Optional.empty()));
  }

  /** As {@link #unwind}, but documents with null, nothing or an empty list there are kept. */
  public static Stage unwindKeepingEmpty(String path) {
    return new Stage(new Unwinding(FieldPath.parse(path), true, Optional.empty()));
  }

  /** Sorts. Before a {@link #limit} it holds little more than the documents that remain. */
  public static Stage sort(Sort order) {
    return new Stage(new Step.Sorting(order, Long.MAX_VALUE));
  }

  /** Leaves out the first so many documents. */
  public static Stage skip(long count) {
    return new Stage(new Step.Skip(require("$skip", count, 0)));
  }

  /** Keeps the first so many documents, at least 1. */
  public static Stage limit(long count) {
    return new Stage(new Step.Limit(require("$limit", count, 1)));
  }

  private static long require(String stage, long count, int least) {
    if (count < least) {
      throw new InvalidQueryException(stage + " takes a number from " + least + ", got " + count);
    }
    return count;
  }

  /**
   * Keeps paths with 1 or drops those with 0, as {@link Find#projection} does, and sets those with
   * an expression: {@code {"flat": "$_id", "total": 1, "_id": 0}}.
   */
  public static Stage project(Document paths) {
    return new Stage(Reshaping.parse(paths.toValue()));
  }

  /** Gives one document with the number of documents in a field; none if there are none. */
  public static Stage count(String field) {
    return new Stage(new Step.Count(Expression.requireName(field)));
  }

  static Step step(StageLike stage) {
    return (stage instanceof Stage made ? made : parse((Document) stage)).step;
  }
}
