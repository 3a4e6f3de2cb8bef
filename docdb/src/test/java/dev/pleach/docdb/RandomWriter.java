package dev.pleach.docdb;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.update.TreeOperators;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Performs random writes of all kinds on two documents. The values come from small sets, so equal
 * values are frequent.
 */
public final class RandomWriter {
  private static final List<String> PATHS =
      List.of("n", "s", "t", "l", "o", "o.n", "o.s", "o.l", "l.0", "l.1", "l.0.n", "tree.a.s");

  private final Random random;

  public RandomWriter(long seed) {
    random = new Random(seed);
  }

  /**
   * Performs one random write, which may be rejected or change nothing, and returns a description
   * of the write.
   */
  public String write(Collection collection) {
    String id = random.nextInt(8) == 0 ? "b" : "a";
    Filter filter = Filter.eq("_id", id);
    try {
      if (collection.findById(id).isEmpty()) {
        Document inserted =
            Document.of("_id", id, "l", List.of(randomValue(1), randomValue(1)), "s", randomWord());
        collection.insertOne(inserted);
        return "insert " + inserted;
      }
      if (random.nextInt(30) == 0) {
        collection.deleteOne(filter);
        return "delete " + id;
      }
      Document update = randomUpdate(collection.findById(id).orElseThrow());
      collection.updateOne(filter, update);
      return id + " " + update;
    } catch (InvalidQueryException | InvalidDocumentException e) {
      return "refused";
    }
  }

  private Document randomUpdate(Document current) {
    String path = pick(PATHS);
    String list = pick(List.of("l", "l", "o.l"));
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> updateOf("$set", path, randomValue(2));
      case 3 -> updateOf("$unset", pick(List.of(path, "tree." + randomNodeId())), "");
      case 4, 5 ->
          updateOf("$inc", pick(List.of("n", "o.n", "l.0", "l.0.n")), pick(List.of(1, -2, 0.1)));
      case 6 -> updateOf("$push", list, randomValue(1));
      case 7 ->
          random.nextBoolean()
              ? updateOf("$pop", list, pick(List.of(1, -1)))
              : updateOf("$pull", list, 1);
      case 8 ->
          updateOf(
              "$move", list, Document.of("$from", random.nextInt(3), "$to", random.nextInt(3)));
      case 9 -> updateOf(pick(List.of("$addToSet", "$pull")), "set", random.nextInt(3));
      case 10, 11 ->
          random.nextBoolean()
              ? updateOf(
                  "$addNode",
                  "tree",
                  randomTreeOperand(
                      Document.of("_id", randomNodeId(), "s", randomWord()).toValue()))
              : updateOf("$moveNode", "tree", randomTreeOperand(Value.of(randomNodeId())));
      case 12 -> updateOf(pick(List.of("$mul", "$max", "$min")), "n", random.nextInt(4));
      default -> randomTextEdit(current);
    };
  }

  private Object randomTreeOperand(Value node) {
    return TreeOperators.operand(
        node,
        pick(
            List.of(
                TreePlace.top(),
                TreePlace.into(randomNodeId()),
                TreePlace.before(randomNodeId()))));
  }

  private Document randomTextEdit(Document current) {
    String path = pick(List.of("s", "t", "t", "o.s", "l.0", "tree.a.s"));
    int length = path.length() == 1 ? current.text(path).orElse("").length() : 1;
    int at = random.nextInt(length + 1);
    int count = Math.min(1 + random.nextInt(3), length - at);
    Document marks = Document.of(pick(List.of("bold", "link")), pick(List.of(true, Value.NULL)));
    Document edit =
        switch (count == 0 ? 0 : random.nextInt(5)) {
          case 0, 1 -> Document.of("insert", randomWord());
          case 2 -> Document.of("insert", randomWord(), "attributes", Document.of("bold", true));
          case 3 -> Document.of("delete", count);
          default -> Document.of("retain", count, "attributes", marks);
        };
    return updateOf(
        "$editText", path, at == 0 ? List.of(edit) : List.of(Document.of("retain", at), edit));
  }

  private static Document updateOf(String operator, String path, Object operand) {
    return Document.of(operator, Value.of(Map.of(path, ValueConverter.ofNamed(path, operand))));
  }

  private Object randomValue(int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 6)) {
      case 0, 1 -> random.nextInt(3);
      case 2 -> randomWord();
      case 3 -> pick(List.of(true, Value.NULL, List.of(), Document.EMPTY));
      case 4 -> List.of(randomValue(depth - 1), randomValue(depth - 1));
      default -> Document.of(pick(List.of("n", "s", "l")), randomValue(depth - 1));
    };
  }

  private String randomWord() {
    return pick(List.of("a", "b", "ab ", "a a", "ba"));
  }

  private String randomNodeId() {
    return pick(List.of("a", "b", "c", "d"));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
