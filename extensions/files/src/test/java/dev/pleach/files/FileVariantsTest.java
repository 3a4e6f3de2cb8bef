package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Document;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests reading CSV and JSON files in the variants that people, spreadsheets and other programs
 * produce.
 */
class FileVariantsTest {
  private static final String CLEAN =
      "_id,title,price,done\nhedge,\"mow, then rake\",1.5,true\nJörg,\"says \"\"hi\"\"\",30,false\n";
  private static final List<String> DOCUMENTS =
      List.of(
          "{\"_id\": \"hedge\", \"title\": \"mow, then rake\", \"price\": 1.5, \"done\": true}",
          "{\"_id\": \"Jörg\", \"title\": \"says \\\"hi\\\"\", \"price\": 30, \"done\": false}");

  @TempDir private Path folder;

  /** The result of reading a file. */
  private record ReadResult(List<Document> documents, List<String> notes, List<String> refused) {}

  private ReadResult read(
      String name, byte[] bytes, Charset charset, ImportOptions.Builder options) {
    ReadResult reading = new ReadResult(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    try {
      Path path = Files.write(folder.resolve(name), bytes);
      try (InputFile file = InputFile.of(path, charset)) {
        DocumentSource source = DocumentSource.of(file, options.build());
        reading.notes().addAll(source.check());
        source.read(
            new DocumentSource.Receiver() {
              @Override
              public void onDocument(long line, Document document) {
                reading.documents().add(document);
              }

              @Override
              public void onRejected(long line, String reason) {
                reading.refused().add(line + ": " + reason);
              }
            });
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return reading;
  }

  private ReadResult read(String name, String text) {
    return read(name, text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8, options());
  }

  private ReadResult read(String name, String text, ImportOptions.Builder options) {
    return read(name, text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8, options);
  }

  private static ImportOptions.Builder options() {
    return ImportOptions.builder();
  }

  private static List<Document> clean() {
    return DOCUMENTS.stream().map(Document::parse).toList();
  }

  private static void assertInvalidFile(Runnable reading, String... parts) {
    assertThatThrownBy(reading::run)
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContainingAll(parts);
  }

  @Test
  void csv_equivalentVariants_yieldSameDocuments() {
    String semicolons = "_id;title;price;done\nhedge;mow, then rake;1,5;TRUE\n";
    String last = "Jörg;\"says \"\"hi\"\"\";30;FALSE\n";
    for (String same :
        List.of(
            CLEAN,
            "\ufeff" + CLEAN,
            CLEAN.replace("\n", "\r\n"),
            CLEAN.replace("\n", "\r"),
            "sep=,\n" + CLEAN,
            "Garden 2026,,,\n,,,\n" + CLEAN,
            "# exported: today\n# by: alice\n\n" + CLEAN,
            "```csv\n" + CLEAN + "```\n",
            "```\n" + semicolons + last + "```",
            CLEAN.replace("\n", "\n\n") + ",,,\n,,,\n",
            CLEAN.replace("\n", ",\n"),
            CLEAN.replace("_id", "_ID").replace("1.5", "  1.5E+00 "),
            semicolons + last,
            (semicolons + last).replace(';', '\t'))) {
      assertThat(read("a.csv", same).documents()).as(same).isEqualTo(clean());
    }
  }

  @Test
  void csv_fewColumns_usesFirstRowAsHeader() {
    for (String few :
        List.of(
            "name\nrose\nlily, white\n", "name,\nrose,\n", ",name\n0,rose\n", "name;n\nrose;\n")) {
      ReadResult read = read("a.csv", few);
      assertThat(read.notes()).as(few).isEmpty();
      assertThat(read.documents().get(0).text("name")).as(few).hasValue("rose");
    }
  }

  private ReadResult readText(String text, String... columns) {
    ImportOptions.Builder options = options();
    List.of(columns).forEach(options::text);
    return read("a.csv", text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8, options);
  }

  @Test
  void csv_severalCandidateSeparators_choosesTheOneThatSplitsTheHeader() {
    for (String row : List.of("", "3,e;f,g\n")) {
      ReadResult tags = read("a.csv", "n,tags\n1,a;b\n2,c;d\n" + row + "4,g;h\n");
      assertThat(tags.documents().get(0).text("tags")).as(row).hasValue("a;b");
    }
    String decimals = "plant;price\nrose;1,5\nlily;2,5\n";
    for (String title : List.of("", "Prices, 2026\n\n", "Prices\n\n")) {
      ReadResult prices = read("a.csv", title + decimals);
      assertThat(prices.documents())
          .as(title)
          .containsExactly(
              Document.of("plant", "rose").with("price", 1.5),
              Document.of("plant", "lily").with("price", 2.5));
    }
  }

  @Test
  void csv_raggedRows_keepAllCells() {
    for (String separator : List.of(";", "\t", "|", ",")) {
      ReadResult read = read("a.csv", "a;b\n1;2\n3;4;5\n6\n7;8\n".replace(";", separator));
      assertThat(read.documents())
          .containsExactly(
              Document.of("a", 1).with("b", 2),
              Document.of("a", 3, "b", 4, "column3", 5),
              Document.of("a", 6),
              Document.of("a", 7).with("b", 8));
      assertThat(read.refused()).isEmpty();
    }
  }

  @Test
  void csv_noHeader_losesNoRow() {
    String text = "1,rose\n2,lily\n";
    assertInvalidFile(() -> read("a.csv", text), "line 1", "'1'", "--header 1", "--columns");
    ImportOptions.Builder named = options().columns(List.of("_id", "name"));
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    assertThat(read("a.csv", bytes, StandardCharsets.UTF_8, named).documents())
        .containsExactly(
            Document.of("_id", 1).with("name", "rose"), Document.of("_id", 2).with("name", "lily"));
    ImportOptions.Builder years = options().header(1);
    byte[] table = "land,2025\nChad,3\n".getBytes(StandardCharsets.UTF_8);
    assertThat(read("a.csv", table, StandardCharsets.UTF_8, years).documents())
        .containsExactly(Document.of("land", "Chad").with("2025", 3));
  }

  @Test
  void csv_ambiguousNumbers_requireDecimalOption() {
    String ambiguous = "_id;price\n1;1.234\n";
    assertInvalidFile(() -> read("a.csv", ambiguous), "'1.234' in line 2", "'price'", "--decimal");
    assertThat(priceIn(ambiguous, '.')).isEqualTo("1.234");
    assertThat(priceIn(ambiguous, ',')).isEqualTo("1234");
    assertInvalidFile(
        () -> read("a.csv", "a;b\nx;1,5\ny;1.5\n"), "both decimal separators", "'1.5'", "'1,5'");
    ReadResult german = read("a.csv", "_id;price\n1;1.234\n2;0,5\n");
    assertThat(german.documents().get(0).int64("price")).hasValue(1234);
    assertThat(read("a.csv", "_id,price\n1,1.234\n").notes()).isEmpty();
    assertThat(readText("_id,zip\n1,70173\n", "zip").documents().get(0).text("zip"))
        .hasValue("70173");
  }

  @Test
  void csv_numberStyle_comesOnlyFromItsOwnColumn() {
    for (String text :
        List.of(
            "lat\n52.520",
            "lat;share\n52.520;12,5%",
            "lat;price\n52.520;1,5",
            "lat;price\n52.520;1.5",
            "lat,price\n52.520,\"1,5\"")) {
      assertInvalidFile(() -> read("a.csv", text), "'lat'", "'52.520' in line 2", "--decimal");
      assertThat(read("a.csv", text, options().decimal('.')).documents().get(0).number("lat"))
          .hasValue(52.52);
    }
    assertThat(read("a.csv", "a;b\n1,5;1.5\n").documents())
        .containsExactly(Document.of("a", 1.5, "b", 1.5));
    assertNote(read("a.csv", "a;b\n1,5;1.5\n", options().decimal('.')), "'1,5'", "stay text");
  }

  @Test
  void csv_idColumn_staysTextUnlessItHasOnlyPlainIntegers() {
    for (String cells : List.of("1.20/1.2", "1.5/2.5", "1.000/1000", "$1/$2", "TRUE/true")) {
      assertThat(readPrices(cells, options().id("price").decimal(',')).documents())
          .extracting(one -> one.text("price").orElseThrow())
          .containsExactly(cells.split("/"));
    }
    assertThat(prices(readPrices("7/-8", options().id("price")))).containsExactly(7.0, -8.0);
  }

  private String priceIn(String text, char decimal) {
    ImportOptions.Builder options = options().decimal(decimal);
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    ReadResult read = read("a.csv", bytes, StandardCharsets.UTF_8, options);
    assertThat(read.notes()).isEmpty();
    return read.documents().get(0).get("price").map(dev.pleach.docdb.Json::write).orElse("");
  }

  @Test
  void csv_stringsThatLookLikeNumbers_stayStrings() {
    Document read =
        read("a.csv", "zip,phone,host,day,no.\n01234,+49 30,192.168.100.200,24.12.2026,007\n")
            .documents()
            .get(0);
    assertThat(read.fields().values()).allMatch(dev.pleach.dag.Value.Text.class::isInstance);
    assertThat(read.text("no")).hasValue("007");
  }

  @Test
  void csv_articleNumbersWithE_areNotExponents() {
    ReadResult articles = read("a.csv", "nr;n\n7E2;1\n12e4;1E+3\n700;1E-5\n8;1,5E10\n9;7,00E+02\n");
    assertThat(articles.documents())
        .containsExactly(
            Document.of("nr", "7E2").with("n", 1),
            Document.of("nr", "12e4").with("n", 1000.0),
            Document.of("nr", "700").with("n", 1e-5),
            Document.of("nr", "8").with("n", 1.5e10),
            Document.of("nr", "9").with("n", 700.0));
    assertThat(articles.notes())
        .anyMatch(note -> note.contains("'nr' has the code '7E2' in line 2"));
    assertThat(read("a.csv", "nr\n'7E2\n").documents()).containsExactly(Document.of("nr", "7E2"));
  }

  @Test
  void csv_columnWithOneCode_isEntirelyText() {
    ReadResult read = read("a.csv", "zip,n\n80331,1\n01067,2\n");
    assertThat(read.documents().get(0).text("zip")).hasValue("80331");
    assertThat(read.documents().get(1).text("zip")).hasValue("01067");
    assertThat(read.documents().get(1).int64("n")).hasValue(2);
    assertThat(read.notes()).hasSize(1);
    assertThat(read.notes().get(0)).contains("'zip' has the code '01067' in line 3");
  }

  @Test
  void csv_columnMixesNumbersAndStringsWithDigits_addsNote() {
    for (String cells :
        List.of(
            "700 B7",
            "B7 700",
            "9.30 10:00",
            "04.03.25 9,30",
            "9300120111410471677 4",
            "n/a 5 3kg")) {
      String text = "_id;a b\nx;" + cells.replace(" ", "\ny;") + "\n";
      ReadResult read = read("a.csv", text);
      assertThat(read.notes()).as(cells).anyMatch(note -> note.contains("--text 'a b'"));
      ReadResult kept = readText(text, "a b");
      assertThat(kept.notes()).isEmpty();
      assertThat(kept.documents().stream().map(one -> one.text("a b").orElseThrow()))
          .containsExactly(cells.split(" "));
    }
    for (String cells : List.of("7 n/a", "7 [7]", "7 '8", "B7 C8", "7 true")) {
      assertThat(read("a.csv", "_id;a\nx;" + cells.replace(" ", "\ny;")).notes())
          .as(cells)
          .isEmpty();
    }
    assertThat(read("a.csv", "at\n9.30\n10:00\n", options().decimal(',')).documents())
        .startsWith(Document.of("at", "9.30"));
  }

  @Test
  void csv_invalidFieldNames_areRenamedWithNoteAndAcceptedInOptions() {
    String text = "Art.-Nr.;Nr.;Name, Vorname;at.x\n7;8;9;10\n";
    ReadResult read = read("a.csv", text);
    assertThat(read.notes())
        .singleElement()
        .asString()
        .contains("'Art.-Nr.' is renamed to 'Art-Nr', 'Nr.' is renamed to 'Nr'")
        .doesNotContain("Vorname", "at.x");
    assertThat(read.documents().get(0).int64("Art-Nr")).hasValue(7);
    for (String[] texts :
        List.of(
            new String[] {"Art.-Nr.,Nr.", "Name, Vorname", "at.x"},
            new String[] {"Art-Nr", "Nr,at.x", "Name, Vorname"})) {
      Document all = readText(text, texts).documents().get(0);
      assertThat(List.of("Art-Nr", "Nr", "Name, Vorname", "at.x"))
          .allMatch(field -> all.text(field).isPresent());
    }
    assertInvalidFile(() -> readText(text, "Nr.,Ort"), "no column 'Ort'", "Art.-Nr.");
  }

  @Test
  void csv_invalidRow_doesNotAffectOtherRows() {
    ReadResult read = read("a.csv", "_id,n\n1,1\n,2\n4,4\n");
    assertThat(read.documents()).hasSize(2);
    assertThat(read.refused()).singleElement().asString().startsWith("3: ").contains("no _id");
  }

  @Test
  void csv_malformedFile_isRejectedEntirely() {
    assertInvalidFile(() -> read("a.csv", "a,b\n1,\"x\n2,y\n"), "quote", "line 2");
    assertInvalidFile(() -> read("a.csv", "_id,b,_id\n1,2,3\n"), "columns 1 and 3", "'_id'");
    assertInvalidFile(() -> read("a.csv", ""), "no header row");
  }

  @Test
  void workbook_isRejectedWithAdviceToSaveAsCsv() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream workbook = new ZipOutputStream(bytes)) {
      workbook.putNextEntry(new ZipEntry("xl/workbook.xml"));
    }
    for (String name : List.of("a.xlsx", "a.ods", "a.csv", "a")) {
      assertInvalidFile(
          () -> read(name, bytes.toByteArray(), StandardCharsets.UTF_8, options()),
          name,
          "workbook",
          "save it as CSV");
    }
    assertThat(read("a.csv", "PK\nx\n").documents()).containsExactly(Document.of("PK", "x"));
  }

  @Test
  void json_equivalentVariants_yieldSameDocuments() {
    String lines = String.join("\n", DOCUMENTS);
    String spread = lines.replace("{", "{\n  ").replace("}", "\n}");
    for (String same :
        List.of(
            lines,
            "\ufeff" + lines.replace("\n", "\r\n\r\n"),
            spread,
            "```json\n" + lines + "\n```",
            "[" + String.join(",\n", DOCUMENTS) + "]\n",
            "[\n" + spread.replace("}\n{", "},\n{") + "\n]")) {
      ReadResult read = read("a.json", same);
      assertThat(read.refused()).as(same).isEmpty();
      assertThat(read.documents()).as(same).isEqualTo(clean());
      assertThat(read("a", same).documents()).as(same).isEqualTo(clean());
    }
  }

  @Test
  void json_syntaxError_rejectsOneLineOrTheEntireArray() {
    ReadResult read = read("a.jsonl", "{\"a\": 1}\n{\"a\": \n{\"a\": NaN}\n7\n{\"a\": 2}");
    assertThat(read.documents()).hasSize(2);
    assertThat(read.refused()).hasSize(3);
    assertThat(read.refused().get(0)).startsWith("2: ").contains("ends too early");
    assertThat(read.refused().get(1)).startsWith("3: ").contains("'NaN'");
    assertThat(read.refused().get(2)).startsWith("4: ").contains("not a document");
    assertInvalidFile(() -> read("a.json", "[{\"a\": 1},\n{\"a\" 2}]"), "line 2");
    assertInvalidFile(() -> read("a.json", "[{\"a\": 1},\n"), "ends too early");
  }

  @Test
  void csv_versionNumbers_areTextUnlessDecimalIsSpecified() {
    String versions = "_id,version\n1,1.9\n2,1.10\n3,1.11\n";
    for (String text : List.of(versions, "_id,version\n2,1.10\n1,1.9\n")) {
      ReadResult read = read("a.csv", text);
      assertThat(read.documents()).contains(Document.of("_id", 2).with("version", "1.10"));
      assertThat(read.notes()).singleElement().asString().contains("'version'", "'1.10'", "'1.9'");
    }
    assertThat(read("a.csv", "_id,price\n1,1.90\n2,1.10\n3,20\n").documents())
        .contains(Document.of("_id", 2).with("price", 1.1));
    assertThat(
            read(
                    "a.csv",
                    versions.getBytes(StandardCharsets.UTF_8),
                    StandardCharsets.UTF_8,
                    options().decimal('.'))
                .documents())
        .contains(Document.of("_id", 2).with("version", 1.1));
  }

  @Test
  void csv_booleanWordsAmongStrings_stayStrings() {
    assertThat(read("a.csv", "_id,surname\n1,True\n2,Frey\n3,FALSE\n").documents())
        .extracting(document -> document.text("surname").orElse("?"))
        .containsExactly("True", "Frey", "FALSE");
    assertThat(read("a.csv", "_id,done\n1,True\n2,\n3,FALSE\n").documents())
        .extracting(document -> document.bool("done"))
        .containsExactly(Optional.of(true), Optional.empty(), Optional.of(false));
  }

  @Test
  void csv_accountingNegativesAmongNumbers_areNumbers() {
    String sums = "_id;sum\n1;(3.00)\n2;3.00-\n3;1,234.50\n4;(1,234.50)\n5;4.00\n";
    for (String text : List.of(sums, sums.replace(',', 'x').replace('.', ',').replace('x', '.'))) {
      assertThat(read("a.csv", text).documents())
          .as(text)
          .extracting(document -> document.number("sum").orElse(0))
          .containsExactly(-3.0, -3.0, 1234.5, -1234.5, 4.0);
    }
    assertThat(
            read("a.csv", "_id;sum\n1;\u22123,50\n2;1\u00a0234,50\n3;(1\u202f234,50)\n")
                .documents())
        .extracting(document -> document.number("sum").orElse(0))
        .containsExactly(-3.5, 1234.5, -1234.5);
    assertThat(read("a.csv", "_id,note\n1,(3.00)\n2,see above\n").documents().get(0).text("note"))
        .hasValue("(3.00)");
  }

  private ReadResult readDates(String text, String form) {
    ImportOptions.Builder options = options().date("due", form);
    return read("a.csv", text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8, options);
  }

  @Test
  void csv_dateColumn_parsesDatesAndRejectsInvalidRows() {
    ReadResult read = readDates("_id,due\n1,24.12.2026\n2,\n3,31.02.2026\n", "dd.MM.yyyy");
    assertThat(read.documents())
        .extracting(document -> document.instant("due"))
        .containsExactly(Optional.of(Instant.parse("2026-12-24T00:00:00Z")), Optional.empty());
    assertThat(read.refused()).singleElement().asString().startsWith("4: '31.02.2026' in 'due'");
    assertThat(readDates("_id,due\n1,\"Dec 4, 2026 5:06 PM\"\n", "MMM d, yyyy h:mm a").documents())
        .extracting(document -> document.instant("due"))
        .containsExactly(Optional.of(Instant.parse("2026-12-04T17:06:00Z")));
    assertInvalidFile(() -> DateParser.formatter("T.M.J"), "'T.M.J'", "dd.MM.yyyy");
    assertInvalidFile(
        () -> readDates("_id,when\n1,24.12.2026\n", "dd.MM.yyyy"), "no column 'due'", "when");
  }

  @Test
  void json_emptyFileIsRejected_emptyArrayIsAccepted() {
    assertInvalidFile(() -> read("a.json", " \n"), "a.json", "is empty");
    assertThat(read("a.json", "[]").documents()).isEmpty();
    assertThat(read("a.jsonl", "").documents()).isEmpty();
  }

  private static void assertNote(ReadResult read, String... parts) {
    assertThat(read.notes()).anySatisfy(note -> assertThat(note).contains(parts));
  }

  /** Reads a table whose price column has the given cells, which are separated by slashes. */
  private ReadResult readPrices(String cells, ImportOptions.Builder options) {
    return read("a.csv", "name;price\nx;" + cells.replace("/", "\ny;"), options);
  }

  private static List<Double> prices(ReadResult read) {
    return read.documents().stream().map(one -> one.number("price").orElseThrow()).toList();
  }

  @Test
  void csv_unevenDecimals_areNumbersUnlessTheyMayBeVersions() {
    assertThat(prices(readPrices("4.50/3.5", options()))).containsExactly(4.5, 3.5);
    assertThat(prices(readPrices("4,10/3,5", options()))).containsExactly(4.1, 3.5);
    assertNote(readPrices("21.5/37.00", options()), "as numbers", "text(\"price\")");
    assertInvalidFile(() -> readPrices("3.9/3.10", options()), "versions", "--decimal", "--text");
    assertNote(readPrices("1.2/1.20", options().id("price")), "column is text");
    assertNote(readPrices("1.2/1.20/1.2.3", options()), "column is text");
  }

  @Test
  void csv_amountsWithOneUnit_areNumbers() {
    for (String cells :
        List.of(
            "$1,234.50/-$20",
            "$1234.5/($20.00)",
            "1.234,50 €/-20 €",
            "1 234,50\u00a0zł/-20 zł",
            "R$ 1.234,50/R$ -20",
            "CHF 1'234.50/CHF 20-",
            "1234.5 SEK/-20 SEK",
            "£1234.5/-£20",
            "+1234.5%/\u221220 %",
            "1234.5/(20.0)",
            "1234.5/20.0-",
            "1234.5/(20)")) {
      ReadResult read = readPrices(cells, options());
      assertThat(prices(read)).as(cells).containsExactly(1234.5, -20.0);
      assertNote(read, "as numbers", "--text 'price'");
      assertThat(readPrices(cells, options().text("price")).documents())
          .extracting(one -> one.text("price").orElseThrow())
          .containsExactly(cells.split("/"));
    }
  }

  @Test
  void csv_unclearAmounts_stayText() {
    for (String cells :
        List.of(
            "$5/€6",
            "$1.2M/$5k",
            "£1234.5/-20",
            "5%/0.06",
            "$5/$6-7",
            "TOP 10/TOP 20",
            "PHP 8.1/PHP 7.4",
            "(1)/(2)",
            "1990-/1985",
            "+49/+33",
            "$5/red/green",
            "$" + "1".repeat(48))) {
      assertThat(readPrices(cells, options()).documents().get(0).text("price"))
          .hasValue(cells.split("/", -1)[0]);
    }
    assertNote(readPrices("$5/€6", options()), "stay text", "'€6' in line 3");
    assertInvalidFile(() -> readPrices("$1,200/$5", options()), "'$1,200'", "--decimal");
    assertThat(prices(readPrices("$1,200/$5", options().decimal('.'))))
        .containsExactly(1200.0, 5.0);
  }

  @Test
  void csv_total_isRefusedUntilTheLineIsDecided() {
    for (String label :
        List.of("Total", "GRAND TOTAL:", "Summe", "Total général", "Итого", "合計", "")) {
      String text = "name;price\na;21,5 €\nb;10 €\nc;5,5 €\n" + label + ";37,00 €\n";
      assertInvalidFile(() -> read("a.csv", text), "totals", "--skip-lines 5 ", "--all-rows");
      assertThat(prices(read("a.csv", text, options().skipLines(5))))
          .containsExactly(21.5, 10.0, 5.5);
      assertThat(read("a.csv", text, options().allRows()).documents()).hasSize(4);
    }
  }

  @Test
  void csv_subtotals_areListedInOneOption() {
    String text =
        "area,name,price\nN,a,1\nN,b,4\nN Total,,5\nS,c,7\nS,d,2\nS,Subtotal,9\nW,e,3\nSubtotal,,3\nTotal,,17";
    assertInvalidFile(() -> read("a.csv", text), "--skip-lines 4,7,9,10 ");
    assertInvalidFile(() -> read("a.csv", text, options().skipLines(10)), "4,7,9,10 ");
    assertThat(prices(read("a.csv", text, options().skipLines(4, 7, 9, 10))))
        .containsExactly(1.0, 4.0, 7.0, 2.0, 3.0);
  }

  @Test
  void csv_skippedLineIsNoRow_throws() {
    assertInvalidFile(() -> read("a.csv", CLEAN, options().skipLines(9)), "line 9", "--skip-lines");
    assertInvalidFile(() -> read("a.json", "[]", options().skipLines(1)), "needs CSV");
  }

  @Test
  void csv_export_keepsTotalsAndAmounts() {
    assertThat(
            read(
                    "a.csv",
                    "\"_id\",\"n\",\"fee\"\n\"a\",1,\"$1\"\n\"b\",2,\"$1\"\n\"Total\",3,\"$2\"")
                .documents())
        .contains(Document.of("_id", "Total").with("n", 3).with("fee", "$2"));
  }

  private static String wrap(String template) {
    return template.replace('\'', '"').formatted(DOCUMENTS.get(0), DOCUMENTS.get(1));
  }

  @Test
  void json_objectThatMayBeAWrapper_isRefusedUntilThePathIsGiven() {
    Map.of(
            "{'data': [%s, %s], 'count': 2}", "data",
            "{'rows': [\n%s,\n%s\n]}", "rows",
            "{'next': null, 'meta': {'a': 1}, 'results': [%s, %s], 'errors': []}", "results",
            "{'data': {'plants': [%s, %s]}}", "data.plants",
            "{'customer': 'Ada', 'items': [%s, %s]}", "items")
        .forEach(
            (template, path) -> {
              String json = wrap(template);
              assertInvalidFile(
                  () -> read("a.json", json), OptionNames.array(path), OptionNames.array("."));
              assertThat(read("a.json", json, options().array(path)).documents())
                  .isEqualTo(clean());
              assertThat(read("a.json", json, options().array(".")).documents())
                  .containsExactly(Document.parse(json));
            });
    assertInvalidFile(() -> read("a.json", wrap("{'data': [], 'count': 0}")), "--array 'data'");
    String couchDb = wrap("{'total_rows': 2, 'rows': [{'id': 1, 'doc': %s}, {'doc': %s}]}");
    assertThat(read("a.json", couchDb, options().array("rows.doc")).documents()).isEqualTo(clean());
  }

  @Test
  void json_pouchDbDump_isRefusedWithARemedy() {
    String dump =
        wrap("{'version': '1.2.6', 'db_type': 'leveldb'}\n{'docs': [%s, %s]}\n{'seq': 2}");
    assertInvalidFile(() -> read("a.jsonl", dump), "PouchDB", "allDocs");
    assertInvalidFile(() -> read("a.json", dump, options().array("docs")), "PouchDB");
    assertThat(read("a.jsonl", wrap("{'version': 8, 'db_type': 'mysql'}\n".repeat(2))).documents())
        .hasSize(2);
  }

  @Test
  void json_objectWithOneReading_isADocument() {
    String pages = wrap("{'items': [%s]}\n{'items': [%s]}");
    assertThat(read("a.json", pages).documents()).hasSize(2).allMatch(one -> one.id().isEmpty());
    assertThat(read("a.json", pages, options().array("items")).documents()).isEqualTo(clean());
    assertThat(read("a.json", wrap("{'_id': 1, 'items': [%s, %s]}")).documents()).hasSize(1);
    assertThat(read("a.jsonl", wrap("{'items': [%s, %s]}")).documents()).hasSize(1);
    assertInvalidFile(() -> read("a.json", wrap("{'data': [\n{'a': NaN},\n%s\n]}")), "'NaN'");
    assertInvalidFile(() -> read("a.json", "{}", options().array("x")), "no field 'x'", "--array");
    assertInvalidFile(() -> read("a.csv", CLEAN, options().array("x")), "needs JSON");
  }

  @Test
  void json_commentLines_areSkipped() {
    for (String comment :
        List.of("// plants\n", "# plants\r\n", "/* a\n * [b] **/\n", "```json\n")) {
      for (String template : List.of("[\n%s,\n  // next\n%s\n]", "%s\n%s")) {
        ReadResult read = read("a", comment + wrap(template));
        assertThat(read.documents()).as(comment + template).isEqualTo(clean());
        assertThat(read.refused()).isEmpty();
      }
    }
    assertNote(read("a.jsonl", "#{}\n{}"), "comments");
    assertThat(read("a.jsonl", "/{}\n`{}`").refused()).hasSize(2);
    assertInvalidFile(() -> read("a.jsonl", "{}\n/* a\n{}"), "not closed");
  }

  @Test
  void json_invalidValueInArray_namesTheCause() {
    Map.of(
            "NaN",
            "'NaN' is not a JSON number",
            "-Infinity",
            "'-Infinity'",
            "None",
            "'None'",
            "'x'",
            "double quote",
            "1, \"a\": 2",
            "occurs twice",
            "1 // x",
            "comment",
            "\"C:\\data\"",
            "backslash",
            "007",
            "leading zeros",
            "\"\t\"",
            "tab")
        .forEach(
            (value, cause) ->
                assertInvalidFile(
                    () -> read("a.json", "[\n{\"a\": " + value + "}]"), "line 2", cause));
  }
}
