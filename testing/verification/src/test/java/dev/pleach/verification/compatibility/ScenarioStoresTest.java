package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.verification.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets the earlier build write the stores of random scenarios of its model-based tester, and checks
 * that today's build shows the same documents and members. The stores are saved before the devices
 * have synced, so they contain unsent writes and concurrent removals.
 *
 * <p>{@code ScenarioWriter} in the resources runs the earlier build, and describes the saved files.
 * Only the repair of a named fault may change a result: list the difference in {@code
 * repaired-faults.txt} beside that file.
 */
@Tag("integration")
@Tag("long")
class ScenarioStoresTest {
  private static final String SEED_PROPERTY = "pleach.scenario.seed";

  /** The tester of the earlier build draws all of its features from this seed on. */
  private static final long FIRST_SEED = 27_000;

  private static final int SCENARIOS = 52;
  private static final int OCCURRENCES_MIN = 10;

  /** The time for which a result must last. It exceeds the delay of the jobs after a start. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(20);

  private static final Path RESOURCES =
      Repository.root().resolve("testing/verification/src/test/resources/scenarios");

  /** The files of the earlier build, which depend only on that build and on the writer. */
  private static Path output;

  static List<Long> seeds() {
    Long seed = Long.getLong(SEED_PROPERTY);
    return seed != null
        ? List.of(seed)
        : LongStream.range(FIRST_SEED, FIRST_SEED + SCENARIOS).boxed().toList();
  }

  @BeforeAll
  static void writeMissingScenarios(@TempDir Path classes) throws Exception {
    String jars = Build.EARLIER.classPath();
    Path source = RESOURCES.resolve("ScenarioWriter.java");
    String version = Digest.sha256(Files.readAllBytes(source)).hex().substring(0, 8);
    output = Build.EARLIER_JARS.resolveSibling("scenarios-" + version);
    List<String> missing =
        seeds().stream()
            .map(String::valueOf)
            .filter(seed -> !Files.exists(output.resolve(seed)))
            .toList();
    if (!missing.isEmpty()) {
      run("javac", List.of("-proc:none", "-cp", jars, "-d", classes.toString(), source.toString()));
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "--enable-native-access=ALL-UNNAMED",
                  "-Dpleach.signatures.remembered=20000",
                  "-cp",
                  classes + File.pathSeparator + jars,
                  "dev.pleach.test.model.ScenarioWriter",
                  output.toString()));
      arguments.addAll(missing);
      run("java", arguments);
    }
    if (seeds().size() == SCENARIOS) {
      assertCoverage();
    }
  }

  private static void assertCoverage() throws IOException {
    List<String> events = new ArrayList<>();
    for (long seed : seeds()) {
      events.addAll(Files.readAllLines(output.resolve(seed + "/events.txt")));
    }
    for (String event : List.of("removal", "erasure", "purge", "private folder", "public folder")) {
      assertThat(events.stream().filter(event::equals).count())
          .as("the number of scenarios with the event '%s'", event)
          .isGreaterThanOrEqualTo(OCCURRENCES_MIN);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void upgrade_storesOfAScenario_showWhatTheEarlierBuildShowed(long seed, @TempDir Path folder)
      throws IOException {
    GoldenData.copy(output.resolve(Long.toString(seed)), folder);
    Instant time = Instant.parse(Files.readString(folder.resolve("time.txt")).strip());
    try (StoredDevices devices = new StoredDevices(folder, time)) {
      devices.isolateNewDevices();
      Pleach owner = upgradeAll(seed, devices);
      if (Files.exists(folder.resolve("link.txt"))) {
        joinThroughTheFolder(seed, devices, Files.readString(folder.resolve("link.txt")).strip());
      }
      joinThroughThePeers(seed, devices, owner.databases().getFirst());
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          """
          %s
          The features and steps of the scenario:
          %s
          To repeat this failure:
          ./mvnw -pl testing/verification -am test -Dtest=ScenarioStoresTest -D%s=%d
          """
              .formatted(e, Files.readString(folder.resolve("steps.txt")), SEED_PROPERTY, seed),
          e);
    }
  }

  /** Starts all devices without connections, and returns the device of the owner. */
  private static Pleach upgradeAll(long seed, StoredDevices devices) throws IOException {
    List<Pleach> upgraded = new ArrayList<>();
    List<Runnable> assertions = new ArrayList<>();
    for (String name : Files.readAllLines(output.resolve(seed + "/devices.txt"))) {
      Pleach device = name.startsWith("host") ? devices.startHost(name) : devices.start(name);
      upgraded.add(device);
      assertions.add(comparison(seed, name, () -> VisibleState.describeWithAttachments(device)));
    }
    awaitLasting(devices, () -> assertions.forEach(Runnable::run));
    return upgraded.getFirst();
  }

  private static void joinThroughTheFolder(long seed, StoredDevices devices, String link)
      throws IOException {
    Pleach reader = devices.start("from-folder");
    reader.join(link);
    reader.syncThrough(StoredDevices.SYNC_FOLDER);
    awaitLasting(devices, comparison(seed, "from-folder", () -> VisibleState.describe(reader)));
    devices.stop(reader);
  }

  private static void joinThroughThePeers(long seed, StoredDevices devices, Database ofOwner)
      throws IOException {
    devices.connectAll();
    devices.pass(QUIET_PERIOD);
    InviteTerms terms = InviteTerms.of(Role.WRITE).withName(VisibleState.NEW_MEMBER);
    Pleach newcomer = devices.start("from-peers");
    newcomer.join(ofOwner.isPrivate() ? ofOwner.members().invite(terms) : ofOwner.invite());
    devices.connectAll();
    awaitLasting(devices, comparison(seed, "from-peers", () -> VisibleState.describe(newcomer)));
  }

  private static void awaitLasting(StoredDevices devices, Runnable assertion) {
    devices.await(assertion);
    devices.pass(QUIET_PERIOD);
    assertion.run();
  }

  /** Returns the assertion that a device differs from the earlier build only by repaired faults. */
  private static Runnable comparison(long seed, String device, Supplier<List<String>> state)
      throws IOException {
    List<String> earlier = Files.readAllLines(output.resolve(seed + "/" + device + ".txt"));
    String prefix = seed + " " + device + " ";
    List<String> repaired =
        Files.readAllLines(RESOURCES.resolve("repaired-faults.txt")).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.substring(line.indexOf(' ') + 1))
            .filter(difference -> difference.startsWith(prefix))
            .toList();
    return () -> {
      List<String> current = state.get();
      List<String> differences =
          Stream.concat(
                  subtract(earlier, current).map(line -> prefix + "-" + line),
                  subtract(current, earlier).map(line -> prefix + "+" + line))
              .toList();
      assertThat(differences)
          .withFailMessage(
              () ->
                  "%s differs from the earlier build in these lines:%n%s%nrepaired-faults.txt lists: %s"
                      .formatted(device, String.join("\n", differences), repaired))
          .containsExactlyInAnyOrderElementsOf(repaired);
    };
  }

  /** Removes one occurrence of each line of the second list. */
  private static Stream<String> subtract(List<String> lines, List<String> removed) {
    List<String> rest = new ArrayList<>(lines);
    removed.forEach(rest::remove);
    return rest.stream();
  }

  private static void run(String tool, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(arguments);
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", tool).toString());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String messages = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.waitFor()).as("the exit status after: %s", messages).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
