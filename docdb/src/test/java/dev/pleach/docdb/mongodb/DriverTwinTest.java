package dev.pleach.docdb.mongodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.docdb.mongodb.BuilderComparison.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a builder call does what the same call does with MongoDB's Java driver and a real
 * server, unless one side refuses the call. Reflection finds the builders, so a new builder is
 * compared at once. Each builder receives every {@link BuilderArgument} with which both calls
 * compile. The test writes all results to {@code target/driver-twin/results.txt}.
 *
 * <p>The test needs the same MongoDB as {@link MongoInteropTest}.
 */
@Tag("interop")
class DriverTwinTest {
  private static final int CALLS_MIN = 2_700;
  private static final int SAME_CALLS_MIN = 1_300;
  private static final Path OUTPUT = CaseFolder.ROOT.resolve("docdb/target/driver-twin");
  private static final Path REFUSALS = CaseFolder.RESOURCES.resolve("refused-calls.txt");

  private static List<BuilderComparison> comparisons = List.of();

  @BeforeAll
  static void compareAllCalls(@TempDir Path folder) throws IOException {
    Optional<Path> executable = MongoServer.findExecutable();
    if (executable.isEmpty()) {
      System.out.println(MongoServer.SKIP_MESSAGE);
      return;
    }
    List<BuilderComparison> results = new ArrayList<>();
    try (var server = MongoServer.start(executable.get(), folder);
        var pleach = new PleachBuilderRunner()) {
      var mongo = new MongoBuilderRunner(server.client().getDatabase("builders"));
      for (BuilderCall call : BuilderCall.generateAll()) {
        long id = results.size() + 1L;
        results.add(new BuilderComparison(call, mongo.run(call, id), pleach.run(call, id)));
      }
    }
    comparisons = List.copyOf(results);
    writeResults();
  }

  private static void writeResults() throws IOException {
    // A message may quote an unpaired surrogate, which getBytes replaces.
    String text =
        comparisons.stream()
            .map(result -> result.outcome() + " " + result + "\n")
            .collect(joining());
    Files.write(Files.createDirectories(OUTPUT).resolve("results.txt"), text.getBytes(UTF_8));
    System.out.println(
        comparisons.size()
            + " builder calls: "
            + comparisons.stream()
                .collect(groupingBy(BuilderComparison::outcome, TreeMap::new, counting())));
  }

  @BeforeEach
  void requireServer() {
    assumeTrue(MongoServer.findExecutable().isPresent(), MongoServer.SKIP_MESSAGE);
  }

  private static List<BuilderComparison> withOutcome(Outcome outcome) {
    return comparisons.stream().filter(result -> result.outcome() == outcome).toList();
  }

  @Test
  void calls_thatSucceedOnBothSides_haveTheSameEffect() {
    Set<String> accepted =
        AcceptedDifference.ALL.stream()
            .flatMap(difference -> difference.calls().stream())
            .collect(toSet());

    assertThat(withOutcome(Outcome.DIFFERENT))
        .filteredOn(result -> !accepted.contains(result.call().toString()))
        .as("calls that silently differ from MongoDB")
        .isEmpty();
  }

  @Test
  void acceptedDifferences_allCalls_stillDiffer() {
    List<String> different =
        withOutcome(Outcome.DIFFERENT).stream().map(result -> result.call().toString()).toList();

    for (AcceptedDifference accepted : AcceptedDifference.ALL) {
      assertThat(accepted.calls())
          .as("remove the calls that no longer differ from: %s", accepted.reason())
          .isSubsetOf(different);
    }
  }

  @Test
  void calls_thatOnlyPleachRefuses_areTheRecordedCalls() throws IOException {
    List<BuilderCall> refused =
        withOutcome(Outcome.ONLY_PLEACH_REFUSES).stream().map(BuilderComparison::call).toList();
    Path current =
        Files.writeString(OUTPUT.resolve(REFUSALS.getFileName()), RecordedRefusals.format(refused));
    Set<String> recorded = RecordedRefusals.parse(Files.readString(REFUSALS));
    String command = "cp " + current + " " + REFUSALS;

    assertThat(withOutcome(Outcome.ONLY_PLEACH_REFUSES))
        .filteredOn(result -> !recorded.contains(result.call().toString()))
        .as("new refusals; if none of these calls has worked before, run: %s", command)
        .isEmpty();
    recorded.removeAll(refused.stream().map(BuilderCall::toString).collect(toSet()));
    assertThat(recorded).as("calls that Pleach no longer refuses; run: %s", command).isEmpty();
  }

  @Test
  void comparison_ofAllBuilders_coversEnoughCalls() {
    assertThat(comparisons.size()).isGreaterThanOrEqualTo(CALLS_MIN);
    assertThat(withOutcome(Outcome.SAME).size()).isGreaterThanOrEqualTo(SAME_CALLS_MIN);
  }
}
