package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests Pleach against the model with scenarios from fixed seeds. */
class ModelTest {
  private static final int CANDIDATE_SEEDS = Scenario.FIRST_SEED_WITH_SCANS + 3_000;
  private static final int FIRST_SEEDS = 8;
  private static final int SEARCH_SCENARIOS_MAX = 500;

  /** Selects few seeds whose scenarios together contain every compatible pair of features. */
  static LongStream seeds() {
    List<Set<Set<Feature>>> uncovered =
        LongStream.range(0, CANDIDATE_SEEDS)
            .mapToObj(seed -> pairsOf(Scenario.featuresOf(seed)))
            .toList();
    LongStream.Builder seeds = LongStream.builder();
    for (int end :
        List.of(
            Scenario.FIRST_SEED_WITH_RULES,
            Scenario.FIRST_SEED_WITH_ACCOUNTS,
            Scenario.FIRST_SEED_WITH_HOST_LOSS,
            Scenario.FIRST_SEED_WITH_JOINS,
            Scenario.FIRST_SEED_WITH_STORAGE,
            Scenario.FIRST_SEED_WITH_THEFT,
            Scenario.FIRST_SEED_WITH_STATUS_BARS,
            CANDIDATE_SEEDS)) {
      List<Set<Set<Feature>>> candidates = uncovered.subList(0, end);
      while (!candidates.stream().allMatch(Set::isEmpty)) {
        Set<Set<Feature>> best =
            Set.copyOf(Collections.max(candidates, Comparator.comparingInt(Set::size)));
        seeds.add(uncovered.indexOf(best));
        uncovered.forEach(pairs -> pairs.removeAll(best));
      }
    }
    return seeds.build();
  }

  /** Returns the seeds of every CI run. The first seeds contain the most pairs. */
  static LongStream firstSeeds() {
    return seeds().limit(FIRST_SEEDS);
  }

  static LongStream remainingSeeds() {
    return seeds().skip(FIRST_SEEDS);
  }

  private static Set<Set<Feature>> pairsOf(Set<Feature> features) {
    return features.stream()
        .flatMap(
            one ->
                features.stream()
                    .filter(other -> other != one && other.isCompatibleWith(one))
                    .map(other -> EnumSet.of(one, other)))
        .collect(Collectors.toCollection(HashSet::new));
  }

  static List<KnownFailure> knownFailures() {
    return KnownFailure.ALL;
  }

  @Tag("long")
  @Test
  void fixedSeeds_drawEveryPairOfFeatures() {
    assertThat(
            seeds()
                .boxed()
                .flatMap(seed -> pairsOf(Scenario.draw(seed).features()).stream())
                .collect(Collectors.toSet()))
        // A late link changes only the setup of a recovery, so ShortScenariosTest suffices.
        .isEqualTo(pairsOf(EnumSet.complementOf(EnumSet.of(Feature.LATE_LINK))));
  }

  @Test
  void exemptions_quoteTheGuarantees() throws IOException {
    String page =
        Files.readString(Path.of("../../docs/explanation/guarantees.md")).replaceAll("\\s+", " ");

    assertThat(page).contains(Stream.of(Exemption.values()).map(one -> one.sentence).toList());
  }

  @Test
  void everyCause_hasOneExample() {
    assertThat(KnownFailure.ALL).map(KnownFailure::cause).containsExactlyInAnyOrder(Cause.values());
  }

  @Test
  void everyKnownFailure_hasAnId() {
    assertThat(KnownFailure.ALL).map(KnownFailure::id).allMatch(id -> id.matches("KF-\\d+"));
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("firstSeeds")
  void scenario_hasNoUnknownFailure(long seed) {
    ModelTester.findUnknownFailure(Scenario.draw(seed))
        .ifPresent(
            report -> {
              throw new AssertionError(report);
            });
  }

  @Tag("long")
  @Tag("extended")
  @ParameterizedTest
  @MethodSource("remainingSeeds")
  void scenario_ofARemainingSeed_hasNoUnknownFailure(long seed) {
    scenario_hasNoUnknownFailure(seed);
  }

  @Tag("long")
  @Tag("extended")
  @ParameterizedTest
  @CsvFileSource(resources = "/seeds-of-repaired-faults.csv")
  void scenario_thatHasFoundAFault_passes(long seed, String features) {
    assertThat(ModelTester.findUnknownFailure(Scenario.draw(seed, Feature.parse(features))))
        .isEmpty();
  }

  /** The search goes beyond the listed seed, because a change of timing may alter a run. */
  @Tag("long")
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("knownFailures")
  void knownFailure_isFoundAgain(KnownFailure known) {
    if (known.exampleSeed().isEmpty()) {
      assertThat(known.executeScript().violations().keySet())
          .as("the violations in the script of %s", known)
          .contains(known.example())
          .allMatch(KnownFailure::isKnown);
      return;
    }
    long first = known.exampleSeed().getAsLong();
    boolean isFound =
        LongStream.range(first, first + SEARCH_SCENARIOS_MAX)
            .mapToObj(seed -> Run.execute(Scenario.draw(seed, known.exampleFeatures())))
            .anyMatch(outcome -> outcome.violations().containsKey(known.example()));

    assertThat(isFound)
        .as("%s no longer occurs; remove it from known-failures.txt", known)
        .isTrue();
  }

  /** Hash codes and the order of immutable sets differ between JVMs, but not within one. */
  @Tag("long")
  @Tag("integration")
  @Tag("extended")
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
