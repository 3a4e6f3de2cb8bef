package dev.pleach.docdb;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Values;
import dev.pleach.docdb.internal.update.Positions;
import dev.pleach.docdb.internal.update.TreeOperators;
import dev.pleach.docdb.internal.update.UpdateAction;
import dev.pleach.docdb.internal.update.UpdateParser;
import dev.pleach.docdb.internal.update.UpdateStep;
import dev.pleach.docdb.internal.update.UpdateTarget;
import dev.pleach.docdb.internal.value.FieldPath;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A change of one document, made of operators on paths. {@link #parse} reads the document form:
 * {@code {"$set": {"title": "milk"}, "$inc": {"count": 1}}}.
 *
 * <p>docs/spec/documents.md says, operator by operator, how concurrent updates of one field are
 * merged. In short: of two concurrent {@code $set}s the one written later is shown and the other
 * stays readable, {@code $inc}s add up, {@code $push}es are all kept, {@code $addToSet}s of equal
 * values are one, of several {@code $max} the greatest shows and of {@code $min} the least, an
 * element that several {@code $move} stands at one of its places, and {@code $editText}s join
 * letter by letter. {@code $set}, {@code $unset}, {@code $inc}, {@code $push}, {@code $move} and
 * {@code $editText} are stored as such; the others look at the document they find here and store
 * the outcome.
 *
 * <p>In a path, {@code $} stands for the element of a list that the filter has found, {@code $[]}
 * for every element, {@code $[name]} for those that an {@linkplain UpdateOptions#withArrayFilters
 * array filter} matches, as they are here when the update is made: {@code {"$set": {"steps.$.done":
 * true}}}.
 *
 * <p>An immutable value. No two operators of one update may touch the same path, or one within the
 * other, so their order has no meaning.
 */
public final class Update implements UpdateLike {
  /** Paths in one update. */
  public static final int PATHS_MAX = 1_024;

  private record Aimed(FieldPath path, UpdateAction action) {}

  private final List<UpdateStep> steps;

  Update(List<UpdateStep> steps) {
    this.steps = List.copyOf(steps);
    if (steps.size() > PATHS_MAX) {
      throw new InvalidQueryException(
          "an update of "
              + steps.size()
              + " paths, at most "
              + PATHS_MAX
              + "; replace the document");
    }
    requireApart(steps.stream().map(UpdateStep::path).toList());
  }

  private static void requireApart(List<FieldPath> paths) {
    FieldPath.requireApart(paths, Update::touching);
  }

  private static InvalidQueryException touching(FieldPath path, FieldPath other) {
    return new InvalidQueryException(
        "an update touches '" + path + "' and '" + other + "'; make two updates of it");
  }

  /**
   * Reads the document form.
   *
   * @throws InvalidQueryException naming an unknown operator, an operand of the wrong type, a bad
   *     path, or {@code _id}, which never changes
   * @throws InvalidDocumentException if a value cannot be stored
   */
  public static Update parse(Document update) {
    return UpdateParser.parse(update);
  }

  /** Returns the update that writes a value. */
  public static Update set(String path, Object value) {
    return operator("$set", path, value);
  }

  /** Returns the update that removes a field; at a place in a list it writes null. */
  public static Update unset(String path) {
    return operator("$unset", path, "");
  }

  /** Returns the update that adds to a number; where nothing is, to 0. */
  public static Update inc(String path, Number delta) {
    return operator("$inc", path, delta);
  }

  /** Returns the update that multiplies a number; where nothing is, it becomes 0. */
  public static Update mul(String path, Number factor) {
    return operator("$mul", path, factor);
  }

  /** Returns the update that writes a value unless a greater one is there. */
  public static Update max(String path, Object value) {
    return operator("$max", path, value);
  }

  /** Returns the update that writes a value unless a lesser one is there. */
  public static Update min(String path, Object value) {
    return operator("$min", path, value);
  }

  /** Returns the update that gives a field another path. */
  public static Update rename(String path, String newPath) {
    return operator("$rename", path, newPath);
  }

  /** Returns the update that appends a value to a list unless it is there. */
  public static Update addToSet(String path, Object value) {
    return operator("$addToSet", path, value);
  }

  /**
   * Returns the update that takes all elements out of a list that are equal to a value.
   *
   * @param value a {@link Document} takes out the elements that have these fields; {@link #parse}
   *     takes conditions too
   */
  public static Update pull(String path, Object value) {
    return operator("$pull", path, value);
  }

  /** Returns the update that appends one value to a list; where nothing is, to an empty one. */
  public static Update push(String path, Object value) {
    return operator("$push", path, Map.of("$each", List.of(Values.at(path, value))));
  }

  /**
   * Returns the update that changes a text at one place. What others type into the same text at the
   * same time stays, letter by letter; {@link #set} would put one whole text in the place of the
   * other. It works on every text, also on one that was set; where nothing is, on an empty one.
   *
   * <p>The place counts in the text as it is when the update is made. To be sure that it is the one
   * you have seen, name it in the filter, or use {@link #text(String, String, String)}.
   *
   * @param at where, in UTF-16 units as in {@link String}; beyond the end it is the end, below 0 it
   *     counts from the end
   * @param delete how many units to delete from there on; what is not there is not missed
   * @param insert what to insert there; may be empty
   */
  public static Update editText(String path, int at, int delete, String insert) {
    return operator(
        "$editText",
        path,
        Map.of("$at", at, "$delete", delete, "$insert", Values.at(path, insert)));
  }

  /**
   * Returns the update that edits a text with its marks, such as bold or links. The edits go
   * through the text from its beginning, in the form of Quill's Delta, which editors give and take:
   *
   * <ul>
   *   <li>{@code {"retain": 4}} passes over so many UTF-16 units; with {@code "attributes":
   *       {"bold": true, "link": null}} it marks them, null takes a mark off;
   *   <li>{@code {"insert": "word", "attributes": {"bold": true}}} inserts with exactly these
   *       marks;
   *   <li>{@code {"delete": 3}} deletes so many units.
   * </ul>
   *
   * <p>What is typed later at the end of a marked range is marked as well, unless the mark is a
   * {@code link}, has a colon in its name, as {@code comment:17}, or is about a line, as {@code
   * header}. Two people may mark one word at the same time: marks of different names lie over each
   * other, and of one name the last one shows. {@link Collection#spans} reads marks.
   */
  public static Update editText(String path, List<Document> edits) {
    return operator("$editText", path, edits);
  }

  /**
   * Returns the update that makes a text this one, by changing only the words that differ from what
   * is there when the update is made. What others type into it from then on is merged.
   */
  public static Update text(String path, String newText) {
    return operator("$editText", path, newText);
  }

  /**
   * Returns the update that brings into a text what a person has changed in it, who began with
   * {@code seen}: words that came in since then stay.
   *
   * @param seen the text as the person was shown it
   * @param newText what the person has made of it
   */
  public static Update text(String path, String seen, String newText) {
    return operator(
        "$editText",
        path,
        Map.of("$seen", Values.at(path, seen), "$text", Values.at(path, newText)));
  }

  /**
   * Returns the update that moves one element of a list. Unlike {@link #push} and a removal it
   * keeps the element: moved by two at once it is still there once, with what others write to it.
   * To be sure that it is the element meant, name it in the filter: {@code Filter.eq("items.3",
   * "milk")}.
   *
   * @param from its index; below 0 it counts from the end
   * @param to its index afterwards, likewise; beyond the end it is the end
   */
  public static Update move(String path, int from, int to) {
    return operator("$move", path, Map.of("$from", from, "$to", to));
  }

  /**
   * Returns the update that adds a node to a tree; where nothing is, to an empty one. Its fields
   * are then at the path of the tree, the node's id and their names, as in {@code cards.k7.title}.
   *
   * @param node its fields, with {@code _id}, text of your own that no other node of the tree has;
   *     the nodes in its list {@code children} are added with it
   */
  public static Update addNode(String path, Document node, TreePlace place) {
    return operator("$addNode", path, TreeOperators.operand(node.toValue(), place));
  }

  /**
   * Returns the update that moves a node of a tree, with all that is in it. Moved by two at once it
   * stands at one of the places, with what others write to it.
   */
  public static Update moveNode(String path, String id, TreePlace place) {
    return operator("$moveNode", path, TreeOperators.operand(Values.at(path, id), place));
  }

  /**
   * Returns the update that writes the time of the call; of several concurrent ones the latest
   * shows.
   */
  public static Update currentDate(String path) {
    return operator("$currentDate", path, true);
  }

  /**
   * Returns the update that ends a conflict: where concurrent writes have left several values, it
   * writes what a function makes of them, over all of them. Elsewhere it changes nothing, so it may
   * be applied to every document, and by several devices.
   *
   * @param choice is given the values that differ, as {@link Collection#conflicts} returns them,
   *     and returns one of them, or what merges them. Two devices may decide concurrently, and
   *     their results are merged in the same way: so the order and number of equal values should
   *     not matter, as for a greatest value or a union, but not for a sum. Called on the engine's
   *     thread; must return soon
   */
  public static Update resolve(String path, Function<List<Value>, ?> choice) {
    FieldPath at = UpdateParser.storedPath(path);
    return new Update(
        List.of(new UpdateStep(at, place -> place.decide(choice.andThen(Values::of)), false)));
  }

  static Update of(UpdateLike update) {
    return update instanceof Update made ? made : parse((Document) update);
  }

  private static Update operator(String operator, String path, Object operand) {
    return parse(Document.of(operator, Map.of(path, Values.at(path, operand))));
  }

  /** Returns the update that does what all of these do. */
  public static Update combine(Update... updates) {
    List<UpdateStep> all = new ArrayList<>();
    Arrays.stream(updates).forEach(update -> all.addAll(update.steps));
    return new Update(all);
  }

  /** Makes the ops on a document that is there, for an update without positions and dates. */
  void apply(DocumentEditor editor, DocumentSnapshot now, Document seen) {
    apply(new UpdateTarget(editor, now, seen.toValue()), false, Positions.NONE, Instant.EPOCH);
  }

  /**
   * Makes the ops on a document.
   *
   * @param isInsert whether the document is being inserted; its own fields are written already
   */
  void apply(UpdateTarget document, boolean isInsert, Positions positions, Instant time) {
    List<Aimed> aimed = new ArrayList<>();
    for (UpdateStep step : steps) {
      if (isInsert || !step.isForInsertOnly()) {
        document
            .resolve(step.path(), positions)
            .forEach(path -> aimed.add(new Aimed(path, step.action().at(time))));
      }
    }
    if (hasPositions()) {
      requireApart(aimed.stream().map(Aimed::path).toList());
    }
    aimed.forEach(one -> one.action().on(document.at(one.path())));
  }

  private boolean hasPositions() {
    return steps.stream().anyMatch(step -> step.path().hasPositions());
  }

  /** Returns the names in its paths that array filters explain. */
  Set<String> positionNames() {
    return steps.stream()
        .flatMap(step -> step.path().parts().stream())
        .flatMap(part -> Positions.name(part).stream())
        .collect(Collectors.toSet());
  }
}
