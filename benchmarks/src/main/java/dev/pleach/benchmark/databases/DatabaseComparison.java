package dev.pleach.benchmark.databases;

import com.google.common.collect.Lists;
import dev.pleach.benchmark.databases.MeasuredProcess.Times;
import dev.pleach.benchmark.scenario.BulkDocuments;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Compares a private database of Pleach with SQLite, Nitrite and PouchDB, in new processes. */
public final class DatabaseComparison {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("databases", "Compares Pleach with SQLite, Nitrite and PouchDB.")
          .flag(
              "--install",
              "first installs PouchDB below benchmarks/target with npm. PouchDB needs Node 26, and"
                  + " is skipped if it is missing")
          .option("--documents N", "20000", "the number of documents, each about 200 bytes of JSON")
          .option("--turns N", "1", "the number of repetitions; the table shows the medians")
          .option(
              "--databases A,B",
              "pleach,floor,sqlite,nitrite,pouchdb,pouchdb-forced",
              "the databases")
          .flag("--cold-only", "omits the later rounds")
          .option("--plot FILE", "", "draws the results as SVG")
          .details(
              """
        In each turn, each database runs in a new process with default options. The process does
        the same work four times in new stores. The table shows the cold round, the second round,
        and the steady round, which follows a round with 30,000 updates. The floor does only the
        work that Pleach's cryptography and rows need, and pouchdb-forced forces each commit to
        the disk. A turn takes about twelve minutes on two cores. The exit status is 1 if a
        result is wrong.

          start         a new process opens the filled store, and reads one document; three
                        starts per turn. The resident memory is measured only on Linux.
          bulk insert   all documents, 1,000 per commit
          update        1,000 increments of a field, one per commit
          read          20,000 random documents by their ids
          indexed page  1,000 queries for the first 20 documents with a value of an indexed field
          first sync    an empty peer in the same process fetches all documents over loopback
          live edit     300 updates, each until the listener of that peer has seen the update

        Below 20,000 documents, the numbers of operations shrink in proportion. The CPU time
        covers the whole process, and usually has a resolution of 10 ms per row.
        """)
          .build(DatabaseComparison::execute);

  private static final int STARTS_PER_TURN = 3;

  private final List<Person> people;
  private final List<Round> rounds;
  private final Results results;
  private final long startNanos = System.nanoTime();

  private DatabaseComparison(List<Person> people, List<Round> rounds, Results results) {
    this.people = people;
    this.rounds = rounds;
    this.results = results;
  }

  private static void execute(Arguments arguments) throws IOException {
    int documents = arguments.count("--documents");
    int turns = arguments.count("--turns");
    Optional<Path> plot = arguments.outputFile("--plot");
    List<Round> rounds =
        arguments.has("--cold-only") ? List.of(Round.COLD) : List.of(Round.values());
    List<ComparedDatabase> databases = availableDatabases(arguments);

    Results results = new Results(databases);
    DatabaseComparison comparison =
        new DatabaseComparison(generatePeople(documents), rounds, results);
    for (int turn = 1; turn <= turns; turn++) {
      comparison.runTurn(
          "turn " + turn + " of " + turns, turn % 2 == 1 ? databases : Lists.reverse(databases));
    }

    System.out.printf(
        Locale.ROOT,
        "%,d documents; CPU time of the process unless marked as elapsed:%n%n%s%n",
        documents,
        results.toMarkdown());
    databases.forEach(one -> System.out.println("- " + one.title() + ": " + one.remarks()));
    System.out.printf(
        Locale.ROOT,
        "- machine: %d cores, %s %s, Java %s%n",
        Runtime.getRuntime().availableProcessors(),
        System.getProperty("os.name"),
        System.getProperty("os.arch"),
        System.getProperty("java.version"));
    if (plot.isPresent()) {
      Files.writeString(plot.get(), ResultsPlot.toSvg(results, documents));
    }
  }

  private static List<ComparedDatabase> availableDatabases(Arguments arguments) throws IOException {
    EnumSet<ComparedDatabase> databases = EnumSet.noneOf(ComparedDatabase.class);
    databases.addAll(
        arguments.choose(
            "--databases",
            arguments.commaSeparated("--databases"),
            ComparedDatabase.values(),
            ComparedDatabase::id));
    if (databases.stream().anyMatch(ComparedDatabase::isPouchDb)) {
      Optional<String> obstacle = DriverLauncher.preparePouchDb(arguments.has("--install"));
      if (obstacle.isPresent()) {
        System.err.println("PouchDB is skipped because " + obstacle.get());
        databases.removeIf(ComparedDatabase::isPouchDb);
      }
    }
    if (databases.isEmpty()) {
      throw arguments.error("none of the selected databases can run");
    }
    return new ArrayList<>(databases);
  }

  private void runTurn(String turn, List<ComparedDatabase> order) throws IOException {
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      Files.write(
          scratch.path().resolve(RoundRunner.INPUT), Lists.transform(people, Person::toLine));
      DriverLauncher launcher = new DriverLauncher(scratch.path().resolve("classes"));
      Map<ComparedDatabase, Long> firstAges = new HashMap<>();
      for (ComparedDatabase database : order) {
        Path folder = Files.createDirectory(scratch.path().resolve(database.id()));
        try (MeasuredProcess process =
            new MeasuredProcess(database, launcher.command(database), folder)) {
          for (Round round : rounds) {
            String prefix = turn + ": " + database.title() + ", " + round.id() + ": ";
            ExpectedContent content =
                new RoundRunner(database, round, process, folder, people, results)
                    .run(phase -> showProgress(prefix + phase));
            firstAges.putIfAbsent(database, content.read(0));
          }
        }
      }
      showProgress(turn + ": starts");
      for (int i = 0; i < STARTS_PER_TURN; i++) {
        for (ComparedDatabase database : order) {
          measureStart(
              database,
              launcher.command(database),
              scratch.path().resolve(database.id()),
              Objects.requireNonNull(firstAges.get(database)));
        }
      }
    }
  }

  /** Opens the store of the cold round in a new process, and reads the first document. */
  private void measureStart(
      ComparedDatabase database, List<String> command, Path folder, long expectedAge)
      throws IOException {
    try (MeasuredProcess process = new MeasuredProcess(database, command, folder)) {
      process.run("open " + Round.COLD.id());
      process.run("keys 0");
      process.run("read", expectedAge);
      Times times = process.times();
      results.add(Row.START, database, Round.COLD, (double) times.cpu());
      results.add(Row.START_ELAPSED, database, Round.COLD, (double) times.elapsed());
      process
          .residentBytes()
          .ifPresent(bytes -> results.add(Row.MEMORY, database, Round.COLD, (double) bytes));
      process.run("close");
    }
  }

  private void showProgress(String text) {
    System.err.printf(Locale.ROOT, "%4.0f s  %s%n", (System.nanoTime() - startNanos) / 1e9, text);
  }

  /**
   * Generates the documents. The range of the ages grows with the count, so that about 300
   * documents share an age in a large store too. Nitrite needs quadratic time to index the
   * documents of one value.
   */
  private static List<Person> generatePeople(int count) {
    List<Person> people = new ArrayList<>();
    for (Document document : BulkDocuments.generate(count, false)) {
      Person person = toPerson(document);
      people.add(person.withAge(person.age() + 100 * (people.size() / RoundRunner.FULL_SIZE)));
    }
    return people;
  }

  private static Person toPerson(Document document) {
    return new Person(
        document.text("_id").orElseThrow(),
        document.text("name").orElseThrow(),
        document.text("email").orElseThrow(),
        Math.toIntExact(document.int64("age").orElseThrow()),
        document.text("city").orElseThrow(),
        document.bool("active").orElseThrow(),
        List.of(document.text("tags.0").orElseThrow(), document.text("tags.1").orElseThrow()),
        document.text("note").orElseThrow());
  }
}
