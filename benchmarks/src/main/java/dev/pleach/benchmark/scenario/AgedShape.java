package dev.pleach.benchmark.scenario;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Update;
import java.util.List;
import java.util.SplittableRandom;

/** The edit histories of {@link AgedFigures}. */
enum AgedShape {
  TASK10(200, 10, 2),
  TASK100(60, 100, 5),
  TASK1000(12, 1_000, 10),
  STATUS(1, 50_000, 100),
  TEXT(1, 15_000, 100),
  ARRAY(1, 4_000, 50);

  final int documents;
  final int edits;
  final int editsPerTurn;

  AgedShape(int documents, int edits, int editsPerTurn) {
    this.documents = documents;
    this.edits = edits;
    this.editsPerTurn = editsPerTurn;
  }

  static Document initial(String id) {
    return Document.of(
        "_id",
        id,
        "state",
        "new",
        "count",
        0,
        "tags",
        List.of("a"),
        "body",
        "some words ".repeat(12));
  }

  Update edit(int n) {
    return switch (this) {
      case TASK10, TASK100, TASK1000 -> editTask(n);
      case STATUS ->
          Update.combine(Update.set("state", "s" + n * 7_919L % 100_003), Update.inc("count", 1));
      case TEXT ->
          n % 10 == 9
              ? Update.editText("body", n / 10 * 37 % 90 + 8, 1, "")
              : Update.editText(
                  "body",
                  n / 10 * 37 % 90 + n % 10,
                  0,
                  String.valueOf((char) ('a' + new SplittableRandom(n).nextInt(26))));
      case ARRAY -> Update.set("tags", List.of("a" + n, "b", "c"));
    };
  }

  private static Update editTask(int n) {
    return switch (n % 10) {
      case 0, 4, 7 -> Update.set("state", "s" + n);
      case 1, 5 -> Update.inc("count", 1);
      case 2, 8 ->
          Update.combine(Update.set("due", 1_700_000 + n), Update.set("owner", "user" + n % 7));
      case 3 -> Update.editText("body", n % 50, 3, "w" + (10 + n % 90));
      case 6 -> Update.set("place", Document.of("x", n, "y", n % 13));
      default -> Update.set("tags", List.of("a" + n, "b"));
    };
  }
}
