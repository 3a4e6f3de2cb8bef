package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Document;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests CSV files with the layouts of statements from banks, brokers and payment services. */
class StatementLayoutTest {
  private static final List<String> NAMES = List.of("Date", "Payee", "Amount", "Order");

  private static List<String> cells(int row) {
    return List.of("2026-01-1" + row, "Baker", (row + 3) + ".25", "A" + row);
  }

  private static List<Document> documents(int rows) {
    return IntStream.range(0, rows)
        .mapToObj(
            row ->
                Document.of(
                    "Date",
                    "2026-01-1" + row,
                    "Payee",
                    "Baker",
                    "Amount",
                    row + 3.25,
                    "Order",
                    "A" + row))
        .toList();
  }

  /** Joins the cells, and appends a tab to each cell whose bit is set. */
  private static String line(List<String> cells, String separator, int tabs) {
    return IntStream.range(0, cells.size())
        .mapToObj(i -> cells.get(i) + ((tabs >> i & 1) == 1 ? "\t" : ""))
        .collect(Collectors.joining(separator));
  }

  private static String rows(int count, String separator, int tabs, String end) {
    return IntStream.range(0, count)
        .mapToObj(row -> line(cells(row), separator, tabs) + end + "\n")
        .collect(Collectors.joining());
  }

  @Provide
  Arbitrary<String> separators() {
    return Arbitraries.of(",", ";", "|", "\t");
  }

  /** A tilde stands for the separator. */
  @Provide
  Arbitrary<List<String>> preambles() {
    return Arbitraries.of("Statement", "Name: Ann", "Account~12", "From~2026-01-01", "----", "")
        .list()
        .ofMaxSize(30);
  }

  @Property(tries = 500)
  void preamble_ofAnyLength_doesNotChangeTheDocuments(
      @ForAll("preambles") List<String> preamble,
      @ForAll("separators") String separator,
      @ForAll @IntRange(min = 1, max = 9) int count,
      @ForAll boolean endsWithSeparator) {
    String text =
        (String.join("\n", preamble) + "\n").replace("~", separator)
            + (line(NAMES, separator, 0) + "\n")
            + rows(count, separator, 0, endsWithSeparator ? separator : "");

    ParsedFile parsed = ParsedFile.of(text);

    assertThat(parsed.documents()).as(text).isEqualTo(documents(count));
    assertThat(parsed.refused()).isEmpty();
    assertThat(parsed.allNotes()).contains("the lines above it are skipped");
  }

  @Property(tries = 500)
  void tabs_atTheEndOfAnyCells_doNotChangeTheDocuments(
      @ForAll @IntRange(max = 15) int tabs,
      @ForAll boolean isHeaderPadded,
      @ForAll boolean usesCommas,
      @ForAll @IntRange(max = 6) int titles,
      @ForAll @IntRange(min = 1, max = 9) int count,
      @ForAll boolean endsWithSeparator) {
    String separator = usesCommas ? "," : ";";
    String text =
        "Statement\n".repeat(titles)
            + (line(NAMES, separator, isHeaderPadded ? tabs : 0) + "\n")
            + rows(count, separator, tabs, endsWithSeparator ? separator : "");

    assertThat(ParsedFile.of(text).documents()).as(text).isEqualTo(documents(count));
  }

  /** A tilde stands for the separator. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Date~Payee~Amount~Order\t\n2026-01-10~Baker~3.25~A0\t~\n",
        "Date~Payee~Amount~Order\t\n2026-01-10\t~Baker~3.25~A0~~\n",
        "Date~Payee~Amount~Order~\n2026-01-10~Baker~3.25~A0\t\n",
        "Date~Payee~Amount~Order~\n2026-01-10~Baker~3.25~A0\n",
        "Statement\nStatement\nStatement\n"
            + "Date\t~Payee\t~Amount\t~Order\t~\n2026-01-10\t~Baker\t~3.25\t~A0\t\n"
      })
  void separator_atTheEndOfOnlySomeLines_isDetected(String layout) {
    for (String separator : List.of(",", ";", "|")) {
      String text = layout.replace("~", separator);
      assertThat(ParsedFile.of(text).documents()).as(text).isEqualTo(documents(1));
    }
  }

  @Test
  void preamble_withCommasInSentences_isSkipped() {
    for (int count : List.of(1, 9)) {
      String text =
          "Dear Ann, hello\nKeep this, please, safe\n\n"
              + line(NAMES, ",", 0)
              + "\n"
              + rows(count, ",", 0, "");
      assertThat(ParsedFile.of(text).documents()).isEqualTo(documents(count));
    }
  }

  @Test
  void preamble_aboveTableWithoutNumbers_isSkipped() {
    String text = "Report: rivers\nBy: Ann\nDraft\n\nCity;Land;River\nUlm;BW;Donau\n";

    assertThat(ParsedFile.of(text).documents())
        .containsExactly(Document.of("City", "Ulm", "Land", "BW", "River", "Donau"));
  }

  @Test
  void oneColumn_aboveTableWithAnotherSeparator_isImportedWithANoteAboutBothOptions() {
    String text = "Report\nBy Ann\nDraft\n\nCity;Land;River\nUlm;BW;Donau\n";

    ParsedFile parsed = ParsedFile.of(text);

    assertThat(parsed.documents()).hasSize(4).startsWith(Document.of("Report", "By Ann"));
    assertThat(parsed.allNotes())
        .contains(OptionNames.header(5) + " with " + OptionNames.separator(';'));
    assertThat(ParsedFile.of(text, ImportOptions.builder().header(5).separator(';')).documents())
        .containsExactly(Document.of("City", "Ulm", "Land", "BW", "River", "Donau"));
  }

  /** Each element has a header and the pattern of a row. A tilde stands for the separator. */
  @Provide
  Arbitrary<List<String>> narrowTables() {
    return Arbitraries.of(
        List.of("Date~Amount", "2026-12-%02d~1.25"),
        List.of("Date:~Amount:", "2026-12-%02d~1.25"),
        List.of("name~email", "Ann~p%d@example.org"),
        List.of("word~translation", "Hund %d~dog"),
        List.of("Film~Year", "Part %d: The Return~1999"),
        List.of("First: why?~Second: how?", "Reason %d~somehow"),
        List.of("Product~2026-12-01", "Item %d~7"),
        List.of("title", "Task %d for Ann: call"),
        List.of("address", "Main Street %d"),
        List.of("weight", "%d"));
  }

  @Provide
  Arbitrary<String> widerBlocks() {
    return Arbitraries.of(
        "Count~Sum~Average\n30~480.25~16.75\n",
        "Exported by~Department~Date\nAnn~Sales~2026-12-01\n",
        "gehen~go~walk\nsehen~see~look\n",
        "Name~Sessions~Users~Share~Rank\nDirect~5~4~3~2\nSearch~7~6~5~4\n");
  }

  @Property(tries = 500)
  void narrowTable_aboveAWiderBlock_isImportedWithANoteAboutTheOtherHeader(
      @ForAll("narrowTables") List<String> table,
      @ForAll("widerBlocks") String block,
      @ForAll("separators") String separator,
      @ForAll @IntRange(min = 3, max = 31) int count) {
    String narrow =
        IntStream.rangeClosed(1, count)
            .mapToObj(row -> String.format(Locale.ROOT, table.get(1), row) + "\n")
            .collect(Collectors.joining("", table.get(0) + "\n", ""));
    String text = (narrow + "\n" + block).replace("~", separator);

    ParsedFile parsed = ParsedFile.of(text);

    assertThat(parsed.documents().size() + parsed.refused().size())
        .as(text)
        .isEqualTo(count + block.lines().count());
    assertThat(parsed.documents().get(0).fields()).hasSize(table.get(0).split("~", -1).length);
    assertThat(parsed.documents()).as(text).hasSizeGreaterThanOrEqualTo(count);
    assertThat(parsed.allNotes()).as(text).contains(OptionNames.header(count + 3));
  }

  @Test
  void oneRow_belowNamesWithColonsAndAboveAWiderBlock_isImported() {
    ParsedFile parsed = ParsedFile.of("Item:,Price:\nTea,2\n\nCount,Sum,Max\n1,2,2\n");

    assertThat(parsed.documents()).hasSize(1);
    assertThat(parsed.refused()).hasSize(2);
  }

  /** The preambles have the layouts of real statements. A tilde stands for the separator. */
  @Provide
  Arbitrary<String> statementPreambles() {
    return Arbitraries.of(
        "Statement\nName: Ann\nAccount: 12\nFor your records only\n\n",
        "Account~123\nName~Ann\nFrom~2026-12-01\nTo~2026-12-31\n\n",
        "Account Name:~Flex\nBalance:~£100.00\nAvailable: ~£90.00\nLimit:~£5.00\n\n",
        "Girokonto~DE0212\n\nKontostand vom 30.12.2026:~12 €\n\n",
        "Umsätze~Erstellt am: 04.01.2027\n\nIBAN~DE02\nKonto~Giro\nBank~ABC\nKunde~Ann\n"
            + "Saldo~12~EUR\n\nSortierung~Datum\n\nDie Datei enthält alle Umsätze.\n\n",
        "导出信息：\n姓名：某\n共2笔记录\n\n特别提示\n1.仅供对账\n2.涂改无效\n3.以实际为准\n\n",
        "--------\n导出信息：\n姓名：某\n\n1.仅供对账\n2.涂改无效\n3.以实际为准\n\n----回单----\n");
  }

  @Property(tries = 300)
  void preamble_ofAStatementAboveAShortTable_isSkipped(
      @ForAll("statementPreambles") String preamble,
      @ForAll("separators") String separator,
      @ForAll @IntRange(min = 1, max = 9) int count) {
    String text =
        preamble.replace("~", separator)
            + (line(NAMES, separator, 0) + "\n")
            + rows(count, separator, 0, "");

    ParsedFile parsed = ParsedFile.of(text);

    assertThat(parsed.documents()).as(text).isEqualTo(documents(count));
    assertThat(parsed.refused()).isEmpty();
  }

  @Test
  void summaryTable_aboveTheTransactions_isImportedWithANoteThatSelectsTheTransactions() {
    String text =
        "Description,,Sum\nOpening,,10\nCredits,,7\nDebits,,-2\n\n"
            + (line(NAMES, ",", 0) + "\n")
            + rows(2, ",", 0, "");

    ParsedFile parsed = ParsedFile.of(text);

    assertThat(parsed.documents()).hasSize(3);
    assertThat(parsed.allNotes()).contains(OptionNames.header(6));
    assertThat(ParsedFile.of(text, ImportOptions.builder().header(6)).documents())
        .isEqualTo(documents(2));
  }

  @Test
  void tableWithoutHeader_aboveAWiderBlock_isRefusedWithBothRemedies() {
    assertThatThrownBy(() -> ParsedFile.of("Ann,1\nBob,2\nCy,4\nDi,8\n\nCount,Sum,Max\n4,15,8\n"))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContainingAll(OptionNames.COLUMNS, OptionNames.header(6));
  }

  @Test
  void tabs_afterOneColumnWithCommasInText_keepOneColumnWithANote() {
    ParsedFile parsed = ParsedFile.of("Last, First\t\nDoe, Ann\t\n");

    assertThat(parsed.documents()).containsExactly(Document.of("Last, First", "Doe, Ann"));
    assertThat(parsed.allNotes()).contains(OptionNames.separator(','));
  }

  @Test
  void tabs_insideQuotedNames_areKeptWithANote() {
    ParsedFile parsed = ParsedFile.of("\"Date\t\",\"Amount\"\n\"2026-12-01\",\"12.25\"\n");

    assertThat(parsed.documents())
        .containsExactly(Document.of("Date\t", "2026-12-01", "Amount", 12.25));
    assertThat(parsed.allNotes()).contains("'Date\\t'", OptionNames.COLUMNS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tags\na\nb\nc\nd;e\nf;1\n",
        "tags\na\nb\n\nd|e\nf|g\n",
        "tags\na\nb;c;d\ne;f;1\ng\n",
        "tags\na\nb\nc\n\nd;e;f\nd;e;g\n",
        "name\na\nb\nc;d;e\nf;g;1\n",
        "tags\t\nSmith, John\t\nDoe, Jane\t\nRoe, Ann\t\nPoe, Al\t\n"
      })
  void oneColumn_separatorsInSomeCells_staysOneColumn(String text) {
    assertThat(ParsedFile.of(text).documents())
        .hasSize((int) text.lines().filter(line -> !line.isEmpty()).count() - 1)
        .allMatch(document -> document.fields().size() == 1);
  }

  @Test
  void narrowTable_unquotedSeparatorsInLastRows_refusesOnlyThoseRows() {
    ParsedFile parsed = ParsedFile.of("who,note\nAnn,a\nBob,b\nCy,likes a,b\nDi,has,2\n");

    assertThat(parsed.documents()).hasSize(2);
    assertThat(parsed.refused()).hasSize(2);
  }

  @Test
  void tabs_beforeCellsThatBeginWithAComma_stillSeparate() {
    assertThat(ParsedFile.of("n\tv\n1\t,5\n2\t,25\n").documents())
        .containsExactly(Document.of("n", 1, "v", 0.5), Document.of("n", 2, "v", 0.25));
  }

  @Test
  void ambiguousNumber_besideAmounts_hasTheSeparatorsOfTheAmounts() {
    ParsedFile dollars = ParsedFile.of("Value,Volume\n\"$9,758.10\",\"431,291\"\n");

    assertThat(dollars.documents())
        .containsExactly(Document.of("Value", 9758.1, "Volume", 431_291));
    assertThat(dollars.allNotes()).contains("'431,291' in line 2", "read as thousands");
    assertThat(ParsedFile.of("Wert;Menge;Gewicht\n7,10 €;1.200;1,250\n").documents())
        .containsExactly(Document.of("Wert", 7.1, "Menge", 1200, "Gewicht", 1.25));
  }

  @ParameterizedTest
  @ValueSource(strings = {"$9,758;$5", "$7.10;7,10 €"})
  void ambiguousNumber_amountsShowNoSingleStyle_isRefused(String amounts) {
    assertThatThrownBy(() -> ParsedFile.of("A;B;Volume\n" + amounts + ";431,291\n"))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContaining("either thousands or decimals");
  }

  @Test
  void assumedFraction_besideAmountsWithDecimalCommas_isReported() {
    ParsedFile parsed = ParsedFile.of("Wert,Menge\n\"7,10 €\",1.234\n");

    assertThat(parsed.documents()).containsExactly(Document.of("Wert", 7.1, "Menge", 1.234));
    assertThat(parsed.allNotes()).contains("'1.234' in line 2", "amounts have a decimal comma");
  }
}
