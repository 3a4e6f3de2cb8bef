package dev.pleach.test.model;

import dev.pleach.docdb.Document;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A mutable document of plain maps and lists, with the update operators as MongoDB defines them.
 * The class shares no update or merge code with Pleach. Numbers compare by value, and all dates are
 * equal.
 */
record PlainDocument(Map<String, Object> fields) {
  private static final String DATE = "~date";
  private static final String CHILDREN = "children";

  /** Orders the values that the scenarios use: null, numbers, strings, and all other values. */
  private static final Comparator<Object> ORDER =
      Comparator.comparing((Object value) -> value != null)
          .thenComparing(value -> !(value instanceof BigDecimal))
          .thenComparing(value -> value instanceof BigDecimal number ? number : BigDecimal.ZERO);

  /** Signals that an update does not apply to a document. */
  static final class RejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  static PlainDocument of(Document document) {
    return new PlainDocument(document.toMap()).copy();
  }

  PlainDocument copy() {
    return new PlainDocument(map(normalize(fields)));
  }

  /** Returns a deep, mutable copy in which equal values have one representation. */
  static Object normalize(Object value) {
    if (value instanceof Map<?, ?> entries) {
      Map<String, Object> copy = new TreeMap<>();
      entries.forEach((key, one) -> copy.put((String) key, normalize(one)));
      copy.remove(CHILDREN, List.of());
      return copy;
    } else if (value instanceof List<?> elements) {
      return new ArrayList<>(elements.stream().map(PlainDocument::normalize).toList());
    } else if (value instanceof Number number) {
      return new BigDecimal(number.toString()).stripTrailingZeros();
    } else if (value instanceof byte[] bytes) {
      return "bytes " + Arrays.hashCode(bytes);
    }
    return value instanceof Instant ? DATE : value;
  }

  /** Applies an operator to a path of one or two segments. */
  void apply(String operator, String path, Object operand) {
    String[] segments = path.split("\\.", 2);
    if (segments.length == 1) {
      apply(fields, path, operator, operand);
    } else if (segments[1].equals("$[]")) {
      for (int i = 0; i < list(fields.get(segments[0])).size(); i++) {
        apply(operator, segments[0] + "." + i, operand);
      }
    } else if (fields.get(segments[0]) instanceof List<?> parent && segments[1].matches("\\d+")) {
      applyToElement(list(parent), Integer.parseInt(segments[1]), operator, operand);
    } else {
      Map<String, Object> parent = map(fields.getOrDefault(segments[0], new TreeMap<>()));
      fields.put(segments[0], parent);
      apply(parent, segments[1], operator, operand);
    }
  }

  private static void applyToElement(
      List<Object> elements, int index, String operator, Object operand) {
    Map<String, Object> holder = new TreeMap<>();
    if (index < elements.size()) {
      holder.put("element", elements.get(index));
    }
    apply(holder, "element", operator, operand);
    while (elements.size() <= index) {
      elements.add(null);
    }
    elements.set(index, holder.get("element"));
  }

  private static void apply(
      Map<String, Object> parent, String key, String operator, Object operand) {
    switch (operator) {
      case "$set" -> parent.put(key, operand);
      case "$unset" -> parent.remove(key);
      case "$currentDate" -> parent.put(key, DATE);
      case "$inc" ->
          parent.put(key, number(parent.getOrDefault(key, BigDecimal.ZERO)).add(number(operand)));
      case "$mul" ->
          parent.put(
              key, number(parent.getOrDefault(key, BigDecimal.ZERO)).multiply(number(operand)));
      case "$min" -> parent.merge(key, operand, BinaryOperator.minBy(ORDER));
      case "$max" -> parent.merge(key, operand, BinaryOperator.maxBy(ORDER));
      case "$rename" ->
          Optional.ofNullable(parent.remove(key))
              .ifPresent(value -> parent.put((String) operand, value));
      case "$setOnInsert" -> {} // An upsert passes these fields as its initial document.
      default -> {
        List<Object> elements = list(parent.getOrDefault(key, new ArrayList<>()));
        applyToList(elements, operator, operand);
        if (!elements.isEmpty()) {
          parent.put(key, elements);
        }
      }
    }
  }

  private static void applyToList(List<Object> elements, String operator, Object operand) {
    switch (operator) {
      case "$push" ->
          push(elements, operand instanceof Map ? map(operand) : Map.of("$each", List.of(operand)));
      case "$addToSet" ->
          elements.addAll(elements.contains(operand) ? List.of() : List.of(operand));
      case "$pull" -> elements.removeIf(operand::equals);
      case "$pullAll" -> elements.removeAll(list(operand));
      case "$pop" -> elements.subList(Math.max(0, elements.size() - 1), elements.size()).clear();
      case "$move" -> {
        int from = number(map(operand).get("$from")).intValue();
        int to = number(map(operand).get("$to")).intValue();
        require(Math.max(from, to) < elements.size());
        elements.add(to, elements.remove(from));
      }
      default -> throw new AssertionError("unknown operator " + operator);
    }
  }

  private static void push(List<Object> elements, Map<String, Object> options) {
    int position =
        options.containsKey("$position")
            ? number(options.get("$position")).intValue()
            : elements.size();
    elements.addAll(position, list(options.get("$each")));
    if (options.containsKey("$sort")) {
      elements.sort(ORDER);
    }
    if (options.containsKey("$slice")) {
      elements
          .subList(
              Math.min(number(options.get("$slice")).intValue(), elements.size()), elements.size())
          .clear();
    }
  }

  void editText(String field, int index, int deleted, String inserted) {
    require(fields.getOrDefault(field, "") instanceof String);
    String text = (String) fields.getOrDefault(field, "");
    require(index <= text.length());
    fields.put(field, new StringBuilder(text).replace(index, index + deleted, inserted).toString());
  }

  /** Appends a node to the children of a parent in the field {@code tree}, or to the top level. */
  void addNode(Object node, Optional<String> parent) {
    Map<String, Object> holder = parent.map(this::findNode).orElse(fields);
    list(holder.computeIfAbsent(parent.isPresent() ? CHILDREN : "tree", any -> new ArrayList<>()))
        .add(node);
  }

  /** Removes a node with its descendants from the field {@code tree}, and returns the node. */
  Object removeNode(String id) {
    Map<String, Object> node = findNode(id);
    siblingLists(fields.get("tree")).toList().forEach(siblings -> siblings.remove(node));
    return node;
  }

  List<String> nodeIds() {
    return nodes().map(node -> (String) node.get("_id")).toList();
  }

  /** Returns the ids of a node and its descendants, or an empty list if the node is missing. */
  List<String> subtreeIds(String id) {
    return siblingLists(nodes().filter(node -> id.equals(node.get("_id"))).toList())
        .flatMap(List::stream)
        .map(node -> (String) map(node).get("_id"))
        .toList();
  }

  private Map<String, Object> findNode(String id) {
    return nodes()
        .filter(node -> id.equals(node.get("_id")))
        .findFirst()
        .orElseThrow(RejectedException::new);
  }

  private Stream<Map<String, Object>> nodes() {
    return siblingLists(fields.get("tree")).flatMap(List::stream).map(PlainDocument::map);
  }

  private static Stream<List<Object>> siblingLists(Object nodes) {
    return nodes == null
        ? Stream.empty()
        : Stream.concat(
            Stream.of(list(nodes)),
            list(nodes).stream().flatMap(node -> siblingLists(map(node).get(CHILDREN))));
  }

  private static BigDecimal number(Object value) {
    require(value instanceof BigDecimal);
    return (BigDecimal) value;
  }

  @SuppressWarnings("unchecked") // normalize creates all lists.
  private static List<Object> list(Object value) {
    require(value instanceof List);
    return (List<Object>) value;
  }

  @SuppressWarnings("unchecked") // normalize creates all maps.
  private static Map<String, Object> map(Object value) {
    require(value instanceof Map);
    return (Map<String, Object>) value;
  }

  static void require(boolean applies) {
    if (!applies) {
      throw new RejectedException();
    }
  }
}
