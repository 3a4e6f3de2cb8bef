package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterProperty;

/**
 * Tests that exported documents are imported unchanged in every format, without any import options.
 */
@Tag("long")
class RoundTripTest {
  private static final List<String> TRICKY_STRINGS =
      List.of(
          "",
          " ",
          "'",
          "''7",
          "7",
          "007",
          "1,5",
          "1.5",
          "1.234",
          "1,234.5",
          "1e5",
          ".5",
          "true",
          "TRUE",
          "null",
          "=1+1",
          "+49 30",
          "-",
          "@x",
          "\t",
          " x ",
          "{}",
          "[1]",
          "[draft]",
          "a;b",
          "a,b",
          "say \"hi\"",
          "two\r\nlines",
          "\u3000indented",
          "\ufeff",
          "sep=;",
          "192.168.100.200",
          "24.12.2026",
          "'=1",
          "```",
          "$15.00",
          "12.5%",
          "(20.5)",
          "Total",
          "kg",
          "#");

  private final Path file = temporary();

  private static Path temporary() {
    try {
      return Files.createTempFile("round-trip-", ".txt");
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @AfterProperty
  void delete() throws IOException {
    Files.delete(file);
  }

  @Provide
  Arbitrary<List<Document>> documents() {
    Arbitrary<String> text =
        Arbitraries.oneOf(
            Arbitraries.of(TRICKY_STRINGS),
            Arbitraries.strings().withCharRange(' ', '~').ofMaxLength(6),
            Arbitraries.strings()
                .ofMaxLength(4)
                .filter(
                    one ->
                        one.indexOf('\0') < 0
                            && one.chars().noneMatch(RoundTripTest::isSurrogate)));
    Arbitrary<Value> scalar =
        Arbitraries.oneOf(
            text.map(RoundTripTest::value),
            Arbitraries.longs().map(RoundTripTest::value),
            Arbitraries.doubles().map(RoundTripTest::value),
            Arbitraries.of(1.234, -12.345, 1e300, 0.001, 5.0, 1234.5678).map(RoundTripTest::value),
            Arbitraries.of(
                    "2026-05-01T08:00Z", "2026-05-01T17:00+09:00", "1960-05-01T08:00-00:44:30")
                .map(time -> value(OffsetDateTime.parse(time))),
            Arbitraries.of(value(true), value(false), Value.NULL, value(new byte[] {1, -1})));
    Arbitrary<String> name =
        Arbitraries.of(
            "a", "b", "Name", "two words", " a ", "=x", "'=x", "7", "grün", "sep=,", "a;b");
    Arbitrary<Value> value =
        Arbitraries.oneOf(
            scalar,
            scalar,
            scalar.list().ofMaxSize(2).map(RoundTripTest::value),
            Arbitraries.maps(name, scalar).ofMaxSize(2).map(RoundTripTest::value));
    Arbitrary<Map<String, Value>> fields = Arbitraries.maps(name, value).ofMaxSize(4);
    return fields
        .list()
        .ofMaxSize(5)
        .map(
            all -> {
              List<Document> documents = new ArrayList<>();
              all.forEach(one -> documents.add(Document.of(one).with("_id", documents.size())));
              return documents;
            });
  }

  private static Value value(Object object) {
    return Document.of("value", object).get("value").orElseThrow();
  }

  private static boolean isSurrogate(int unit) {
    return Character.isSurrogate((char) unit);
  }

  private interface WriterFactory {
    DocumentWriter to(Writer out) throws IOException;
  }

  private void assertRoundTrips(List<Document> documents, DocumentForm form, WriterFactory writer)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Writer out = new OutputStreamWriter(bytes, StandardCharsets.UTF_8);
    try (DocumentWriter to = writer.to(out)) {
      for (Document document : documents) {
        to.write(document);
      }
    }
    Files.write(file, bytes.toByteArray());
    assertThat(read(file, form)).as(bytes.toString(StandardCharsets.UTF_8)).isEqualTo(documents);
  }

  private static List<Document> read(Path file, DocumentForm form) throws IOException {
    return read(file, ImportOptions.builder().format(form).build());
  }

  private static List<Document> read(Path file, ImportOptions options) throws IOException {
    List<Document> documents = new ArrayList<>();
    try (InputFile opened = InputFile.of(file, StandardCharsets.UTF_8)) {
      DocumentSource source = DocumentSource.of(opened, options);
      assertThat(source.check()).allMatch(note -> note.contains("has numbers, such as"));
      source.read(
          new DocumentSource.Receiver() {
            @Override
            public void onDocument(long line, Document document) {
              documents.add(document);
            }

            @Override
            public void onRejected(long line, String reason) {
              throw new AssertionError("line " + line + ": " + reason);
            }
          });
    }
    return documents;
  }

  @Property(tries = 300)
  void json_anyDocuments_roundTrip(@ForAll("documents") List<Document> documents)
      throws IOException {
    assertRoundTrips(documents, DocumentForm.JSONL, out -> new JsonWriter(out, false, false));
    assertRoundTrips(documents, DocumentForm.JSON, out -> new JsonWriter(out, true, true));
  }

  @Example
  void csvAndJsonLines_documentsWithOnlyAnId_roundTrip() throws IOException {
    List<Document> documents =
        TRICKY_STRINGS.stream()
            .filter(id -> !id.isEmpty())
            .map(id -> Document.of("_id", id))
            .toList();
    assertRoundTrips(
        documents, DocumentForm.CSV, out -> new CsvWriter(out, ',', '.', false, false));
    assertRoundTrips(documents, DocumentForm.JSONL, out -> new JsonWriter(out, false, false));
  }

  @Property(tries = 1000)
  void csv_anyDocuments_roundTrip(@ForAll("documents") List<Document> documents)
      throws IOException {
    assertRoundTrips(
        documents, DocumentForm.CSV, out -> new CsvWriter(out, ',', '.', false, false));
    assertRoundTrips(
        documents, DocumentForm.CSV, out -> new CsvWriter(out, ';', ',', false, false));
    assertRoundTrips(
        documents, DocumentForm.CSV, out -> new CsvWriter(out, '\t', '.', false, false));
  }

  @Property(tries = 200)
  void csv_decimal_isPlainNumberOnlyWithChosenSeparator(@ForAll long digits, @ForAll byte scale)
      throws IOException {
    BigDecimal number = BigDecimal.valueOf(digits, scale);
    List<Document> documents = List.of(Document.of("_id", 1).with("n", number));
    ExportOptions defaults = ExportOptions.of("prices.csv");
    assertThat(export(documents, defaults)).contains("$numberDecimal");
    assertThat(read(file, DocumentForm.CSV)).isEqualTo(documents);
    for (char sign : new char[] {'.', ','}) {
      assertThat(export(documents, defaults.withDecimal(sign).withBom(true)))
          .endsWith(number.toString().replace('.', sign) + "\r\n");
      assertThat(read(file, ImportOptions.builder().decimal(sign).asDecimal("n").build()))
          .isEqualTo(documents);
    }
  }

  private String export(List<Document> documents, ExportOptions options) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      DocumentFiles.exportTo(
          documents::forEach,
          attachment -> {
            throw new AssertionError("the documents have no attachments");
          },
          out,
          options);
    }
    return Files.readString(file);
  }
}
