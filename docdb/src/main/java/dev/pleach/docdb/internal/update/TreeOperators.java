package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Implements the update operators for trees. Nodes are changed and deleted by path in the same way
 * as fields, so only adding and moving need operators of their own.
 */
public final class TreeOperators {
  private static final String NODE = "$node";
  private static final String CHILDREN = "children";

  private TreeOperators() {}

  private record NewNode(String id, Value.MapValue fields, TreePlace parseDestination) {}

  /** Returns the document form of the operand of {@code $addNode} or {@code $moveNode}. */
  public static Value operand(Value node, TreePlace place) {
    Map<String, Value> operand = new HashMap<>(Map.of(NODE, node));
    place.node().ifPresent(other -> operand.put(name(place.side()), Value.of(other)));
    return Value.of(operand);
  }

  private static String name(TreePlace.Side side) {
    return "$" + side.name().toLowerCase(Locale.ROOT);
  }

  static UpdateAction addNode(Value operand) {
    Map<String, Value> parts = parts("$addNode", operand);
    List<NewNode> added = new ArrayList<>();
    collectNodes(parts.getOrDefault(NODE, Value.NULL), parseDestination("$addNode", parts), added);
    return place ->
        added.forEach(one -> place.addNode(one.id(), one.fields(), one.parseDestination()));
  }

  private static void collectNodes(Value node, TreePlace place, List<NewNode> added) {
    if (!(node instanceof Value.MapValue map)) {
      throw new InvalidQueryException(
          "a node must be a map of fields, got " + JsonText.abbreviated(node));
    }
    Map<String, Value> fields = new HashMap<>(map.entries());
    String id = requireId(Optional.ofNullable(fields.remove(Document.ID)));
    Value children = fields.remove(CHILDREN);
    Value.MapValue stored = (Value.MapValue) Value.of(fields);
    DocumentLimits.requireValue(stored);
    added.add(new NewNode(id, stored, place));
    if (children != null) {
      FilterParser.list(CHILDREN, children)
          .forEach(child -> collectNodes(child, TreePlace.into(id), added));
    }
  }

  /** Validates a node id. An id is used in paths, so an id must be a valid field name. */
  static String requireId(Optional<Value> id) {
    if (id.isPresent()
        && id.get() instanceof Value.Text text
        && !text.value().isEmpty()
        && !text.value().startsWith("$")
        && text.value().indexOf('.') < 0) {
      return text.value();
    }
    throw new InvalidQueryException(
        "a node needs an _id, which is a unique string without dots, got "
            + id.map(JsonText::abbreviated).orElse("none"));
  }

  static UpdateAction moveNode(Value operand) {
    Map<String, Value> parts = parts("$moveNode", operand);
    String id = requireId(Optional.of(parts.getOrDefault(NODE, Value.NULL)));
    TreePlace to = parseDestination("$moveNode", parts);
    return place -> place.moveNode(id, to);
  }

  private static Map<String, Value> parts(String operator, Value operand) {
    if (operand instanceof Value.MapValue map && map.entries().containsKey(NODE)) {
      return map.entries();
    }
    throw invalidOperand(operator, operand);
  }

  /**
   * Parses the destination of a node. If the operand names no other node, the destination is the
   * end of the top level.
   */
  private static TreePlace parseDestination(String operator, Map<String, Value> parts) {
    if (parts.size() == 1) {
      return TreePlace.top();
    }
    for (TreePlace.Side side : TreePlace.Side.values()) {
      if (parts.size() == 2 && parts.get(name(side)) instanceof Value.Text other) {
        return switch (side) {
          case INTO -> TreePlace.into(other.value());
          case BEFORE -> TreePlace.before(other.value());
          case AFTER -> TreePlace.after(other.value());
        };
      }
    }
    throw invalidOperand(operator, Value.of(parts));
  }

  private static InvalidQueryException invalidOperand(String operator, Value operand) {
    return new InvalidQueryException(
        operator
            + " takes {\"$node\": ...} and one of $into, $before, $after with the _id of another"
            + " node, got "
            + JsonText.abbreviated(operand));
  }
}
