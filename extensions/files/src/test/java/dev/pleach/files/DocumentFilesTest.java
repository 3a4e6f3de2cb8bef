package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests importing and exporting files through {@link DocumentFiles}. */
@Tag("long")
class DocumentFilesTest {
  @TempDir private Path folder;
  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build());
  private final Database database = ApiBridge.createDatabase(pleach);
  private final Collection plants = database.createCollection("plants");

  @AfterEach
  void close() {
    pleach.close();
  }

  @Test
  void importFile_spreadsheetCsv_roundTripsThroughExport() throws IOException {
    String table = "\ufeffname;price\r\nGrünkohl;1,50\r\n;2,25\r\nRose;12,75\r\n";
    Path file = Files.writeString(folder.resolve("plants.csv"), table);

    DocumentFiles files = DocumentFiles.of(pleach);
    ImportResult result =
        files.importFile(file, plants, ImportOptions.builder().id("name").build());
    files.exportFile(plants.find(), folder.resolve("plants.json"));

    assertThat(result.inserted()).isEqualTo(2);
    assertThat(result.refused()).extracting(ImportResult.Refusal::line).containsExactly(3L);
    assertThat(plants.countDocuments(Filter.eq("price", 1.5))).isEqualTo(1);
    assertThat(files.importFile(folder.resolve("plants.json"), plants).unchanged()).isEqualTo(2);
  }

  @Test
  void importFile_datesWithOffsets_matchStoredDatesInUtc() throws IOException {
    String line =
        "{'_id':{'$date':'2026-05-01T@'},'at':[{'$date':'2026-05-02T@'}]}".replace('\'', '"');
    Path file = Files.writeString(folder.resolve("a.jsonl"), line.replace("@", "17:00:00+09:00"));
    DocumentFiles files = DocumentFiles.of(pleach);
    Document inUtc = Document.parse(line.replace("@", "08:00:00Z"));
    plants.insertOne(inUtc);
    assertThat(files.importFile(file, plants).unchanged()).isEqualTo(1);

    plants.deleteMany(Filter.all());
    assertThat(files.importFile(file, plants).inserted()).isEqualTo(1);
    assertThat(plants.find().toList()).extracting(Document::id).containsExactly(inUtc.id());
    Files.writeString(file, line.replace("@", "10:00:00+02:00"));
    assertThat(files.importFile(file, plants).refused()).hasSize(1);
  }

  /** Java's x-UTF-16LE-BOM writes what Excel calls Unicode text. */
  @ParameterizedTest
  @CsvSource({"windows-1252, windows-1252", "x-UTF-16LE-BOM, UTF-16", "UTF-16LE, UTF-16LE"})
  void importFile_otherEncoding_storesNothingUntilTheEncodingIsGiven(String written, String option)
      throws IOException {
    String table = "name,note\nRose," + "x".repeat(70_000) + "\nKohl,grün\n";
    Path file = Files.writeString(folder.resolve("a.csv"), table, Charset.forName(written));
    DocumentFiles files = DocumentFiles.of(pleach);
    assertThatThrownBy(() -> files.importFile(file, plants))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContainingAll("is not UTF-8", "--encoding", option);
    assertThat(plants.countDocuments()).isZero();

    ImportOptions options = ImportOptions.builder().encoding(Charset.forName(option)).build();
    files.importFile(file, plants, options);
    assertThat(plants.countDocuments(Filter.eq("note", "grün"))).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, remove --encoding", "UTF-16LE, UTF-16"})
  void importFile_byteOrderMarkContradictsTheEncoding_throws(String written, String remedy)
      throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "\ufeffa\nü", Charset.forName(written));
    ImportOptions options = ImportOptions.builder().encoding(StandardCharsets.ISO_8859_1).build();
    assertThatThrownBy(() -> DocumentFiles.of(pleach).importFile(file, plants, options))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContaining(remedy);
  }

  @Test
  void importFile_ambiguousNumbers_throwsAndStoresNothing() throws IOException {
    Path file = Files.writeString(folder.resolve("plants.csv"), "name;price\nRose;1.234\n");
    assertThatThrownBy(() -> DocumentFiles.of(pleach).importFile(file, plants))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContaining("decimal");
    assertThat(plants.countDocuments()).isZero();
  }

  @Test
  void importFile_longString_becomesOneAttachmentAndExportsAsString() throws IOException {
    String line = Document.of("_id", 1).with("text", "x".repeat(2_000_000)).toJson() + "\n";
    Path file = Files.writeString(folder.resolve("long.jsonl"), line);
    DocumentFiles files = DocumentFiles.of(pleach);
    ImportResult first = files.importFile(file, plants);
    assertThat(first.attached()).isEqualTo(1);
    assertThat(first.notes())
        .singleElement()
        .asString()
        .contains("attachments", "'text' in line 1");
    assertThat(files.importFile(file, plants).unchanged()).isEqualTo(1);
    Path exported = folder.resolve("back.jsonl");
    files.exportFile(
        plants.find(), exported, ExportOptions.of("back.jsonl").withInlineAttachments(true));
    assertThat(exported).hasSameBinaryContentAs(file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"notes.jsonl", "notes.json", "notes.csv"})
  void importFile_exportOfGrownNote_givesEqualDocuments(String name) throws IOException {
    String body = "Sow \"Grünkohl\", 3 rows; 1.5 m\n".repeat(10_000);
    plants.insertOne(Document.of("_id", 1, "body", "", "title", "Diary"));
    plants.updateOne(Filter.eq("_id", 1), Update.text("body", body));
    plants.insertOne(Document.of("_id", 2, "body", "short"));
    DocumentFiles files = DocumentFiles.of(pleach);
    files.exportFile(plants.find(), folder.resolve(name));
    Collection copy = database.createCollection("copy");

    ImportResult result = files.importFile(folder.resolve(name), copy);

    assertThat(result).isEqualTo(new ImportResult(2, 0, 0, 0, List.of()));
    assertThat(copy.findById(1).orElseThrow().text("body")).contains(body);
    assertThat(copy.find().toList()).isEqualTo(plants.find().toList());
    assertThat(files.importFile(folder.resolve(name), plants).unchanged()).isEqualTo(2);
  }

  /** Python writes the first two headers with QUOTE_ALL and QUOTE_NONNUMERIC. */
  @ParameterizedTest
  @ValueSource(strings = {"'_id','body','a ''b'' c'", "'_id','body',2026", "_id,body,year"})
  void importFile_longCellOfOtherProgram_becomesAttachment(String header) throws IOException {
    String table = header + "\r\n'a','" + "x".repeat(300_000) + "',true\r\n";
    Path file = Files.writeString(folder.resolve("other.csv"), table.replace('\'', '"'));
    ImportOptions options = ImportOptions.builder().header(1).build();

    assertThat(DocumentFiles.of(pleach).importFile(file, plants, options).attached()).isEqualTo(1);
    assertThat(plants.findById("a").orElseThrow().attachment("body")).isPresent();
  }

  @ParameterizedTest
  @ValueSource(chars = {',', ';', '\t', ' '})
  void importFile_csvExportWithNamesThatNeedQuotes_keepsLongText(char separator)
      throws IOException {
    Document document =
        Document.of("_id", 1, "1", 1, "a,b", 2, "a\"b", 3, "a\nb", 4)
            .with(" ab", 5)
            .with("a b", 6)
            .with("body", "x".repeat(300_000));
    plants.insertOne(document);
    DocumentFiles files = DocumentFiles.of(pleach);
    Path table = folder.resolve("a.csv");
    files.exportFile(
        plants.find(), table, ExportOptions.of("a.csv").withBom(true).withSeparator(separator));
    Collection copy = database.createCollection("copy");

    assertThat(files.importFile(table, copy).attached()).isZero();
    assertThat(copy.find().toList()).containsExactly(document);
  }

  @Test
  void importFile_csvExportWithInlinedAttachments_leavesDocumentUnchanged() throws IOException {
    Document document =
        Document.of("_id", 1, "text", "x".repeat(300_000), "photo", new byte[300_000]);
    DocumentFiles files = DocumentFiles.of(pleach);
    files.importFile(Files.writeString(folder.resolve("a.jsonl"), document.toJson()), plants);
    Path table = folder.resolve("a.csv");
    files.exportFile(plants.find(), table, ExportOptions.of("a.csv").withInlineAttachments(true));

    assertThat(files.importFile(table, plants).unchanged()).isEqualTo(1);
    Collection copy = database.createCollection("copy");
    assertThat(files.importFile(table, copy).inserted()).isEqualTo(1);
    assertThat(copy.findById(1).orElseThrow().attachment("photo")).isPresent();
    assertThat(copy.findById(1).orElseThrow().attachment("text")).isPresent();
  }
}
