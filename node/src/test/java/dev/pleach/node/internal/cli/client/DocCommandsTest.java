package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Document;
import dev.pleach.files.DocumentFiles;
import dev.pleach.files.ExportOptions;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code pleach client doc} commands against a running node. */
@Tag("integration")
class DocCommandsTest {
  @TempDir private static Path folder;
  private static NodeProcess node;
  private static int collections;
  private String plants = "";

  @BeforeAll
  static void start() {
    node =
        NodeProcess.start(folder.resolve("data"), folder.resolve("node.log"), List.of("--no-p2p"));
    assertThat(client("database", "create", "--public").exitCode()).isZero();
  }

  @AfterAll
  static void tearDown() {
    node.close();
  }

  @BeforeEach
  void createCollection() {
    plants = "plants" + ++collections;
    assertThat(client("collection", "create", plants).exitCode()).isZero();
  }

  private static CommandRun client(String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    return CommandRun.of(all.toArray(String[]::new));
  }

  /** Runs {@code doc COMMAND} on the collection of this test. */
  private CommandRun doc(String command, String... args) {
    List<String> all = new ArrayList<>(List.of("doc", command, plants));
    all.addAll(List.of(args));
    return client(all.toArray(String[]::new));
  }

  private List<JsonNode> values(String command, String... args) {
    CommandRun run = doc(command, args);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run.values();
  }

  private void insertThree() {
    values(
        "insert",
        "[{\"_id\": \"hedge\", \"n\": 2, \"at\": {\"x\": 1, \"y\": 2}},"
            + " {\"_id\": \"lawn\", \"n\": 2}, {\"_id\": 7, \"n\": 3}]");
  }

  @Test
  void find_comparisonInsteadOfFilter_failsUnlessADocumentHasTheId() {
    CommandRun run = doc("find", "tech=tech1");
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.messages()).contains("'{\"tech\":\"tech1\"}'");
    assertThat(doc("count", "n>=2").messages()).contains("'{\"n\":{\"$gte\":2}}'");
    assertThat(values("find", "\"tech=tech1\"")).isEmpty();
    assertThat(values("find", "YQ==")).isEmpty();

    values("insert", "{\"_id\": \"tech=tech1\"}");
    assertThat(values("find", "tech=tech1")).hasSize(1);
  }

  @Test
  void aggregate_groupAndSort_printsGroupsOrReportsUnknownStage() {
    insertThree();
    String stages =
        "[{'$group': {'_id': '$n', 'total': {'$sum': '$n'}}}, {'$sort': {'total': 1, '_id': 1}}]";
    assertThat(ids(values("aggregate", stages.replace('\'', '"')))).containsExactly("3", "2");
    assertThat(doc("aggregate", "[{\"$out\": \"a\"}]").messages()).contains("unknown stage $out");
  }

  @Test
  void find_searchWithCollation_sortsMatchesByLanguage() {
    values(
        "insert",
        "[{'_id': 1, 't': 'Zaun rot'}, {'_id': 2, 't': '\\u00c4ste rot'}, {'_id': 3, 'u': 'rot'}]"
            .replace('\'', '"'));
    assertThat(client("index", "create", plants, "t", "--text").exitCode()).isZero();
    assertThat(ids(values("find", "--search", "RO*", "--sort", "t", "--collation", "de")))
        .containsExactly("2", "1");
    assertThat(doc("find", "--sort", "t", "--collation", "german").messages())
        .contains("such as de");
    assertThat(client("index", "drop", plants, "t", "--text").exitCode()).isZero();
  }

  @Test
  void expressions_inAnUpdateAndAFind_computeFields() {
    values(
        "insert",
        "[{'_id': 1, 't': 'a red rose', 'n': 2}, {'_id': 2, 't': 'Red', 'n': 3}]"
            .replace('\'', '"'));
    values(
        "update",
        "{}",
        "[{'$set': {'m': {'$multiply': ['$n', '$n']}}}]".replace('\'', '"'),
        "--many");
    assertThat(
            ids(values("find", "--search", "red", "--rank", "--projection", "{\"_id\": \"$m\"}")))
        .containsExactly("9", "4");
    assertThat(
            ids(
                values(
                    "find",
                    "{\"t\": \"RED\"}",
                    "--collation",
                    "{\"locale\": \"en\", \"strength\": 2}")))
        .containsExactly("2");
    var failed =
        doc(
            "aggregate",
            "[{'$set': {'q': {'$divide': [1, {'$subtract': ['$n', 3]}]}}}]".replace('\'', '"'));
    assertThat(failed.exitCode()).isNotZero();
    assertThat(failed.messages()).contains("_id 2", "division by zero");
  }

  @Test
  void deleteOverHttp_optionThatWouldBeIgnored_isRefused() {
    for (String option : List.of("collation", "multi")) {
      var request = Json.node("collection", plants, "filter", Json.node(), option, true);
      assertThatThrownBy(() -> node.client().call("doc/delete", request))
          .hasMessageContaining(option);
    }
  }

  private static List<String> ids(List<JsonNode> documents) {
    return documents.stream().map(document -> document.path("_id").asText()).toList();
  }

  private static final class StopWatching extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  @Test
  void erase_listsAffectedDocuments_andRequiresConfirmation() {
    insertThree();
    values("delete", "lawn");

    CommandRun unconfirmed = doc("erase", "{\"n\": 2}");

    assertThat(unconfirmed.exitCode()).isEqualTo(2);
    assertThat(unconfirmed.messages())
        .contains("2 documents", "\"hedge\", \"lawn\"", "1 of them deleted", "--yes");
    assertThat(doc("purge-history", "lawn", "--yes").messages()).contains("erase --deleted");
    assertThat(values("history", "lawn")).hasSize(2);
    assertThat(values("erase", "{}", "--deleted", "--yes"))
        .containsExactly(Json.node("erasedCount", 1));
    assertThat(values("history", "lawn")).isEmpty();
    assertThat(values("erase", "hedge", "--yes")).containsExactly(Json.node("erasedCount", 1));
    assertThat(ids(values("find"))).containsExactly("7");
    assertThat(doc("restore", "hedge").exitCode()).isEqualTo(2);
  }

  @Test
  void purgeHistory_matchingDocuments_removesFormerValues() {
    insertThree();
    values("update", "{}", "{\"$set\": {\"n\": 9}}", "--many");
    List<JsonNode> before = values("find");

    assertThat(values("purge-history", "{\"_id\": {\"$ne\": 7}}", "--yes"))
        .containsExactly(Json.node("forgottenCount", 2));

    assertThat(values("find")).isEqualTo(before);
    JsonNode first = values("history", "hedge", "n").get(0);
    assertThat(first.path("purged").asBoolean()).isTrue();
    assertThat(first.path("value")).isEqualTo(Json.node("$purged", true));
    String commit = first.path("commit").asText();
    assertThat(values("at", "hedge", commit).get(0).path("n")).isEqualTo(first.path("value"));
    assertThat(values("diff", "hedge", commit).get(0).path("before"))
        .isEqualTo(first.path("value"));
    assertThat(client("status", "--json").values().get(0).path("purgeProblems")).hasToString("[]");
    values("delete", "hedge");
    values("restore", "hedge");
    assertThat(values("find")).isEqualTo(before);
    assertThat(values("history", "7", "n").toString()).contains("\"value\":3");
  }

  @Test
  void retention_isSetPrintedAndRemoved() {
    assertThat(client("collection", "retention", plants, "30d").values())
        .containsExactly(Json.node("periodSeconds", 2_592_000, "smallValues", true));
    client("collection", "retention", plants, "12h", "--no-small-values");
    assertThat(client("collection", "retention", plants, "soon").messages()).contains("30d");
    assertThat(client("collection", "retention", plants, "999999w").exitCode()).isEqualTo(2);
    assertThat(client("collection", "retention", plants, "off", "--small-values").exitCode())
        .isEqualTo(2);
    assertThat(client("collection", "retention", plants).values())
        .containsExactly(Json.node("periodSeconds", 43_200, "smallValues", false));
    assertThat(client("collection", "retention", plants, "off").values())
        .hasToString("[{\"periodSeconds\":null}]");
  }

  @Test
  void retention_periodThatCouldMeanMonths_isRejected() {
    for (String period : List.of("6m", "6M", "6mo", "6")) {
      assertThat(client("collection", "retention", plants, period).messages())
          .contains(period, "30min");
    }
    assertThat(client("collection", "retention", plants).values())
        .hasToString("[{\"periodSeconds\":null}]");
    assertThat(client("collection", "retention", plants, "6MIN", "--small-values").values())
        .containsExactly(Json.node("periodSeconds", 360, "smallValues", true));
  }

  @Test
  void purgeOverHttp_emptyFilter_countsAllDocuments() {
    insertThree();
    List<String> answers = new ArrayList<>();
    node.client().stream(
        "doc/purge-history",
        Json.node("collection", plants, "filter", Json.node()),
        answer -> answers.add(answer.toString()));
    assertThat(answers).containsExactly("{\"forgottenCount\":3}");
  }

  @Test
  void eraseOverHttp_missingFilterOrInvalidSafeguard_erasesNothing() {
    insertThree();
    List<ObjectNode> calls =
        List.of(
            Json.node("collection", plants),
            Json.node("collection", plants, "filter", Json.node(), "expect", 2),
            Json.node("collection", plants, "filter", Json.node(), "dryRun", "yes"),
            Json.node("collection", plants, "filter", Json.node(), "dryrun", true),
            Json.node("collection", plants, "filter", Json.node(), "deleted", "yes"));

    for (ObjectNode call : calls) {
      assertThatThrownBy(() -> node.client().stream("doc/erase", call, answer -> {}))
          .isInstanceOf(Failures.BadInputException.class);
    }
    assertThat(values("find")).hasSize(3);
  }

  @Test
  void watch_withExisting_returnsExistingDocumentsThenChanges() {
    insertThree();
    List<String> seen = new ArrayList<>();
    assertThatThrownBy(
            () ->
                node.client().stream(
                    "watch",
                    Json.node("collection", plants, "existing", true),
                    value -> {
                      seen.add(value.path("after").path("_id").asText());
                      if (seen.size() == 4) { // including the initial "watching" line
                        values("insert", "{\"_id\": \"rose\"}");
                      } else if (seen.size() == 5) {
                        throw new StopWatching();
                      }
                    }))
        .isInstanceOf(StopWatching.class);
    assertThat(seen).containsExactly("", "7", "hedge", "lawn", "rose");
  }

  @Test
  void index_createQueryDrop_isUsedUntilDropped() {
    insertThree();
    CommandRun created = client("index", "create", plants, "n,at.x");
    assertThat(created.values()).hasToString("[{\"paths\":[\"n\",\"at.x\"],\"ready\":true}]");
    assertThat(client("index", "list", plants).values()).isEqualTo(created.values());
    assertThat(values("find", "{\"n\": 2}", "--explain"))
        .hasToString(
            "[{\"plan\":\"reads part of the index on n, at.x, then sorts\","
                + "\"keysExamined\":2,\"documentsExamined\":2}]");
    assertThat(ids(values("find", "{\"n\": 2}"))).containsExactly("hedge", "lawn");
    assertThat(client("index", "drop", plants, "n,at.x").exitCode()).isZero();
    CommandRun again = client("index", "drop", plants, "n,at.x");
    assertThat(again.exitCode()).isNotZero();
    assertThat(again.messages()).contains("no index on n, at.x");
  }

  @Test
  void find_sortSkipLimitAndFields_areApplied() {
    insertThree();
    assertThat(ids(values("find", "--sort", "-n,_id", "--skip", "1"))).hasSize(2);
    assertThat(ids(values("find", "--sort", "-n", "--limit", "1"))).containsExactly("7");
    assertThat(ids(values("find", "--sort", "{\"n\": 1, \"_id\": -1}", "--limit", "1")))
        .containsExactly("lawn");
    assertThat(values("find", "hedge", "--fields=-at,-n")).hasToString("[{\"_id\":\"hedge\"}]");
    assertThat(doc("find", "hedge", "--fields=-at,n").messages())
        .contains("cannot mix included and excluded fields");
    JsonNode part = values("find", "hedge", "--fields", "at.x").get(0);
    assertThat(part.path("at").toString()).isEqualTo("{\"x\":1}");
    assertThat(part.has("n")).isFalse();
    CommandRun bad = doc("find", "--limit", "many");
    assertThat(bad.exitCode()).isEqualTo(2);
    assertThat(bad.commandMessages().get(0)).contains("--limit", "'many' is not an integer");
  }

  @Test
  void countAndDistinct_withAndWithoutFilter_returnResults() {
    insertThree();
    assertThat(values("count").get(0).path("count").asInt()).isEqualTo(3);
    assertThat(values("count", "{\"n\": 2}").get(0).path("count").asInt()).isEqualTo(2);
    assertThat(values("distinct", "n")).extracting(JsonNode::asInt).containsExactly(2, 3);
    assertThat(values("distinct", "n", "hedge")).extracting(JsonNode::asInt).containsExactly(2);
  }

  @Test
  void replaceAndUpdate_noMatch_insertOnlyWithUpsert() {
    insertThree();
    assertThat(values("replace", "nobody", "{\"n\": 1}").get(0).has("upsertedId")).isFalse();
    JsonNode created = values("replace", "rose", "{\"n\": 1}", "--upsert").get(0);
    assertThat(created.path("upsertedId").asText()).isEqualTo("rose");
    values("update", "rose", "{\"$inc\": {\"n\": 1}}", "--upsert");
    assertThat(values("find", "rose").get(0).path("n").asInt()).isEqualTo(2);
    values("replace", "hedge", "{\"a\": 1}");
    assertThat(values("find", "hedge").get(0).has("n")).isFalse();
  }

  @Test
  void restore_deletedDocument_restoresLastState() {
    insertThree();
    values("update", "hedge", "{\"$set\": {\"n\": 5}}");
    JsonNode before = values("find", "hedge").get(0);
    values("delete", "hedge");
    assertThat(values("restore", "hedge").get(0).path("restored")).isEqualTo(before);
    assertThat(values("find", "hedge")).containsExactly(before);
    assertThat(doc("restore", "hedge").commandMessages().get(0)).contains("not deleted");
    assertThat(doc("restore", "nobody").commandMessages().get(0)).contains("has no document");
    values("delete", "hedge");
    assertThat(values("restore", "hedge")).hasSize(1);
  }

  @Test
  void find_idExistsWithAnotherType_printsHint() {
    values("insert", "[{\"_id\": 7}, {\"_id\": \"8\"}]");
    assertThat(doc("find", "{\"_id\": \"7\"}").messages()).contains("there is a document 7");
    assertThat(doc("history", "8").messages()).contains("there is a document \"8\"");
    assertThat(doc("delete", "8").messages()).contains("there is a document \"8\"");
    assertThat(doc("find", "7").messages()).isEmpty();
    for (String missingId : List.of("9", "0123456789abcdef01234567", "rose")) {
      assertThat(doc("find", missingId).messages()).isEmpty();
    }
  }

  @Test
  void insert_fileArgument_readsDocumentFromFile() throws IOException {
    Path file = folder.resolve("rose.json");
    Files.write(file, "\ufeff{\"_id\": \"röschen\"}".getBytes(StandardCharsets.UTF_8));
    values("insert", "@" + file);
    assertThat(values("find", "röschen")).hasSize(1);
    CommandRun missing = doc("insert", "@" + folder.resolve("none.json"));
    assertThat(missing.exitCode()).isEqualTo(2);
    assertThat(missing.commandMessages().get(0)).contains("none.json");
  }

  @Test
  void insert_invalidJson_printsReadableError() {
    String[][] faults = {
      {"{a: 1}", "'a' is not a value"},
      {"{'a': 1}", "' is where JSON needs the double quote"},
      {"{\"a\": 1,}", "comma before '}'"},
      {"{\"a\":", "ends too early"},
      {"{\"a\": 1, \"a\": 2}", "'a' occurs twice"},
      {"{\"a\": \"x\ny\"}", "line break"},
      {"[".repeat(2_000), "nested too deep"}
    };
    for (String[] fault : faults) {
      CommandRun run = doc("insert", fault[0]);
      assertThat(run.exitCode()).isEqualTo(2);
      assertThat(run.commandMessages().get(0))
          .contains("not JSON", fault[1])
          .doesNotContain("token", "Stream", "CTRL", "code ");
    }
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  @Test
  void import_someInvalidLines_importsOthersAndIsRepeatable() throws IOException {
    String file = file("plants.csv", "_id,n\nhedge,1\nhedge,2\n{},3\nlawn,4\n");
    CommandRun first = doc("import", file);
    assertThat(first.exitCode()).as(first.messages()).isEqualTo(4);
    assertThat(counts(first)).isEqualTo("2 0 0 0 2");
    assertThat(first.commandMessages()).hasSize(2);
    assertThat(first.messages())
        .contains(
            "line 3: there is another document with the _id \"hedge\"", "line 4: an _id must be");
    assertThat(counts(doc("import", file))).isEqualTo("0 2 0 0 2");
    assertThat(counts(doc("import", file, "--skip"))).isEqualTo("0 2 0 1 1");
    assertThat(counts(doc("import", file, "--replace"))).isEqualTo("0 2 1 0 1");
    assertThat(values("find", "hedge").get(0).path("n").asInt()).isEqualTo(2);
  }

  private static String counts(CommandRun run) {
    JsonNode counts = run.values().get(0);
    return String.join(
        " ",
        List.of("inserted", "unchanged", "replaced", "skipped", "refused").stream()
            .map(count -> counts.path(count).asText())
            .toList());
  }

  @Test
  void import_withoutIds_warnsOfDuplicatesUnlessIdFieldIsSet() throws IOException {
    String file = file("people.json", "[{\"mail\": \"a@x\"}, {\"mail\": \"b@x\"}, {\"n\": 1}]");
    assertThat(doc("import", file).messages()).contains("3 documents had no _id", "--id");
    CommandRun named = doc("import", file, "--id", "mail");
    assertThat(counts(named)).isEqualTo("2 0 0 0 1");
    assertThat(named.messages()).contains("line 1: the document has no 'mail'");
    assertThat(counts(doc("import", file, "--id", "mail"))).isEqualTo("0 2 0 0 1");
  }

  @Test
  void import_idOption_acceptsColumnNameAsWrittenInFile() throws IOException {
    String file = file("articles.csv", "Art.-Nr.;Name, Vorname\n7;x\n8;y\n");
    assertThat(counts(doc("import", file, "--id", "Art.-Nr."))).isEqualTo("2 0 0 0 0");
    assertThat(counts(doc("import", file, "--id", "Art-Nr"))).isEqualTo("0 2 0 0 0");
    CommandRun asText = doc("import", file, "--id", "Art.-Nr.", "--text", "Art.-Nr.,Name, Vorname");
    assertThat(asText.exitCode()).isEqualTo(2);
    assertThat(asText.messages()).contains("no column 'Name'");
    assertThat(
            counts(doc("import", file, "--id=Art.-Nr.", "--text=Art.-Nr.", "--text=Name, Vorname")))
        .isEqualTo("2 0 0 0 0");
  }

  @Test
  void import_dottedKey_isEscapedWithNoteAndRestoredByExport() throws IOException {
    CommandRun run = doc("import", file("log.jsonl", "{\"_id\": 1, \"log.level\": \"INFO\"}"));
    assertThat(counts(run)).isEqualTo("1 0 0 0 0");
    assertThat(run.messages()).containsOnlyOnce("write 'log.level' as '%:log%2Elevel'");
    assertThat(values("find", "{\"%:log%2Elevel\": \"INFO\"}")).hasSize(1);
    assertThat(values("export").get(0).path("log.level").asText()).isEqualTo("INFO");
  }

  /** The JSON of the note is longer than the body of other requests may be. */
  @Tag("extended")
  @ParameterizedTest
  @ValueSource(strings = {"big.json", "big.csv"})
  void import_exportOfLargestNote_exportsTheSameFile(String name) throws IOException {
    String body = "Sow \"kale\" 1.5m\n".repeat((1 << 20) - 4);
    Document note = Document.of("_id", 1, "body", body);
    Path file = folder.resolve(name);
    try (OutputStream out = Files.newOutputStream(file)) {
      DocumentFiles.exportTo(
          List.of(note)::forEach, attachment -> new byte[0], out, ExportOptions.of(name));
    }
    CommandRun run = doc("import", file.toString());
    assertThat(run.messages()).doesNotContain("attachment");
    assertThat(run.exitCode()).as(run.messages()).isZero();
    Path again = folder.resolve("again-" + name);
    values("export", again.toString());
    assertThat(Files.mismatch(file, again)).isEqualTo(-1);
  }

  @Test
  void import_asDecimal_storesWrittenDigits() throws IOException {
    String table = file("prices.csv", "_id,price\na,$4.50\nb,$3\n");
    assertThat(counts(doc("import", table, "--as-decimal", "price"))).isEqualTo("2 0 0 0 0");
    assertThat(values("find", "a").get(0).at("/price/$numberDecimal").asText()).isEqualTo("4.50");
    doc("export", table);
    assertThat(Path.of(table)).content().contains("$numberDecimal");
    doc("export", table, "--decimal", ".");
    assertThat(Path.of(table)).content().contains("\"a\",4.50");
  }

  @Test
  void import_rowAndArrayOptions_selectDocuments() throws IOException {
    String table = file("sales.csv", "_id,price\na,$4.50\nb,$3.5\nTotal,$8.00\n");
    CommandRun run = doc("import", table);
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.messages()).contains("--skip-lines 4", "--all-rows");
    assertThat(counts(doc("import", table, "--skip-lines", "4"))).isEqualTo("2 0 0 0 0");
    assertThat(counts(doc("import", table, "--all-rows"))).isEqualTo("1 2 0 0 0");
    assertThat(counts(doc("import", table, "--skip-lines", "2,4"))).isEqualTo("0 1 0 0 0");
    String order = file("order.json", "{\"shop\": 1, \"items\": [{\"_id\": 1}, {\"_id\": 2}]}");
    assertThat(counts(doc("import", order, "--array", "items"))).isEqualTo("2 0 0 0 0");
    assertThat(counts(doc("import", file("r.txt", "_id n\n7 1\n"), "--separator", " ")))
        .isEqualTo("1 0 0 0 0");
  }

  @Test
  void import_malformedFile_storesNothing() throws IOException {
    String lines = "_id,t\n" + "1,x\n2,y\n".repeat(1) + "3,\"z\n";
    CommandRun run = doc("import", file("open.csv", lines));
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.commandMessages().get(0)).contains("line 4");
    assertThat(values("count").get(0).path("count").asInt()).isZero();
    assertThat(client("doc", "import", "nowhere", file("a.csv", "a\n1")).exitCode()).isEqualTo(2);
  }

  @Test
  void exportAndImport_allFormats_roundTrip() throws IOException {
    insertThree();
    values(
        "insert", "{\"_id\": \"sum\", \"t\": \"=1+1\", \"f\": 1.234, \"l\": [1, {\"a\": null}]}");
    List<JsonNode> before = values("find");
    for (String name : List.of("a.jsonl", "a.json", "a.csv", "a.tsv")) {
      String file = folder.resolve(name).toString();
      assertThat(values("export", file).get(0).path("documents").asInt()).isEqualTo(4);
      assertThat(counts(doc("import", file))).as(name).isEqualTo("0 4 0 0 0");
      values("delete", "{}", "--many");
      assertThat(counts(doc("import", file))).as(name).isEqualTo("4 0 0 0 0");
      assertThat(values("find")).isEqualTo(before);
    }
    assertThat(Files.readString(folder.resolve("a.csv"))).contains("\"'=1+1\"", "at.x");
    assertThat(doc("export", "--filter", "hedge").values()).hasSize(1);
    CommandRun nowhere = doc("export", folder.resolve("none/a.csv").toString());
    assertThat(nowhere.exitCode()).isEqualTo(1);
    assertThat(nowhere.commandMessages().get(0)).contains("none/a.csv").doesNotContain("Exception");
    assertThat(doc("export", "--format", "csv", "--decimal", ",").output()).contains(";1,2340");
  }
}
