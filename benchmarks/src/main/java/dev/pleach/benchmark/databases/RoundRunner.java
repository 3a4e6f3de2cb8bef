package dev.pleach.benchmark.databases;

import dev.pleach.benchmark.databases.MeasuredProcess.Times;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Defines the work of one round, which is the same for all databases. The runner sends the steps to
 * a process, records the times, and checks the results. Each instance is used once.
 */
final class RoundRunner {
  /** The file of the documents, in the parent of the folders of the processes. */
  static final String INPUT = "people.tsv";

  private static final String EXPORT = "export.jsonl";
  private static final int BATCH_SIZE = 1_000;
  private static final int PAGE_SIZE = 20;

  /** The size from which the numbers of reads, updates, pages and edits no longer grow. */
  static final int FULL_SIZE = 20_000;

  private final ComparedDatabase database;
  private final Round round;
  private final MeasuredProcess process;
  private final Path folder;
  private final List<Person> people;
  private final Results results;
  private final ExpectedContent expected;
  private final Random random = new Random(1);

  RoundRunner(
      ComparedDatabase database,
      Round round,
      MeasuredProcess process,
      Path folder,
      List<Person> people,
      Results results) {
    this.database = database;
    this.round = round;
    this.process = process;
    this.folder = folder;
    this.people = people;
    this.results = results;
    this.expected = new ExpectedContent(people);
  }

  /**
   * Runs the round in a new store, and returns the final content of that store. The consumer
   * receives the name of each phase.
   */
  ExpectedContent run(Consumer<String> progress) throws IOException {
    progress.accept("insert");
    process.run("open " + round.id());
    process.run("prepare ../" + INPUT);
    double elapsed =
        measure(Row.INSERT, "insert " + people.size() + " " + BATCH_SIZE, people.size(), 0);
    results.add(Row.INSERT_ELAPSED, database, round, elapsed);
    if (database.syncs()) {
      progress.accept("sync");
      syncAndEdit();
    }

    progress.accept("reads and updates");
    int[] reads = sendKeys(randomNumbers(20_000));
    measure(Row.READ, "read", reads.length, expected.read(reads));

    int[] updates = sendKeys(randomNumbers(round.updates()));
    results.add(
        Row.UPDATE_ELAPSED, database, round, measure(Row.UPDATE, "update", updates.length, 0));
    expected.update(updates);

    if (database.hasIndexes()) {
      progress.accept("index and pages");
      process.run("createIndex");
      int[] ages = sendKeys(randomNumbers(1_000).map(number -> people.get(number).age()));
      measure(Row.PAGE, "page " + PAGE_SIZE, ages.length, expected.page(PAGE_SIZE, ages));
    }

    checkContent("export");
    process.run("close");
    return expected;
  }

  private void syncAndEdit() throws IOException {
    process.run("openCopy " + round.id() + "-copy");
    measure(Row.SYNC, "sync", people.size(), people.size());
    if (database.hasLiveEdits()) {
      process.run("watch");
      int[] edits = sendKeys(randomNumbers(300));
      double elapsed = measure(Row.EDIT, "edit", edits.length, expected.update(edits));
      results.add(Row.EDIT_ELAPSED, database, round, elapsed);
    }
    checkContent("exportCopy");
    process.run("closeCopy");
  }

  /** Records the CPU time of a step per operation, and returns the elapsed time per operation. */
  private double measure(Row row, String step, int operations, long result) throws IOException {
    Times before = process.times();
    process.run(step, result);
    Times after = process.times();
    results.add(row, database, round, (double) (after.cpu() - before.cpu()) / operations);
    return (double) (after.elapsed() - before.elapsed()) / operations;
  }

  /** Returns the numbers of random documents. A small store gets proportionally fewer numbers. */
  private IntStream randomNumbers(int fullCount) {
    int count = Math.max(1, fullCount * Math.min(people.size(), FULL_SIZE) / FULL_SIZE);
    return random.ints(count, 0, people.size());
  }

  private int[] sendKeys(IntStream stream) throws IOException {
    int[] keys = stream.toArray();
    process.run(
        IntStream.of(keys)
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(" ", "keys ", "")));
    return keys;
  }

  private void checkContent(String step) throws IOException {
    process.run(step + " " + EXPORT);
    expected.check(database.title(), Files.readAllLines(folder.resolve(EXPORT)));
    Files.delete(folder.resolve(EXPORT));
  }
}
