package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a CSV file gives the documents of its clean form, or is refused with an option that
 * gives those documents. A slash separates the lines of a file, and a tilde is the separator.
 */
class CsvLayoutTest {
  private static ParsedFile read(String lines, ImportOptions.Builder options) {
    return ParsedFile.of(lines.replace('/', '\n'), options);
  }

  private static ParsedFile read(String lines) {
    return read(lines, ImportOptions.builder());
  }

  private static void assertRefused(String lines, String... parts) {
    assertThatThrownBy(() -> read(lines), lines)
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContainingAll(parts);
  }

  private static String table(int rows, String decimal, String lineEnd) {
    return IntStream.range(0, rows)
        .mapToObj(row -> "2026-01-1" + row + "~Baker~\"" + (row + 3) + decimal + "25\"" + lineEnd)
        .collect(Collectors.joining("", "Date~Payee~Amount" + lineEnd, ""));
  }

  private static List<Document> documents(int rows) {
    return IntStream.range(0, rows)
        .mapToObj(
            row -> Document.of("Date", "2026-01-1" + row, "Payee", "Baker", "Amount", row + 3.25))
        .toList();
  }

  @Provide
  Arbitrary<String> separators() {
    return Arbitraries.of(",", ";", "|", "\t");
  }

  @Provide
  Arbitrary<String> titles() {
    return Arbitraries.of(
        "",
        "//",
        "\ufeff",
        "sep=~/",
        "Statement/",
        "Statement~~/~~/",
        "~Statement~//",
        "Statement/January 2026//",
        "Statement, January//",
        "\"Statement, January\"/",
        "# From: 2026-01-01/# To: 2026-01-31/# By: Ann/");
  }

  @Provide
  Arbitrary<String> lineEnds() {
    return Arbitraries.of("/", "\r/", "\r", "//", "~/", "/~~/");
  }

  @Property(tries = 1_000)
  void read_anySeparatorTitleAndEmptyRows_givesTheCleanDocuments(
      @ForAll("separators") String separator,
      @ForAll("titles") String title,
      @ForAll("lineEnds") String lineEnd,
      @ForAll boolean hasDecimalComma,
      @ForAll @IntRange(min = 1, max = 9) int rows) {
    String text = title + table(rows, hasDecimalComma ? "," : ".", lineEnd);
    ParsedFile parsed = read(text.replace("~", separator));
    assertThat(parsed.documents()).isEqualTo(documents(rows));
    assertThat(parsed.refused()).isEmpty();
  }

  /** Generates the summaries of real statements, and other tables. */
  @Provide
  Arbitrary<String> upperTables() {
    return Arbitraries.of(
        "Statement/Name: Ann/Account: 12/For your records only/",
        "Account~123/Name~Ann/From~2026-12-01/",
        "Bank~ABC/Name~Ann/",
        "Dear Ann, hello/Account~12/",
        "Account Name:~Flex/Balance:~£100.00/Limit:~£5.00/",
        "导出信息：/姓名：某/共2笔记录//特别提示/",
        "Description~~Sum/Opening~~10/Credits~~7/",
        "fruit~colour~taste/apple~red~sweet/",
        "word/Hund/Maus/",
        "weight/1/",
        "Who~~What/");
  }

  @Property(tries = 500)
  void read_tableBelowAnotherTable_isRefusedUntilTheHeaderIsGiven(
      @ForAll("upperTables") String upper,
      @ForAll("separators") String separator,
      @ForAll @IntRange(min = 2, max = 9) int rows) {
    String above = upper.equals("Who~~What/") ? upper : upper + "/";
    String text = (above + table(rows, ".", "/")).replace("~", separator);
    long line = above.chars().filter(c -> c == '/').count() + 1;
    assertRefused(text, OptionNames.header(line));
    assertThat(read(text, ImportOptions.builder().header(line)).documents())
        .isEqualTo(documents(rows));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name/Smith, John/Doe, Jane",
        "price/1,5/2,5",
        "name,/Alpha,x/Beta,y",
        "Garden//plant/rose",
        "Prices, spring/plant;price/rose;1,5"
      })
  void read_firstLineMayBeATitle_isRefusedUntilTheHeaderIsGiven(String lines) {
    assertRefused(lines, "may be the header", OptionNames.header(1));
    assertThat(read(lines, ImportOptions.builder().header(1)).documents()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Last, First\t/Doe, Ann\t", "Last, First\tAge/Doe, Ann\t"})
  void read_headerWithTwoSeparators_isRefusedUntilOneIsGiven(String lines) {
    assertRefused(lines, OptionNames.separator(','), OptionNames.separator('\t'));
    assertThat(read(lines, ImportOptions.builder().separator('\t')).documents())
        .containsExactly(Document.of("Last, First", "Doe, Ann"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "age;\"Last, First\"/3;\"Doe, Ann\"",
        "age\t\"Last, First\"/3\tDoe, Ann",
        "age;\"Last, First\"\t/3;Doe, Ann"
      })
  void read_secondSeparatorIsQuotedOrOnlyInTheHeader_hasOneReading(String lines) {
    assertThat(read(lines).documents())
        .containsExactly(Document.of("age", 3, "Last, First", "Doe, Ann"));
  }

  @Test
  void read_oneColumn_keepsSeparatorsInItsCells() {
    assertThat(read("tags/a/b;c/d/e, f").documents())
        .extracting(document -> document.text("tags").orElseThrow())
        .containsExactly("a", "b;c", "d", "e, f");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ann@example.org", "2026-01-02", "10:30", "$5", "true", "01067", "7"})
  void read_firstRowHasAValueOfItsColumn_isRefusedUntilTheColumnsAreGiven(String cell) {
    String lines = "name," + cell + "/door,/mail," + cell;
    assertRefused(lines, "'" + cell + "'", OptionNames.COLUMNS);
    assertThat(read(lines, ImportOptions.builder().columns(List.of("a", "b"))).documents())
        .extracting(document -> document.text("a").orElseThrow())
        .containsExactly("name", "door", "mail");
  }

  @Test
  void read_headerOfWordsAboveWords_addsANote() {
    assertThat(read("Ada,London/Bob,Paris").allNotes()).contains(OptionNames.COLUMNS);
    assertThat(read("Ada,London/Bob,Paris", ImportOptions.builder().header(1)).notes()).isEmpty();
    assertThat(read("land,2026-01-02/Chad,3").documents())
        .containsExactly(Document.of("land", "Chad", "2026-01-02", 3));
  }

  @Test
  void read_rowWiderThanTheHeader_keepsItsCells() {
    ParsedFile parsed = read("name,user/bank,ann,pin,007/mail,bob/shop,cy,,12");
    assertThat(parsed.documents())
        .containsExactly(
            Document.of("name", "bank", "user", "ann", "column3", "pin", "column4", "007"),
            Document.of("name", "mail", "user", "bob"),
            Document.of("name", "shop", "user", "cy", "column4", "12"));
    assertThat(parsed.allNotes()).contains("'column3'", "line 2", "line 4");
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "\t", ",", ";"})
  void read_rowNamesOfR_areRefusedUntilTheColumnsAreGiven(String separator) {
    String lines =
        "\"name\"~\"price\"/\"1\"~\"red rose\"~1.5/\"2\"~\"lily\"~2".replace("~", separator);
    assertRefused(lines, "one more cell", OptionNames.header(1), OptionNames.COLUMNS);
    ImportOptions.Builder options = ImportOptions.builder().header(1);
    assertThat(read(lines, options.columns(List.of("row", "name", "price"))).documents())
        .hasSize(2)
        .contains(Document.of("row", 1, "name", "red rose", "price", 1.5));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name,weight,price/,kg,EUR/a,1,2/b,3,4            | 2
          name,weight,price/-,[t],(net)/a,1,2/b,3,4        | 2
          weight,name/1,a/3,b//Source: survey              | 5
          """)
  void read_unitsOrFootnote_isRefusedUntilTheLineIsDecided(String lines, long line) {
    assertRefused(lines, OptionNames.skipLines("" + line), OptionNames.ALL_ROWS);
    assertThat(read(lines, ImportOptions.builder().skipLines(line)).documents())
        .extracting(document -> document.int64("weight").orElseThrow())
        .containsExactly(1L, 3L);
    assertThat(read(lines, ImportOptions.builder().allRows()).documents()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c,NA,-", "c,kg,5", "c,#REF!,"})
  void read_firstRowHasMissingNumbers_isData(String row) {
    assertThat(read("name,weight,price/" + row + "/a,1,2/b,3,4").documents()).hasSize(3);
  }

  @Test
  void read_repeatedHeader_isSkippedWithANote() {
    ParsedFile parsed = read("name,n/a,1//name,n/b,2");
    assertThat(parsed.documents())
        .containsExactly(Document.of("name", "a", "n", 1), Document.of("name", "b", "n", 2));
    assertThat(parsed.allNotes()).contains("line 4", OptionNames.ALL_ROWS);
  }

  @Test
  void read_tabsInsideQuotedNames_areKeptWithANote() {
    ParsedFile parsed = read("\"Date\t\",\"Amount\"/\"2026-12-01\",\"12.25\"");
    assertThat(parsed.documents())
        .containsExactly(Document.of("Date\t", "2026-12-01", "Amount", 12.25));
    assertThat(parsed.allNotes()).contains("'Date\\t'", OptionNames.COLUMNS);
  }

  @Test
  void read_unclosedQuoteBelowATitle_isNotReadAsOneColumn() {
    assertRefused("Report//name;n/a;\"x/b;y", "quote", "line 4");
  }

  @Test
  @Tag("long")
  void read_oversizedCell_isCalledOversized() {
    for (String quote : List.of("", "\"")) {
      String text = "name,note\na,b\nc," + quote + "x".repeat(Json.CHARS_MAX + 1) + quote + "\n";
      assertThatThrownBy(() -> ParsedFile.of(text, ImportOptions.builder().separator(',')))
          .isInstanceOf(InvalidFileException.class)
          .hasMessageContainingAll("line 3 is oversized", "" + Json.CHARS_MAX);
    }
  }

  @Test
  void read_titleWithTheSeparator_isRefused() {
    assertRefused("Sales report, May/name,city/ann,Bonn/bob,Ulm", "--header 1 ", "--header 2 ");
  }

  @Test
  void read_unlabelledSumBesideAnAverage_isRefused() {
    assertRefused("name,amount,average/a,5,2/b,7,4/,12,3", "totals", "--skip-lines 4 ");
  }
}
