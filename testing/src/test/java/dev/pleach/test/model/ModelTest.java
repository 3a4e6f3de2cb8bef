package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests Pleach against the model with scenarios from fixed seeds. */
class ModelTest {
  private static final int SCENARIOS = 44;
  private static final int SEARCH_SCENARIOS_MAX = 500;

  static LongStream seeds() {
    // The first seeds may omit a feature, so the first seed that draws each feature is added.
    LongStream firstOfEachFeature =
        Stream.of(Feature.values())
            .mapToLong(
                feature ->
                    LongStream.range(0, SEARCH_SCENARIOS_MAX)
                        .filter(seed -> Scenario.draw(seed).features().contains(feature))
                        .findFirst()
                        .orElseThrow());
    return LongStream.concat(LongStream.range(0, SCENARIOS), firstOfEachFeature).distinct();
  }

  static List<KnownFailure> knownFailures() {
    return KnownFailure.ALL;
  }

  @Test
  void fixedSeeds_drawEveryFeature() {
    assertThat(seeds().boxed().flatMap(seed -> Scenario.draw(seed).features().stream()))
        .contains(Feature.values());
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("seeds")
  void scenario_hasNoUnknownFailure(long seed) {
    ModelTester.findUnknownFailure(Scenario.draw(seed))
        .ifPresent(
            report -> {
              throw new AssertionError(report);
            });
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "104, DELETE+ERASE+DROP_EVERYWHERE+SUBSCRIPTIONS+MEMBERS",
    "192, OPERATORS+TRANSACTIONS+SUBSCRIPTIONS+RETENTION",
    "22, UNDO+ATTACHMENTS+CLOCKS+RETENTION+LARGE_CALLS+DECIMALS",
    "1141, TRANSACTIONS+PURGE+DROP_EVERYWHERE+MEMBERS+HOSTING+SNAPSHOTS+REVERT+DECIMALS",
    "2060, DELETE+UNDO+PURGE+MEMBERS+FULL_DISK+RETENTION+DECIMALS",
    "2144, DELETE+UNDO+DROP_EVERYWHERE+MEMBERS+FOLDER+REVERT+DECIMALS"
  })
  void scenario_thatHasFoundAFault_passes(long seed, String features) {
    assertThat(Run.execute(Scenario.draw(seed, Feature.parse(features))).violations()).isEmpty();
  }

  /** The search goes beyond the listed seed, because a change of timing may alter a run. */
  @Tag("long")
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("knownFailures")
  void knownFailure_isFoundAgain(KnownFailure known) {
    boolean isFound =
        LongStream.range(known.exampleSeed(), known.exampleSeed() + SEARCH_SCENARIOS_MAX)
            .mapToObj(seed -> Run.execute(Scenario.draw(seed, known.exampleFeatures())))
            .anyMatch(outcome -> outcome.violations().containsKey(known.invariants().get(0)));

    assertThat(isFound)
        .as("%s no longer occurs; remove it from known-failures.txt", known)
        .isTrue();
  }

  /** Hash codes and the order of immutable sets differ between JVMs, but not within one. */
  @Tag("long")
  @Tag("integration")
  @Test
  void sameSeed_inAnotherJvm_givesTheSameRun() throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath =
        System.getProperty("jdk.module.path", "")
            + System.getProperty("path.separator")
            + System.getProperty("java.class.path");
    Process other =
        new ProcessBuilder(
                java, "-XX:TieredStopAtLevel=1", "-cp", classPath, ModelTest.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();

    String localHashes = traceHashes();

    assertThat(new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .isEqualTo(localHashes);
    assertThat(other.waitFor()).isZero();
  }

  private static String traceHashes() {
    return LongStream.range(0, 4)
        .mapToObj(seed -> Scenario.draw(seed, Feature.parse("MEMBERS+FOLDER+TRANSACTIONS+ERASE")))
        .map(scenario -> Run.execute(scenario).traceHash().hex())
        .collect(Collectors.joining(" "));
  }

  /** Prints the hashes for {@link #sameSeed_inAnotherJvm_givesTheSameRun}. */
  public static void main(String[] arguments) {
    System.out.print(traceHashes());
  }
}
