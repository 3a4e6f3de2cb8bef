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
import org.junit.jupiter.params.provider.CsvSource;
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
  @CsvSource({
    "41080119, TREES+BLIND_ERASE+DROP_COLLECTION+SCHEMAS+ATTACHMENTS+WRITE_RULES+BANDWIDTH+ADDED_DEVICES+SIGN_OUTS+DEVICE_REMOVALS+RECOVERY+PRIVATE_HOST+HOST_LOSS+STORAGE_LIMITS+SELECTIONS",
    "41080668, BLIND_ERASE+PURGE+SUBSCRIPTIONS+INDEXES+ATTACHMENTS+LATE_JOINERS+FRAME_LOSS+ADDED_DEVICES+SIGN_OUTS+DEVICE_REMOVALS+LEAVING+RECOVERY+PRIVATE_HOST+HOST_LOSS+HOST_SCANS",
    "41080849, DELETE+TREES+MEMBERS+COPIED_STORES+STORED_RULES+THEFT",
    "41081889, UNDO+MISSING_COUNTER+ATTACHMENTS+CLOCKS+REPLACEMENTS+SIGN_OUTS+LEAVING+RECOVERY+THEFT",
    "41081892, TEXTS+UNDO+DROP_COLLECTION+FOLDER+LARGE_CALLS+IN_DOUBT_COMMITS",
    "12700271, TREES+SUBSCRIPTIONS+MEMBERS+FOLDER+CRASHES+PRIVATE_HOST+HOST_SCANS",
    "12710075, TRANSACTIONS+SUBSCRIPTIONS+RETENTION+UPSERTS+MARKS+REPLICATORS+ADDED_DEVICES+LEAVING+RECOVERY+PRIVATE_HOST+HOST_LOSS+HOST_SCANS",
    "12700119, DELETE+SUBSCRIPTIONS+FULL_DISK+DELETE_DATABASE+MARKS+REPLICATORS+WAITS+RECOVERY+PRIVATE_HOST+THEFT+HOST_SCANS",
    "12700132, SUBSCRIPTIONS+INDEXES+ATTACHMENTS+SNAPSHOTS+OLD_FORMAT+SIGN_OUTS+RECOVERY+PRIVATE_HOST+HOST_LOSS+STORAGE_LIMITS+SELECTIONS+HOST_SCANS",
    "3, LONG_PAUSES+FOLDER_JOINS",
    "20271394, TEXTS+UNDO+BLIND_ERASE+FOLDER",
    "4, LONG_PAUSES+DELAYED_JOINS",
    "8810062, DELETE+DROP_COLLECTION+DROP_EVERYWHERE+ATTACHMENTS+DELETE_DATABASE+MARKS+ADDED_DEVICES+DEVICE_REMOVALS+LEAVING+PRIVATE_HOST",
    "8341, TRANSACTIONS+FRAME_LOSS+LARGE_CALLS+ADDED_DEVICES+DEVICE_REMOVALS+LEAVING+RECOVERY+PRIVATE_HOST",
    "1000022, DROP_EVERYWHERE+CLOCKS+OLD_FORMAT+CONFLICT_HANDLER+REVERT+BANDWIDTH+ADDED_DEVICES+SIGN_OUTS+LEAVING",
    "1000028, DELETE+FOLDER+RETENTION+CONFLICT_HANDLER+DEVICE_REMOVALS",
    "1000343, FRAME_LOSS+EXPRESSIONS+WAITS+STORED_RULES+ADDED_DEVICES+SIGN_OUTS+DEVICE_REMOVALS+LEAVING",
    "2001752, TREES+DROP_EVERYWHERE+CLOCKS+OWN_DEVICES+ADDED_DEVICES+SIGN_OUTS+DEVICE_REMOVALS+RECOVERY+PRIVATE_HOST",
    "4001713, ERASE_COLLECTION+MEMBERS+LARGE_CALLS+MARKS+OWN_DEVICES+ADDED_DEVICES+SIGN_OUTS+DEVICE_REMOVALS+LEAVING+RECOVERY",
    "6000274, CLOCKS+ADMINS+REPLICATORS+SIGN_OUTS+DEVICE_REMOVALS+LEAVING+RECOVERY",
    "6000057, TEXTS+MISSING_COUNTER+SCHEMAS+CRASHES+LARGE_CALLS+REPLICATORS+ADDED_DEVICES+SIGN_OUTS+DEVICE_REMOVALS+LEAVING+RECOVERY+PRIVATE_HOST",
    "9102471, TEXTS+BLIND_ERASE+SUBSCRIPTIONS+ATTACHMENTS+FRAME_LOSS+REPLACEMENTS+OWN_DEVICES+SIGN_OUTS+PRIVATE_HOST+HOST_LOSS",
    "9102818, TEXTS+ERASE_COLLECTION+SUBSCRIPTIONS+INDEXES+ONLINE",
    "9103296, UNDO+PARTIAL_DEVICE+SCHEMAS+INDEXES+OWN_DEVICES+WAITS",
    "9103481, TRANSACTIONS+UNDO+ERASE+FOLDER+OWN_DEVICES+DEVICE_REMOVALS+LEAVING+RECOVERY",
    "9101685, DROP_EVERYWHERE+LARGE_CALLS+DELETE_DATABASE+REPLACEMENTS",
    "20955, SCHEMAS+CRASHES+FRAME_LOSS+ADMINS+REPLICATORS",
    "20947, DROP_COLLECTION+MEMBERS+WAITS",
    "20645, SCHEMAS+IN_DOUBT_COMMITS",
    "314, DELETE+TEXTS+UNDO+UPSERTS",
    "21671, SUBSCRIPTIONS+HOSTING+RETENTION+OLD_FORMAT+SEQUENTIAL+UPSERTS",
    "198, UNDO+REVERT",
    "21721, TEXTS+UNDO+HOSTING+UPSERTS+BANDWIDTH",
    "199, UNDO+REVERT",
    "19, BANDWIDTH",
    "104, DROP_EVERYWHERE+FOLDER+CRASHES+IN_DOUBT_COMMITS+BANDWIDTH",
    "90079, DROP_COLLECTION+LIVE_QUERIES+DECIMALS+OWN_DEVICES+ADMINS+IN_DOUBT_COMMITS",
    "70411, TRANSACTIONS+MEMBERS+DROP_COLLECTION+LIVE_QUERIES+SUBSCRIPTIONS",
    "1010, TRANSACTIONS+PURGE+MEMBERS+LIVE_QUERIES+RETENTION+DELETE_DATABASE+BANDWIDTH",
    "50404, PURGE+SUBSCRIPTIONS+MEMBERS+LIVE_QUERIES",
    "51826, BLIND_ERASE+DROP_EVERYWHERE+SUBSCRIPTIONS+MEMBERS+CLOCKS",
    "52080, SUBSCRIPTIONS+MEMBERS+RETENTION+REVERT+IN_DOUBT_COMMITS+BANDWIDTH",
    "52165, ERASE+SUBSCRIPTIONS+MEMBERS+CRASHES+LARGE_CALLS",
    "54003, MEMBERS+LIVE_QUERIES+CRASHES+FRAME_LOSS+DELETE_DATABASE+ADMINS",
    "60526, ERASE+PURGE+ERASE_COLLECTION+MEMBERS+SNAPSHOTS+CONFLICT_HANDLER+DELETE_DATABASE+REVERT",
    "60544, TEXTS+ERASE+PURGE+MEMBERS+LIVE_QUERIES+REPLICATORS",
    "61632, TRANSACTIONS+BLIND_ERASE+ERASE_COLLECTION+SUBSCRIPTIONS+MEMBERS+LIVE_QUERIES+CONFLICT_HANDLER+IN_DOUBT_COMMITS",
    "61754, TRANSACTIONS+SUBSCRIPTIONS+MEMBERS+SCHEMAS+FRAME_LOSS+RETENTION+WAITS",
    "61859, SUBSCRIPTIONS+MEMBERS+SCHEMAS+INDEXES+WAITS",
    "62128, TRANSACTIONS+DROP_COLLECTION+DROP_EVERYWHERE+SUBSCRIPTIONS+MEMBERS",
    "104, DELETE+ERASE+DROP_EVERYWHERE+SUBSCRIPTIONS+MEMBERS",
    "192, OPERATORS+TRANSACTIONS+SUBSCRIPTIONS+RETENTION",
    "22, UNDO+ATTACHMENTS+CLOCKS+RETENTION+LARGE_CALLS+DECIMALS",
    "1141, TRANSACTIONS+PURGE+DROP_EVERYWHERE+MEMBERS+HOSTING+SNAPSHOTS+REVERT+DECIMALS",
    "2, DELETE+TEXTS+UNDO+PURGE+LIVE_QUERIES+LARGE_CALLS",
    "33, DELETE+TEXTS+UNDO+PURGE+REVERT",
    "40, DELETE+TEXTS+UNDO+PURGE+REVERT",
    "74, DELETE+TEXTS+UNDO+PURGE+REVERT",
    "121, DELETE+TEXTS+UNDO+PURGE+REVERT",
    "2060, DELETE+UNDO+PURGE+MEMBERS+FULL_DISK+RETENTION+DECIMALS",
    "2144, DELETE+UNDO+DROP_EVERYWHERE+MEMBERS+FOLDER+REVERT+DECIMALS",
    "94500033, DELETE+TRANSACTIONS+MEMBERS+LIVE_QUERIES+ADMINS+ADDED_DEVICES+RECOVERY+PRIVATE_HOST+THEFT"
  })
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
