package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests keys and column names that are not field names. An apostrophe stands for a quote. */
@Tag("long")
class FieldNamesTest {
  @TempDir private Path folder;
  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build());
  private final Database database = ApiBridge.createDatabase(pleach);
  private final Collection items = database.createCollection("items");
  private final DocumentFiles files = DocumentFiles.of(pleach);

  record Votes(String id, Map<String, Integer> by) {}

  @AfterEach
  void close() {
    pleach.close();
  }

  private static Document parse(String json) {
    return Document.parse(json.replace('\'', '"'));
  }

  private ImportResult importText(String name, String text, ImportOptions.Builder options)
      throws IOException {
    Path file = Files.writeString(folder.resolve(name), text.replace('\'', '"'));
    return files.importFile(file, items, options.build());
  }

  private Document exportJson() throws IOException {
    files.exportFile(items.find(), folder.resolve("out.jsonl"));
    return Document.parse(Files.readString(folder.resolve("out.jsonl")));
  }

  private void assertRoundTrips() throws IOException {
    for (String form : List.of("jsonl", "json", "csv")) {
      Path file = folder.resolve("export." + form);
      files.exportFile(items.find(), file);
      Collection copy = database.createCollection(form);
      assertThat(files.importFile(file, copy).refused()).isEmpty();
      assertThat(copy.find().toList()).as(form).isEqualTo(items.find().toList());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'log.level': 7                               | %:log%2Elevel
          'log.level': 7, 'log': {'level': 8}          | %:log%2Elevel
          '$schema': 7                                 | %:$schema
          '': 7                                        | %:
          '5%.': 7                                     | %:5%25%2E
          'a': [{'b': {'$ref': 7}}]                    | a.b.%:$ref
          'a.b': {'c.d': 7, 'at': {'$date': 0}}        | %:a%2Eb.%:c%2Ed
          'sizes': {'https://example.org/a.png': 7}    | sizes.%:https://example%2Eorg/a%2Epng
          """)
  void importFile_invalidKey_isEscapedAndRestored(String fields, String path) throws IOException {
    String json = "{'_id': 1, " + fields + "}";
    ImportResult result = importText("a.jsonl", json, ImportOptions.builder());
    assertThat(result.notes()).singleElement().asString().contains("as '" + path + "'");
    assertThat(items.countDocuments(Filter.eq(path, 7))).isEqualTo(1);
    assertThat(importText("a.json", "[" + json + "]", ImportOptions.builder()).unchanged())
        .isEqualTo(1);
    assertThat(exportJson()).isEqualTo(parse(json));
    assertRoundTrips();
  }

  @Test
  void importFile_validKeysThatLookEscaped_areUnchanged() throws IOException {
    String json =
        "{'_id': 1, '%:c': 1, 'a%2Eb': 2, '%:a%2Eb': 3, 'date': {'%:$date': 0}, 'long': {'%:$numberLong': 'x', 'b': 1}, 'reference': {'%:$ref': 'a', '%:$id': 1}, 'typed': {'$ref': 'a', '$id': 1}}";
    assertThat(importText("a.jsonl", json, ImportOptions.builder()).notes()).isEmpty();
    assertThat(items.find().toList()).containsExactly(parse(json));
    assertRoundTrips();
  }

  @ParameterizedTest
  @CsvSource({"a.jsonl, %s", "a.json, [%s]"})
  void importFile_typeKeyBesideOtherKeys_isEscaped(String name, String form) throws IOException {
    String json =
        "{'_id': 1, 'p': {'$uuid': 'a', 'q': [{'x': 1,  '$date': 2}], 'at': {'$date': 0}}}";
    ImportResult result = importText(name, form.formatted(json), ImportOptions.builder());
    assertThat(result.notes())
        .singleElement()
        .asString()
        .endsWith("'$uuid' in line 1, '$date' in line 1");
    assertThat(items.find().toList())
        .containsExactly(
            parse(
                "{'_id': 1, 'p': {'%:$uuid': 'a', 'q': [{'x': 1, '%:$date': 2}], 'at': {'$date': 0}}}"));
    assertRoundTrips();
  }

  @Test
  void importFile_keyBesideItsEscapedForm_refusesOnlyItsLine() throws IOException {
    ImportResult result =
        importText("a.jsonl", "{'a.b': 1, '%:a%2Eb': 2}\n{'a.b': 3}", ImportOptions.builder());
    assertThat(result.inserted()).isEqualTo(1);
    assertThat(result.refused()).singleElement().asString().contains("line=1", "the same field");
  }

  @Test
  void importFile_dottedKeys_areReadByTypedMap() throws IOException {
    importText("a.jsonl", "{'_id': 'u', 'by': {'a@b.org': 1}}", ImportOptions.builder());
    assertThat(database.collection("items", Votes.class).findById("u"))
        .contains(new Votes("u", Map.of("a@b.org", 1)));
  }

  @ParameterizedTest
  @CsvSource({"$id", "event.id", "%:event%2Eid", "a.b.c"})
  void importFile_optionsNameInvalidKeys_findFields(String id) throws IOException {
    String json =
        "{'$id': 5, 'event.id': 5, 'a': {'b.c': 5}, '$n.et': 1.50, '$pi': 0.123456789012345678}";
    importText("a.jsonl", json, ImportOptions.builder().id(id).asDecimal("$n.et"));
    Document stored = items.findById(5).orElseThrow();
    assertThat(stored.decimal("%:$n%2Eet").orElseThrow()).isEqualTo("1.50");
    assertThat(stored.decimal("%:$pi").orElseThrow()).isEqualTo("0.123456789012345678");
  }

  @Test
  void take_invalidKeys_escapesKeysWithNote() {
    ImportResult result =
        files
            .target(items)
            .take(
                List.of(
                    parse("{'a.b': 1, '%:a%2Eb': 2}"),
                    parse("{'_id': 1, 'a.b': 1}"),
                    parse("{'_id': []}")),
                Existing.REFUSE);
    assertThat(result.refused()).extracting(ImportResult.Refusal::line).containsExactly(0L, 2L);
    assertThat(result.notes()).singleElement().asString().contains("'a.b' as '%:a%2Eb'");
    assertThat(items.find().toList()).containsExactly(parse("{'_id': 1, '%:a%2Eb': 1}"));
  }

  /** A slash separates the lines of a file, and the fields of the expected documents. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          _id,L,x,L/1,a,b,c/2,,,d/3,,e, | 'L':['a','c'],'x':'b'/'L':['d']/'x':'e' \
            | a list; in queries, write 'L'
          _id,a.b,a.b/1,1,2 | 'a':{'b':[1,2]} | write 'a.b'
          _id,zip,zip/1,01067,10115 | 'zip':['01067','10115'] | the whole column is text
          _id,n,n/1,$5,€6/2,$7,€8 | 'n':['$5','€6']/'n':['$7','€8'] | --text
          _id,No,No./1,a,b | 'No':'a','%:No%2E':'b' | renamed to '%:No%2E'
          _id,h.ip,h/1,a,b/2,c, | 'h':'b','%:h%2Eip':'a'/'h':{'ip':'c'} | both: 'a' in line 2
          _id,h,h.ip/1,,a/2,null,c | 'h':{'ip':'a'}/'h':null,'%:h%2Eip':'c' | both: 'c' in line 3
          _id,h.ip,h,No./1,a,,x/2,,b, | 'h':{'ip':'a'},'No':'x'/'h':'b' | renamed to 'No'
          _id,$,j/1,a,'{''a.b'':1}' | '%:$':'a','j':{'%:a%2Eb':1} | as 'j.%:a%2Eb'
          """)
  void importFile_csvColumnNames_keepEveryCell(String lines, String expected, String note)
      throws IOException {
    ImportResult result = importText("a.csv", lines.replace('/', '\n'), ImportOptions.builder());
    assertThat(result.refused()).isEmpty();
    assertThat(result.notes()).doesNotHaveDuplicates().anyMatch(one -> one.contains(note));
    String[] fields = expected.split("/", -1);
    for (int i = 0; i < fields.length; i++) {
      assertThat(items.findById(i + 1)).contains(parse("{" + fields[i] + "}").with("_id", i + 1));
    }
    assertRoundTrips();
  }
}
