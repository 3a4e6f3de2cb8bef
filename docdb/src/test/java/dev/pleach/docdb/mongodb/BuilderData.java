package dev.pleach.docdb.mongodb;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The documents to which both databases apply a {@link BuilderCall}, as JSON. */
final class BuilderData {
  /** The values of the field {@code v}. The index of a value is the id of its document. */
  private static final List<String> VALUES =
      List.of(
          "'a'",
          "'b'",
          "'RED'",
          "1",
          "2",
          "2.5",
          "19.99",
          "{'$numberDecimal': '19.99'}",
          "true",
          "null",
          "{'$date': '" + BuilderArgument.DAY + "'}",
          "{'$uuid': '" + BuilderArgument.ID + "'}",
          "['a', 'b']",
          "[1, 2]",
          "[]",
          "{'x': 1, 'y': 'a'}",
          "[{'x': 1, 'y': 'a'}, {'x': 2}]",
          "[{'x': 1}]",
          "'a\\nb'",
          "'a.b'",
          "'a-b'",
          "'Äb'",
          "'Party \ud83c\udf89'",
          // MongoDB stores a cut emoji as invalid UTF-8, which no regular expression matches. No
          // pattern of the arguments therefore occurs in this string.
          "'Cut \ud83c'");

  /** Sorts apply to the documents with a lower id, which have strings and numbers. */
  static final int SORTED_IDS_END = 8;

  /** Accumulators apply to these documents, which have numbers. */
  static final List<Integer> ACCUMULATED_IDS = List.of(3, 4, 5);

  /** Stages apply to these documents, which have a number and a list. */
  static final List<Integer> STAGED_IDS = List.of(3, 12);

  private BuilderData() {}

  /** Returns the documents for queries. The last document lacks the field. */
  static List<String> queried() {
    return Stream.concat(
            IntStream.range(0, VALUES.size())
                .mapToObj(i -> "{'_id': " + i + ", 'v': " + VALUES.get(i) + "}"),
            Stream.of("{'_id': 99}"))
        .map(json -> json.replace('\'', '"'))
        .toList();
  }

  /** Returns the document for one update, with a field for each of {@link BuilderKind#paths}. */
  static String updated(long id) {
    return """
        {"_id": %s, "n": 2, "list": ["a", "b", 1], "objects": [{"x": 1, "y": "a"}, {"x": 2}]}"""
        .formatted(id);
  }
}
