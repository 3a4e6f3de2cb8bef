package dev.pleach.android;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.android.tour.Tour;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the {@link ReleaseApp} on Android's runtime. The compared output includes the log, so a
 * failure that Pleach only logs fails a test too.
 */
@Tag("soak")
@EnabledIfSystemProperty(named = Art.PROPERTY, matches = "true")
class ReleaseOnArtTest {
  private static final String TOUR = " " + Tour.class.getName() + " ";
  private static final String HEDGE = "{\"_id\":\"hedge\",\"title\":\"trim the hedge\"}";

  private static ReleaseApp app;
  private static String art;
  private static String compiledArt;

  private IsolatedNetwork network;

  @BeforeAll
  @Timeout(1200)
  static void install(@TempDir Path folder) throws Exception {
    app = ReleaseApp.build(folder);
    art = Art.install(app.dex(), folder.resolve("installed"), Art.VERIFY_ONLY);
    compiledArt = Art.install(app.dex(), folder.resolve("compiled"), app.profileOptions());
  }

  @BeforeEach
  void createNetwork(@TempDir Path folder) throws IOException {
    network = new IsolatedNetwork(folder);
  }

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  /** Turkish has another case mapping for the letter "i", and Arabic has other digits. */
  @ParameterizedTest
  @CsvSource({
    "jvm, en, values",
    "art, en, values",
    "art, tr, values",
    "art, ar, values",
    "jvm, en, devices",
    "art, en, devices",
    "art, ar, devices",
    "compiled, en, values",
    "compiled, en, devices"
  })
  void tour_printsTheExpectedResults(String runtime, String language, String part)
      throws IOException {
    String command =
        Map.of("art", art, "compiled", compiledArt, "jvm", app.jvmCommand()).get(runtime);
    assertThat(
            network.run(
                command
                    + " -Duser.language="
                    + language
                    + " -Duser.locale="
                    + language
                    + TOUR
                    + part))
        .isEqualTo(Files.readString(Path.of("src/test/resources/tour-" + part + ".txt")).strip());
  }

  /** ART logs each method that its JIT compiler translates, and the profile must leave few. */
  @Test
  void baselineProfile_coversTheFrequentMethods() throws IOException {
    network.run(art + TOUR + "measure encrypt");
    assertThat(countJitCompilations(compiledArt)).isLessThan(countJitCompilations(art) / 5);
  }

  private long countJitCompilations(String command) throws IOException {
    return network
        .run("env ANDROID_LOG_TAGS='*:i' " + command + " -verbose:jit" + TOUR + "measure unlock")
        .lines()
        .filter(line -> line.contains("JIT added"))
        .count();
  }

  @Test
  void javaSample_withoutPlatformChaCha20_syncsRecordsAndSealedTypes() throws IOException {
    assertThat(network.run(art + " " + SampleApp.class.getName() + " \"$PWD\""))
        .contains(AndroidBuildTest.SAMPLE_OUTPUT);
  }

  @Test
  void kotlinSample_keepsDefaultValuesAndStoredNames() throws IOException {
    assertThat(network.run(art + " " + AndroidBuildTest.KOTLIN_MAIN))
        .isEqualTo(AndroidBuildTest.KOTLIN_OUTPUT.strip());
  }

  @Test
  void kotlinExtension_suspendsAndEmitsLiveResults() throws IOException {
    assertThat(network.run(art + " dev.pleach.android.coroutines.CoroutineSampleKt"))
        .isEqualTo(
            """
            pleach:
            [Todo(id=hedge, quantity=1, visible=true)]
            [Todo(id=hedge, quantity=1, visible=false)]""");
  }

  /** A node that listens only on loopback cannot be discovered, so the link's address is used. */
  @ParameterizedTest
  @ValueSource(strings = {"/ip4/127.0.0.1/tcp/4001", "/ip4/127.0.0.1/tcp/4001/ws"})
  void join_privateDatabaseOfJvmNode_syncsInBothDirections(String address) throws IOException {
    network.startNode(address);
    network.client("database create --private");
    insertHedge();
    String link = network.client("database invite --role write", "link");
    assertSyncs("join " + Art.quote(link));
  }

  @Test
  void discover_jvmNodeInIpv4Network_syncsInBothDirections() throws IOException {
    network.startNode("/ip4/10.9.0.1/tcp/4001");
    String id = network.client("database create --public", "address");
    insertHedge();
    assertSyncs("discover " + id);
  }

  private void insertHedge() throws IOException {
    network.client("collection create todos");
    network.client("doc insert todos " + Art.quote(HEDGE));
  }

  private void assertSyncs(String tourArguments) throws IOException {
    assertThat(network.run(art + TOUR + tourArguments))
        .isEqualTo("read: " + HEDGE + "\nconfirmed: true");
    assertThat(network.client("doc find todos")).contains("\"vm\":\"Dalvik\"");
  }
}
