package dev.pleach.docdb;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Values;
import dev.pleach.docdb.internal.update.TreeOperators;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Performs random writes of all kinds on two documents. The values come from small sets, so equal
 * values are frequent.
 */
final class Scribbles {
  private static final List<String> PATHS =
      List.of("n", "s", "t", "l", "o", "o.n", "o.s", "o.l", "l.0", "l.1", "l.0.n", "tree.a.s");

  private final Random random;

  Scribbles(long seed) {
    random = new Random(seed);
  }

  /**
   * Performs one random write, which may be rejected or change nothing, and returns a description
   * of the write.
   */
  String write(Collection collection) {
    String id = random.nextInt(8) == 0 ? "b" : "a";
    Filter filter = Filter.eq("_id", id);
    try {
      if (collection.findById(id).isEmpty()) {
        Document made = Document.of("_id", id, "l", List.of(value(1), value(1)), "s", word());
        collection.insertOne(made);
        return "insert " + made;
      }
      if (random.nextInt(30) == 0) {
        collection.deleteOne(filter);
        return "delete " + id;
      }
      Document update = update(collection.findById(id).orElseThrow());
      collection.updateOne(filter, update);
      return id + " " + update;
    } catch (InvalidQueryException | InvalidDocumentException e) {
      return "refused";
    }
  }

  private Document update(Document now) {
    String path = pick(PATHS);
    String list = pick(List.of("l", "l", "o.l"));
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> of("$set", path, value(2));
      case 3 -> of("$unset", pick(List.of(path, "tree." + node())), "");
      case 4, 5 -> of("$inc", pick(List.of("n", "o.n", "l.0", "l.0.n")), pick(List.of(1, -2, 0.1)));
      case 6 -> of("$push", list, value(1));
      case 7 ->
          random.nextBoolean() ? of("$pop", list, pick(List.of(1, -1))) : of("$pull", list, 1);
      case 8 ->
          of("$move", list, Document.of("$from", random.nextInt(3), "$to", random.nextInt(3)));
      case 9 -> of(pick(List.of("$addToSet", "$pull")), "set", random.nextInt(3));
      case 10, 11 ->
          random.nextBoolean()
              ? of("$addNode", "tree", operand(Document.of("_id", node(), "s", word()).toValue()))
              : of("$moveNode", "tree", operand(Value.of(node())));
      case 12 -> of(pick(List.of("$mul", "$max", "$min")), "n", random.nextInt(4));
      default -> typing(now);
    };
  }

  private Object operand(Value node) {
    return TreeOperators.operand(
        node, pick(List.of(TreePlace.top(), TreePlace.into(node()), TreePlace.before(node()))));
  }

  private Document typing(Document now) {
    String path = pick(List.of("s", "t", "t", "o.s", "l.0", "tree.a.s"));
    int length = path.length() == 1 ? now.text(path).orElse("").length() : 1;
    int at = random.nextInt(length + 1);
    int count = Math.min(1 + random.nextInt(3), length - at);
    Document marks = Document.of(pick(List.of("bold", "link")), pick(List.of(true, Value.NULL)));
    Document edit =
        switch (count == 0 ? 0 : random.nextInt(5)) {
          case 0, 1 -> Document.of("insert", word());
          case 2 -> Document.of("insert", word(), "attributes", Document.of("bold", true));
          case 3 -> Document.of("delete", count);
          default -> Document.of("retain", count, "attributes", marks);
        };
    return of(
        "$editText", path, at == 0 ? List.of(edit) : List.of(Document.of("retain", at), edit));
  }

  private static Document of(String operator, String path, Object operand) {
    return Document.of(operator, Value.of(Map.of(path, Values.at(path, operand))));
  }

  private Object value(int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 6)) {
      case 0, 1 -> random.nextInt(3);
      case 2 -> word();
      case 3 -> pick(List.of(true, Value.NULL, List.of(), Document.EMPTY));
      case 4 -> List.of(value(depth - 1), value(depth - 1));
      default -> Document.of(pick(List.of("n", "s", "l")), value(depth - 1));
    };
  }

  private String word() {
    return pick(List.of("a", "b", "ab ", "a a", "ba"));
  }

  private String node() {
    return pick(List.of("a", "b", "c", "d"));
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
