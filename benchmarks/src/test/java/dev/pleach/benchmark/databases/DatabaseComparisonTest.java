package dev.pleach.benchmark.databases;

import static dev.pleach.benchmark.databases.ComparedDatabase.FLOOR;
import static dev.pleach.benchmark.databases.ComparedDatabase.NITRITE;
import static dev.pleach.benchmark.databases.ComparedDatabase.PLEACH;
import static dev.pleach.benchmark.databases.ComparedDatabase.SQLITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.benchmark.support.CheckFailedException;
import java.io.File;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;

/** Tests the checks, the class paths and the output of the command {@code databases}. */
class DatabaseComparisonTest {
  private static final List<Person> PEOPLE = List.of(person(0, 30), person(1, 31), person(2, 31));

  private static Person person(int number, int age) {
    return new Person(
        Person.id(number),
        "Ann Lee",
        "ann@example.org",
        age,
        "Ulm",
        true,
        List.of("a", "b"),
        "x y");
  }

  @Test
  void expectedContent_afterUpdates_computesReadsAndPages() {
    ExpectedContent content = new ExpectedContent(PEOPLE);

    assertThat(content.update(0, 2, 2)).isEqualTo(31 + 32 + 33);
    assertThat(content.read(0, 2)).isEqualTo(31 + 33);
    assertThat(content.page(20, 30, 31)).isEqualTo(31 + 31);
    assertThat(content.page(1, 31)).isEqualTo(31);
  }

  @Test
  void check_lostRepeatedOrStaleDocument_fails() {
    ExpectedContent content = new ExpectedContent(PEOPLE);
    List<String> lines = PEOPLE.stream().map(Person::toJson).toList();
    content.check("A", lines);

    assertThatThrownBy(() -> content.check("A", lines.subList(0, 2)))
        .hasMessage("A lacks 1 of the documents");
    assertThatThrownBy(() -> content.check("A", List.of(lines.get(0), lines.get(0))))
        .hasMessageContaining("unexpected document");
    content.update(1);
    assertThatThrownBy(() -> content.check("A", lines)).hasMessageContaining(lines.get(1));
  }

  @Test
  void uses_jarsOfTheBenchmarks_selectsOnlyTheJarsOfOneApplication() {
    List<Path> entries =
        Stream.of(
                "pleach-0.1.0-SNAPSHOT.jar",
                "storage/sqlite/target/classes",
                "sqlite-jdbc-3.53.4.0-without-natives.jar",
                "sqlite-jdbc-3.53.4.0.jar",
                "nitrite-mvstore-adapter-4.3.0.jar",
                "pleach-docdb-0.1.0-SNAPSHOT-tests.jar",
                "pleach-adapters-rocksdb-0.1.0-SNAPSHOT.jar",
                "slf4j-simple-2.0.20.jar",
                "benchmarks/target/classes")
            .map(Path::of)
            .toList();

    assertThat(entries.stream().filter(PLEACH::uses)).isEqualTo(entries.subList(0, 3));
    assertThat(entries.stream().filter(SQLITE::uses)).containsExactly(entries.get(3));
    assertThat(entries.stream().filter(NITRITE::uses)).containsExactly(entries.get(4));
  }

  @Test
  void uses_everyDependencyOfTheStarter_isTrueForPleach() throws Exception {
    Path file = Path.of("../packaging/starter/target/runtime-classpath");
    assumeTrue(Files.exists(file), "the starter has not been packaged");

    assertThat(Stream.of(Files.readString(file).strip().split(File.pathSeparator)).map(Path::of))
        .allMatch(PLEACH::uses);
  }

  @Test
  void results_threeTurns_showMediansInTheTableAndThePlot() throws Exception {
    Results results = new Results(List.of(PLEACH, SQLITE));
    for (double nanos : List.of(9_000_000.0, 1_234_567.0, 1_000_000.0)) {
      results.add(Row.SYNC, PLEACH, Round.COLD, nanos);
    }
    results.add(Row.SYNC, PLEACH, Round.WARM_UP, 7_000);
    results.add(Row.SYNC, PLEACH, Round.STEADY, 5_500);
    results.add(Row.READ, SQLITE, Round.COLD, 0);

    assertThat(results.toMarkdown().replaceAll(" +", " "))
        .contains("| cold / steady |")
        .contains("| first sync, per document, us | 1,230 / 5.5 | - |")
        .contains("| read by id, us | - | 0.0 |");
    String svg = ResultsPlot.toSvg(results, 100);
    int backgroundAndBars =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(svg)))
            .getElementsByTagName("rect")
            .getLength();
    assertThat(backgroundAndBars).isEqualTo(1 + 3);
    assertThat(svg).contains(">1,230 / 5.5<");
  }

  @Test
  @Tag("long")
  void run_floorWithRepeatedUpdates_storesAndCopiesTheRightDocuments(@TempDir Path folder)
      throws Exception {
    Files.write(folder.resolve(RoundRunner.INPUT), PEOPLE.stream().map(Person::toLine).toList());
    List<String> command = new DriverLauncher(folder.resolve("classes")).command(FLOOR);
    Path home = Files.createDirectory(folder.resolve("floor"));

    try (MeasuredProcess process = new MeasuredProcess(FLOOR, command, home)) {
      // This round has more updates than documents, and checks the content of both stores.
      ExpectedContent content =
          new RoundRunner(FLOOR, Round.WARM_UP, process, home, PEOPLE, new Results(List.of(FLOOR)))
              .run(phase -> {});

      assertThat(content.read(0, 1, 2)).isGreaterThan(30 + 31 + 31 + PEOPLE.size());
    }
  }

  @Test
  @Tag("long")
  void run_roundInSqlite_acceptsOnlyTheRightResults(@TempDir Path folder) throws Exception {
    Files.write(folder.resolve(RoundRunner.INPUT), PEOPLE.stream().map(Person::toLine).toList());
    List<String> command = new DriverLauncher(folder.resolve("classes")).command(SQLITE);
    Path home = Files.createDirectory(folder.resolve("sqlite"));
    Results results = new Results(List.of(SQLITE));

    try (MeasuredProcess process = new MeasuredProcess(SQLITE, command, home)) {
      new RoundRunner(SQLITE, Round.COLD, process, home, PEOPLE, results).run(phase -> {});
      assertThat(results.rows())
          .containsExactly(
              Row.INSERT, Row.INSERT_ELAPSED, Row.UPDATE, Row.UPDATE_ELAPSED, Row.READ, Row.PAGE);

      process.run("open cold");
      process.run("keys 0");
      assertThatThrownBy(() -> process.run("read", 99))
          .isInstanceOf(CheckFailedException.class)
          .hasMessageContaining("not 99");
      assertThatThrownBy(() -> process.run("openCopy copy"))
          .isInstanceOf(CheckFailedException.class)
          .hasMessageContaining("does not sync");
    }
  }
}
