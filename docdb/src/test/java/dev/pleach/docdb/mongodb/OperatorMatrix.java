package dev.pleach.docdb.mongodb;

import dev.pleach.docdb.mongodb.ComparisonReport.Comparison;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bson.BsonValue;

/** Evaluates the templates in {@code operators.txt} with every combination of their operands. */
final class OperatorMatrix {
  private static final String MISSING = "\"MISSING\"";

  private record Template(String pools, String expression, JsonFields options) {}

  private final JsonFields pools;
  private final List<Template> templates = new ArrayList<>();
  private final List<String> documents = new ArrayList<>();
  private final Map<String, List<Integer>> idsByPools = new HashMap<>();

  /** Reads the templates whose expression contains a match of the pattern. */
  OperatorMatrix(Pattern selection) throws IOException {
    pools = JsonFields.parse(Files.readString(CaseFolder.RESOURCES.resolve("operands.json")));
    for (String line : Files.readAllLines(CaseFolder.RESOURCES.resolve("operators.txt"))) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      String[] columns = line.split(" \\| ", 3);
      JsonFields options = JsonFields.parse(columns.length > 2 ? columns[2] : "{}");
      if (selection.matcher(columns[1]).find()) {
        for (String poolNames : columns[0].split(", ", -1)) {
          templates.add(new Template(poolNames, columns[1], options));
          idsByPools.computeIfAbsent(poolNames, this::addDocuments);
        }
      }
    }
  }

  /** Returns a collection with one document for each combination of operands. */
  JsonFields data() {
    return new JsonFields(Map.of("operands", documents.toString()));
  }

  void compare(MongoRunner mongo, PleachRunner pleach, ComparisonReport report) throws IOException {
    for (Template template : templates) {
      List<Integer> ids = idsByPools.get(template.pools());
      Map<Integer, Answer> actual = evaluate(pleach::run, template, ids, ids);
      // One error fails a whole batch, so MongoDB's batch omits the operands that Pleach refused.
      List<Integer> accepted = ids.stream().filter(id -> actual.get(id).succeeded()).toList();
      Map<Integer, Answer> expected = evaluate(mongo::run, template, ids, accepted);
      String title = template.pools() + " | " + template.expression();
      if (template.options().isTrue("invalid")
          || expected.values().stream().anyMatch(Answer::succeeded)) {
        report.add(
            title,
            template.options(),
            ids.stream()
                .map(id -> new Comparison(documents.get(id), expected.get(id), actual.get(id)))
                .toList());
      } else {
        report.addFailure(
            title, "MongoDB refuses all operands. " + expected.get(ids.get(0)).message());
      }
    }
  }

  private List<Integer> addDocuments(String poolNames) {
    List<String> combinations = List.of("");
    char field = 'a';
    for (String pool : poolNames.split(" ", -1)) {
      if (!pools.has(pool)) {
        throw new IllegalArgumentException("Add the pool " + pool + " to operands.json.");
      }
      String key = ", \"" + field++ + "\": ";
      List<String> operands =
          pools.elements(pool).stream()
              .map(value -> value.equals(MISSING) ? "" : key + value)
              .toList();
      combinations =
          combinations.stream().flatMap(prefix -> operands.stream().map(prefix::concat)).toList();
    }
    int firstId = documents.size();
    combinations.forEach(fields -> documents.add("{\"_id\": " + documents.size() + fields + "}"));
    return IntStream.range(firstId, documents.size()).boxed().toList();
  }

  /** Runs one query for the batch, and then one query for each document that has no answer. */
  private static Map<Integer, Answer> evaluate(
      Function<JsonFields, Answer> runner,
      Template template,
      List<Integer> ids,
      List<Integer> batch) {
    Map<Integer, Answer> answers = new HashMap<>();
    for (BsonValue row : runner.apply(createQuery(template, "{\"$in\": " + batch + "}")).rows()) {
      answers.put(row.asDocument().getNumber("_id").intValue(), Answer.of(List.of(row)));
    }
    for (int id : ids) {
      answers.computeIfAbsent(id, key -> runner.apply(createQuery(template, key.toString())));
    }
    return answers;
  }

  private static JsonFields createQuery(Template template, String idCondition) {
    String pipeline =
        String.format(
            "[{\"$match\": {\"_id\": %s}}, {\"$project\": {\"r\": %s}}]",
            idCondition, template.expression());
    return new JsonFields(Map.of("collection", "\"operands\"", "aggregate", pipeline));
  }
}
