package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests importing and exporting files through {@link DocumentFiles}. */
@Tag("long")
class DocumentFilesTest {
  @TempDir private Path folder;
  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build());
  private final Database database = pleach.createDatabase();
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
    assertThat(files.importFile(file, plants).attached()).isEqualTo(1);
    assertThat(files.importFile(file, plants).unchanged()).isEqualTo(1);
    Path exported = folder.resolve("back.jsonl");
    files.exportFile(
        plants.find(), exported, ExportOptions.of("back.jsonl").withInlineAttachments(true));
    assertThat(exported).hasSameBinaryContentAs(file);
  }
}
