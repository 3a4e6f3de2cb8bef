package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.BigRange;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an import loses no row, unit or digit. A slash separates the lines of a file. */
@Tag("long")
@net.jqwik.api.Tag("long")
class LosslessImportTest {
  private record Imported(List<Document> documents, String notes) {
    /** Returns the JSON of the field n in each document that has the field. */
    String values() {
      return documents.stream()
          .flatMap(document -> document.get("n").stream())
          .map(Json::write)
          .collect(Collectors.joining("/"))
          .replaceAll("\\{\"\\$numberDecimal\":\"(.*?)\"\\}", "$1d");
    }
  }

  private static Imported read(String lines, String... decimalFields) throws IOException {
    ImportOptions.Builder options = ImportOptions.builder();
    List.of(decimalFields).forEach(options::asDecimal);
    List<Document> documents = new ArrayList<>();
    DocumentSource.Receiver receiver =
        new DocumentSource.Receiver() {
          @Override
          public void onDocument(long line, Document document) {
            documents.add(document);
          }

          @Override
          public void onRejected(long line, String reason) {
            throw new AssertionError("line " + line + ": " + reason);
          }
        };
    Path path = Files.writeString(Files.createTempFile("import", ""), lines.replace('/', '\n'));
    try (InputFile file = InputFile.of(path, StandardCharsets.UTF_8)) {
      DocumentSource source = DocumentSource.of(file, options.build());
      String notes = String.join("\n", source.check());
      source.read(receiver);
      return new Imported(documents, notes);
    } finally {
      Files.delete(path);
    }
  }

  private static String column(String cells) {
    return "name;n/x;" + cells.replace("/", "/y;");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          800.00/45.10/JPY 45000 | 800/45.1/"JPY 45000"  | --text
          2.50/75¢/80¢           | 2.5/"75¢"/"80¢"       | --text
          １２．５/5             | 12.5/5                | as numbers
          (20)/$5/$6             | "(20)"/"$5"/"$6"      | --text
          /JPY 45000/            | "JPY 45000"           | --as-decimal
          EUR-1001/EUR-1002      | "EUR-1001"/"EUR-1002" | --as-decimal
          1001-EUR/1002-EUR      | "1001-EUR"/"1002-EUR" | --as-decimal
          USD100/USD200          | "USD100"/"USD200"     | --as-decimal
          1 TL/0,5 TL            | "1 TL"/"0,5 TL"       | --as-decimal
          2 CUP/0.25 CUP         | "2 CUP"/"0.25 CUP"    | --as-decimal
          +4930123/5551234       | "+4930123"/5551234    | --as-decimal
          612 345 678/112        | "612 345 678"/112     | --as-decimal
          12,50 TL/3,00 TL       | 12.5/3                | as numbers
          $5/0.00/$6             | 5/0/6                 | as numbers
          1.200 €/9,50 €         | 1200/9.5              | as numbers
          +1500.00/+20.50        | 1500/20.5             | as numbers
          +5/-3                  | 5/-3                  | as numbers
          11'413.50/12’000.25    | 11413.5/12000.25      | as numbers
          11'413/12'000          | 11413/12000           | as numbers
          1 234,50/7,25          | 1234.5/7.25           | as numbers
          983,727/2,192,098      | 983727/2192098        | ``
          2.192.098/983.727      | 2192098/983727        | ``
          1.234/0.5              | 1.234/0.5             | ``
          """)
  void csv_amounts_becomeNumbersOnlyWithoutLoss(String cells, String values, String note)
      throws IOException {
    Imported imported = read(column(cells));
    assertThat(imported.values()).isEqualTo(values);
    assertThat(imported.notes()).contains(note);
    assertThat(imported.notes().isEmpty()).isEqualTo(note.isEmpty());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rating,n/4.5,1.200 €/3.8,950 €",
        "rating;n/4,5;1.200 €/3,8;950 €",
        "share;n/42.10%;$65,548/20.55%;$48,200"
      })
  void csv_onlyAnotherColumnShowsTheStyle_isRefused(String lines) {
    assertThatThrownBy(() -> read(lines))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContainingAll("'n'", "--decimal");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Cash,weekend,50.25/Total Station,,50.25/Bakery,bread,4.20 | 3
          Goodfellas,crime,1990/Total Recall,,1990                  | 3
          a,x,20/b,y,30/Total Station,,50                           | 4
          a,x,/b,y,50/Total,,50                                     | 4
          Shell,1,1.79/Esso,2,1.75/Total,3,1.72/Aral,5,1.80         | 4
          Shell,1,1.79/Esso,2,1.75/Total,3,1.72                     | 4
          Shell,,20/Esso,,30/Total,,50/Aral,,5                      | 4
          red,,1/green,,2/blue,,1/,,4/black,,7                      | 5
          red,,1/green,,2/blue,,1/,,4                               | 5
          a,,7/Total,,40/b,,20/c,,30/Total,,50                      | 3,6
          a,,1/b,,2/Total,,3/Source: survey,,                       | 4
          a,,1/b,,2/Total,,3/Average,,1.5                           | 4
          a,x,50/Total Station,,50/b,y,4/Grand total,,104           | 3,5
          a,,7/Total,,40/b,,20/Total,,67                            | 3,5
          a,,10.25/b,,2.13/Subtotal,,12.38/Shipping,,4              | 4
          a,1.5,10/b,2.5,20/c,2,30/Total,2,60                       | 5
          a,x,10/b,y,20/c,z,30/Total expenses,,60                   | 5
          a,,1/b,,2/Total,,9                                        | 4
          a,,1200.5/b,,310.25/Kokku,,1510.75                        | 4
          """)
  void csv_rowMayBeATotal_isRefusedWithItsLine(String rows, String lines) {
    assertThatThrownBy(() -> read("name,other,n/" + rows))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContaining("--skip-lines " + lines + " ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a,,1/b,,2/c,,3",
        "Suma,,34/Ann,,20",
        "Alien,,1979/Total Recall,,1990",
        ",,1/,,1/,,2",
        "a,,1/```ls``` fails,,2"
      })
  void csv_rowOnlyResemblesATotalOrAFence_isKept(String rows) throws IOException {
    assertThat(read("name,other,n/" + rows).documents()).hasSameSizeAs(rows.split("/"));
  }

  @Test
  void asDecimal_csv_keepsWrittenDigits() throws IOException {
    assertThat(read(column("3.9/3.10/7/(2.50)/-"), "n").values())
        .isEqualTo("3.9d/3.10d/7d/-2.50d/\"-\"");
    assertThat(read(column("1.234,50 €/2 €"), "n").values()).isEqualTo("1234.50d/2d");
    assertThat(read(column("1 TL/2 TL"), "n").values()).isEqualTo("1d/2d");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          $1.10/12.00 CR/4.50  | '12.00 CR' in line 3, '4.50' in line 4
          1.10/12.00 CR/3 DR   | '12.00 CR' in line 3, '3 DR' in line 4
          8.00/JPY 45          | 'JPY 45' in line 3
          $1.10/2.20 €         | '2.20 €' in line 3
          $1.10/$2,20          | '$2,20' in line 3
          1.10/007             | '007' in line 3
          1.200 €/950 €        | --decimal
          """)
  void asDecimal_amountWouldStayText_refusesFileAndNamesCells(String cells, String message) {
    assertThatThrownBy(() -> read(column(cells), "n"))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContaining(message);
  }

  @Test
  void asDecimal_textWithoutDigits_isKeptAndNamed() throws IOException {
    for (String file :
        List.of(column("1.50/NA"), column("$1.50/NA"), "/{\"n\": 1.50}/{\"n\": \"NA\"}")) {
      assertThat(read(file, "n").values()).isEqualTo("1.50d/\"NA\"");
      assertThat(read(file, "n").notes()).containsOnlyOnce("'NA' in line 3");
    }
    assertThat(read(column("1.50" + "/NA".repeat(15)), "n").notes()).endsWith("line 12 and 5 more");
  }

  @Test
  void asDecimal_json_convertsOnlyNamedPaths() throws IOException {
    String json = "{\"_id\": 1, \"n\": [{\"a\": 1.50, \"b\": 1.50, \"c\": [2, {\"$date\": 0}]}]}";
    for (String file : List.of(json, "[" + json + "]")) {
      assertThat(read(file, "n.a,n.c").values())
          .isEqualTo("[{\"a\":1.50d,\"b\":1.5,\"c\":[2d,{\"$date\":\"1970-01-01T00:00:00Z\"}]}]");
    }
  }

  @Test
  void asDecimal_unknownField_refusesFile() {
    for (String file : List.of(column("1.5"), "{\"n\": 1.5}")) {
      assertThatThrownBy(() -> read(file, "n,m"))
          .isInstanceOf(InvalidFileException.class)
          .hasMessageContaining("'m'");
    }
  }

  private static List<String> filesWith(String number) {
    return List.of(
        "name,n/x," + number, "{\"_id\": 1, \"n\": " + number + "}", "[{\"n\":" + number + "}]");
  }

  @ParameterizedTest
  @CsvSource({
    "0.123456789012345678, 0.123456789012345678d, as a decimal",
    "9007199254740993.0, 9007199254740993.0d, as a decimal",
    "1.5E-400, 1.5E-400d, as a decimal",
    "1.5E+400, 1.5E+400d, as a decimal",
    "0.10000000000000001, 0.1, as the float 0.1",
    "0.12345678901234567890123456789012345, \"0.12345678901234567890123456789012345\", as text"
  })
  void number_beyondFloat_isReported(String number, String value, String note) throws IOException {
    for (String file : filesWith(number)) {
      assertThat(read(file).values()).isEqualTo(value);
      assertThat(read(file).notes()).contains(number, "'n'", note);
    }
    assertThat(read(column("[" + number + "]")).values()).isEqualTo("[" + value + "]");
  }

  @Test
  void number_ofExcessiveLength_staysText() throws IOException {
    String number = "0." + "1".repeat(100_000);
    Imported imported = read(column("1/2/" + number));
    assertThat(imported.documents().get(2).text("n")).hasValue(number);
    assertThat(imported.notes()).contains("as text").hasSizeLessThan(500);
  }

  @Property(tries = 500)
  void number_anyDigits_isExactOrReported(
      @ForAll @BigRange(min = "-1000000000000000000000", max = "1000000000000000000000")
          BigInteger digits,
      @ForAll @IntRange(min = 1, max = 30) int scale)
      throws IOException {
    BigDecimal number = new BigDecimal(digits, scale);
    for (String file : filesWith(number.toPlainString())) {
      assertThat(read(file, "n").documents().get(0).decimal("n")).hasValue(number);
      Imported imported = read(file);
      boolean isExact = new BigDecimal(imported.values().replace("d", "")).compareTo(number) == 0;
      assertThat(imported.notes().contains("as the float")).isEqualTo(!isExact);
    }
  }

  @Property(tries = 500)
  void number_exportedFloat_isUnchangedWithoutNote(@ForAll long bits) throws IOException {
    double number = Double.longBitsToDouble(bits);
    Assume.that(Double.isFinite(number));
    Value value = Document.of("n", number).get("n").orElseThrow();
    for (String file : filesWith(Json.write(value))) {
      assertThat(read(file).documents().get(0).get("n")).hasValue(value);
      assertThat(read(file).notes()).isEmpty();
    }
  }
}
