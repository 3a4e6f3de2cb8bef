package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.update.UpdateParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the tables and the example of docs/reference/operators.md. */
class OperatorReferenceTest {
  private static final Pattern OPERATOR = Pattern.compile("\\$\\w+");

  @Test
  void tables_comparedWithParsers_listTheSameOperators() throws IOException {
    List<String> documented =
        Files.readAllLines(Path.of("../docs/reference/operators.md")).stream()
            .filter(line -> line.startsWith("| `$"))
            .flatMap(row -> findOperators(row.substring(0, row.indexOf('|', 1))).stream())
            .toList();
    String supported =
        String.join(
            " ",
            FilterParser.FIELD_OPERATORS,
            FilterParser.TOP_LEVEL_OPERATORS,
            UpdateParser.operatorNames());

    assertThat(documented).containsExactlyInAnyOrderElementsOf(findOperators(supported));
  }

  @Test
  void updateMany_builtAndParsedOperators_appliesBoth() {
    try (Node node = Node.isolated()) {
      Collection todos = node.pleach().createDatabase().createCollection("todos");
      todos.insertOne(Document.of("_id", "hedge", "hours", 2, "tags", List.of("garden", "May")));

      todos.updateMany(Filter.lt("hours", 3), Update.inc("hours", 1));
      todos.updateMany(
          Filter.parse(Document.parse("{\"tags\": {\"$size\": 2}}")),
          Update.parse(Document.parse("{\"$pop\": {\"tags\": 1}}")));

      assertThat(todos.findById("hedge"))
          .contains(Document.of("_id", "hedge", "hours", 3, "tags", List.of("garden")));
    }
  }

  private static List<String> findOperators(String text) {
    return OPERATOR.matcher(text).results().map(MatchResult::group).toList();
  }
}
