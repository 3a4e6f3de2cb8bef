package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the import of JSON records that are keyed by their ids. An apostrophe is a quote. */
class KeyedRecordsTest {
  /** The layouts of a file with one document, each with its value of {@code --array}. */
  private static final Map<String, String> LAYOUTS =
      Map.of("%s", "", "[%s]", "", "{'data': [%s]}", "data");

  private static ParsedFile read(String json, String path) {
    ImportOptions.Builder options = ImportOptions.builder();
    return ParsedFile.of(json.replace('\'', '"'), path.isEmpty() ? options : options.array(path));
  }

  private static List<Document> documents(String... json) {
    return Stream.of(json).map(text -> Document.parse(text.replace('\'', '"'))).toList();
  }

  @Property(tries = 200)
  void wildcard_anyKeysAtAnyDepth_yieldsEachRecordWithItsKey(
      @ForAll @Size(max = 5)
          Map<
                  @StringLength(min = 1, max = 4) @Chars({'a', '1', '-', '.', '"', 'é'}) String,
                  Integer>
              numbers,
      @ForAll @IntRange(max = 3) int depth) {
    Map<String, Object> records = new LinkedHashMap<>();
    numbers.forEach((key, number) -> records.put(key, Document.of("n", number)));
    String json = Document.of(records).toJson();
    String file = "{\"other\": {\"x\": {}}, \"in\": ".repeat(depth) + json + "}".repeat(depth);

    ParsedFile parsed =
        ParsedFile.of(file, ImportOptions.builder().array("in.".repeat(depth) + "*"));

    assertThat(parsed.notes()).isEmpty();
    assertThat(parsed.documents())
        .containsExactlyInAnyOrderElementsOf(
            numbers.entrySet().stream()
                .map(entry -> Document.of("_id", entry.getKey(), "n", entry.getValue()))
                .toList());
  }

  @Test
  void wildcard_nestedRecords_haveTheKeysOfTheirParentsInTheId() {
    assertThat(read("{'a': {'m': {'n': 1}}, 'b': {'m': {'n': 2}}}", "*.*").documents())
        .isEqualTo(documents("{'_id': 'a/m', 'n': 1}", "{'_id': 'b/m', 'n': 2}"));
    assertThat(read("{'a': {'orders': [{'n': 1}, {'n': 2}]}}", "*.orders").documents())
        .isEqualTo(documents("{'_id': 'a/0', 'n': 1}", "{'_id': 'a/1', 'n': 2}"));
  }

  @Test
  void wildcard_parentWithoutThePath_isSkippedWithANote() {
    String json = "{'a': {'orders': {'x': {'n': 1}}},\n'b': {'name': 'Bob'}, 'c': 7, 'd': [[1]]}";

    ParsedFile parsed = read(json, "*.orders.*");

    assertThat(parsed.documents()).isEqualTo(documents("{'_id': 'a/x', 'n': 1}"));
    assertThat(parsed.allNotes()).contains("skipped", "'b' in line 2", "'c'", "'d/0'");
    assertThatThrownBy(() -> read(json, "*.order.*"))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContaining("no field 'order'");
  }

  @Test
  void wildcard_arrayWithGaps_takesTheIndexesAsIds() {
    assertThat(read("{'users': [null, {'n': 1}, null, {'n': 3}]}", "users.*").documents())
        .isEqualTo(documents("{'_id': '1', 'n': 1}", "{'_id': '3', 'n': 3}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "'x'", "null", "[{'n': 1}]", "{'$date': '2026-05-01T00:00:00Z'}"})
  void wildcard_valueThatIsNoObject_isStoredInAField(String value) {
    ParsedFile parsed = read("{'a': " + value + "}", "*");

    assertThat(parsed.documents()).isEqualTo(documents("{'_id': 'a', 'value': " + value + "}"));
    assertThat(parsed.allNotes()).contains("field 'value'", "'a' in line 1");
  }

  @Test
  void wildcard_recordWithAnId_keepsTheId() {
    ParsedFile parsed = read("{'a': {'_id': 'a'}, '7': {'_id': 7}, 'c': {'_id': 'x'}}", "*");

    assertThat(parsed.documents())
        .isEqualTo(documents("{'_id': 'a'}", "{'_id': 7}", "{'_id': 'x'}"));
    assertThat(parsed.allNotes()).endsWith("not stored: 'c' in line 1");
  }

  @Test
  void wildcard_fieldWithThatName_isOneOfTheRecords() {
    assertThat(read("{'*': {'n': 1}, 'a': {'n': 2}}", "*").documents())
        .isEqualTo(documents("{'_id': '*', 'n': 1}", "{'_id': 'a', 'n': 2}"));
  }

  @Test
  void cutEmoji_inAnyLayout_isStoredAsTheReplacementCharacter() {
    Document expected = Document.of("_id", "a", "t", "Party \ufffd");

    assertThat(read("{'a': {'t': 'Party \\ud83c'}}", "*").documents()).containsExactly(expected);
    for (Map.Entry<String, String> layout : LAYOUTS.entrySet()) {
      String json = layout.getKey().formatted("{'_id': 'a', 't': 'Party \\ud83c'}");
      assertThat(read(json, layout.getValue()).documents()).as(json).containsExactly(expected);
    }
  }

  @Test
  void cutEmoji_inAKey_isStoredAsTheReplacementCharacter() {
    assertThat(read("{'a\\ud83c': {'n': 1}}", "*").documents())
        .containsExactly(Document.of("_id", "a\ufffd", "n", 1));
    for (Map.Entry<String, String> layout : LAYOUTS.entrySet()) {
      String json = layout.getKey().formatted("{'k\\uD83C': 1}");
      assertThat(read(json, layout.getValue()).documents())
          .as(json)
          .containsExactly(Document.of("k\ufffd", 1));
    }
  }

  @Test
  void escapes_acrossTheEndOfABuffer_areReadAsInOneDocument() {
    String json = "{'\\ud83c\\udf89 \\\\ud83c \\\\\\udf89 \\ud83c\\ud83c\\udf89': 1}";
    for (int spaces = 8_110; spaces < 8_200; spaces++) {
      assertThat(read("[" + " ".repeat(spaces) + json + "]", "").documents())
          .isEqualTo(documents(json));
    }
  }

  @Test
  void wildcard_valueWithoutKeys_isRefusedWithTheCause() {
    assertThatThrownBy(() -> read("{'users': null}", "users.*"))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContaining("is neither an object nor an array");
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void wildcard_objectAboveTheLimitOfADocument_yieldsAllRecords() {
    String record = "{'text': '" + "x".repeat(Json.CHARS_MAX / 100) + "'}";
    String json =
        IntStream.rangeClosed(0, 100)
            .mapToObj(i -> "'-Nx" + i + "A1': " + record)
            .collect(Collectors.joining(",", "{'users': {", "}}"));

    assertThat(read(json, "users.*").documents()).hasSize(101);
    assertThatThrownBy(() -> read(json, "")).hasMessageContaining(OptionNames.array("users.*"));
    ParsedFile withoutPath =
        ParsedFile.of(json.replace('\'', '"'), ImportOptions.builder().format(DocumentForm.JSONL));
    assertThat(withoutPath.refused())
        .containsExactly("1: the document has more than " + Json.CHARS_MAX + " characters");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'-NxA1': {'n': 1}, '-NxB2': {'m': 2}}                           | *
          {'users': {'-NxA1': {'n': 1}, '-NxB2': {'n': 2}}}                | users.*
          {'v': 3, 'users': {'ann': {'n': 1}, 'bob': {'n': 2, 'a': [{}]}}} | users.*
          {'users': {'1': {'n': 1}, '2': {'n': 2}}, 'on': {'1': true}}     | users.*
          {'__collections__': {'a': {'x': {'n': 1}, 'y': {'n': 2}}}}       | __collections__.a.*
          {'users': [null, {'n': 1}, {'n': 2}]}                            | users.*
          """)
  void noPath_keyedRecords_areRefusedWithTheOptionThatImportsThem(String json, String suggested) {
    assertThatThrownBy(() -> read(json, ""))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContaining(OptionNames.array(suggested));
    assertThat(read(json, suggested).documents())
        .hasSize(2)
        .allMatch(found -> found.id().isPresent());
  }

  @Test
  void noWildcard_pathSelectsKeyedRecords_noteNamesTheWildcard() {
    assertThat(read("{'users': {'a': {'n': 1}, 'b': {'n': 2}}}", "users").allNotes())
        .contains(OptionNames.array("users.*"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'total': 3, 'billing': {'city': 'Ulm'}, 'shipping': {'city': 'Bonn'}} | ""
          {'_id': 1, 'users': {'-NxA1': {'n': 1}}}                               | ""
          {'users': {'-NxA1': {'n': 1}}}                                         | .
          """)
  void noWildcard_oneDocument_isImportedWithoutANote(String json, String given) {
    ParsedFile parsed = read(json, given);

    assertThat(parsed.documents()).isEqualTo(documents(json));
    assertThat(parsed.notes()).isEmpty();
  }
}
