package dev.pleach.benchmark.peers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.benchmark.support.BadInputException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Tests the options, tables and plot of the {@code peers} command. */
class PeersRunTest {
  private static final List<PeerResult> FIGURES =
      List.of(
          figure(Workload.TYPED, PeerLibrary.PLEACH, 30, 20, 25),
          figure(Workload.TYPED, PeerLibrary.YJS, 100, 100, 100),
          figure(Workload.TYPED, PeerLibrary.LORO, 50, 50, 50),
          figure(Workload.LIVE, PeerLibrary.PLEACH, 9),
          PeerResult.failed(Workload.LIVE, PeerLibrary.YJS, "> 30 s"),
          PeerResult.failed(Workload.LIVE, PeerLibrary.LORO, "wrong text"));

  @TempDir private Path folder;

  private static PeerResult figure(Workload workload, PeerLibrary peer, double... millis) {
    List<Double> all = java.util.Arrays.stream(millis).boxed().toList();
    return new PeerResult(workload, peer, all, all, 1_234, "");
  }

  @Test
  void tables_ratio_comparesWithTheFastestOtherLibrary() {
    assertThat(new Report(FIGURES).tables().replaceAll(" +", " "))
        .contains(
            "| typed: type a long text edit by edit, and save | 0.50 | 25 ± 10 % (3) | 100 ± 0 % (3) | 50 ± 0 % (3)")
        .contains("| | 9.0 (1) | > 30 s | wrong text |")
        .contains("| typed | 1,234 | 1,234 | 1,234 |");
  }

  @Test
  void verifier_reorderedText_isAcceptedOnlyForInsertsAtOnePosition() {
    assertThat(RoundRunner.verifier("ab", Workload.LIVE.allowsAnyOrder(List.of())))
        .accepts("ab")
        .rejects("ba");
    assertThat(RoundRunner.verifier("ab", Workload.CROWD.allowsAnyOrder(List.of())))
        .accepts("ba")
        .rejects("a", "abb");
  }

  @Test
  void plot_containsEveryWorkload() {
    assertThat(new PeersPlot(new Report(FIGURES)).toSvg())
        .contains(Workload.TYPED.title(), Workload.LIVE.title(), ">0.50<", "loro");
  }

  /**
   * Tests a run with Pleach only. The task runs in a child process and needs no installed library.
   */
  @Test
  @Tag("long")
  @Tag("extended")
  void run_pleachOnly_printsAndWritesResults() throws IOException {
    Path trace = folder.resolve("trace.json");
    TypingHistoryGenerator.liveCollaboration(200).write(trace);
    Path out = folder.resolve("out.json");
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PeersRun.run(
        PeersRun.COMMAND.parse(
            List.of(
                "--rows",
                "whole",
                "--peers",
                "pleach",
                "--rounds",
                "2",
                "--trace",
                trace.toString(),
                "--out",
                out.toString())),
        new PrintStream(text, true, UTF_8),
        new PrintStream(new ByteArrayOutputStream(), true, UTF_8));
    assertThat(text.toString(UTF_8))
        .contains("whole: apply two writers' edits at once")
        .doesNotContain("failed");
    assertThat(Files.readString(out)).contains("peers.whole");
  }

  @Test
  void options_core_selectsEveryCoreRowButIsNoDefault() {
    assertThat(PeersOptions.of(PeersRun.COMMAND.parse(List.of("--rows", "core"))).workloads())
        .containsExactlyElementsOf(Workload.CORE);
    assertThat(PeersOptions.of(PeersRun.COMMAND.parse(List.of())).workloads())
        .doesNotContainAnyElementsOf(Workload.CORE);
  }

  @Test
  void history_scale_multipliesTheSizeAndRepeatsARecording() {
    History recording = TypingHistoryGenerator.scattered(5);

    assertThat(Workload.BATCHED.history(List.of(recording), 0.01).edits()).isEqualTo(60);
    assertThat(Workload.VERIFIED.history(List.of(recording), 10).text())
        .isEqualTo(recording.text().repeat(10));
  }

  @Test
  @Tag("long")
  void run_coreRowsAtATinyScale_printsOneTableOfCheckedResults() throws IOException {
    Path trace = folder.resolve("trace.json");
    TypingHistoryGenerator.singleWriter(20).write(trace);

    String output = run("--rows", "verified,numbers", "--trace", trace.toString());

    assertThat(output)
        .containsPattern("verified: .* [\\d.,]+ \\(1\\)")
        .containsPattern("numbers: memory of a list, KB .* [\\d.,]+ \\(1\\)")
        .doesNotContain("Bytes that", "skipped");
  }

  @Test
  @ResourceLock(Resources.SYSTEM_PROPERTIES)
  void run_withoutRecording_namesTheSkippedRowsInOneLine() throws IOException {
    Properties original = (Properties) System.getProperties().clone();
    System.setProperty("pleach.traces", folder.toString());
    try {
      assertThat(run("--rows", "verified,hashed").lines().filter(line -> line.contains("hashed")))
          .singleElement(STRING)
          .contains("PLEACH_TRACES", "verified, hashed");
    } finally {
      System.setProperties(original);
    }
  }

  /** Runs one round of Pleach at a tiny scale, and returns the progress and the tables. */
  private static String run(String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--peers", "pleach", "--rounds", "1", "--scale", "0.01"));
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, UTF_8);
    PeersRun.run(PeersRun.COMMAND.parse(all), out, out);
    return text.toString(UTF_8);
  }

  @Test
  void options_invalidArguments_reportTheRemedy() {
    Map.of(
            List.of("--rows", "typed,none"), "typed,saved",
            List.of("--peers", "jjs"), "yjs",
            List.of("--rounds", "0"), "a positive integer",
            List.of("--out", "no/such/folder/x.json"), "an existing folder",
            List.of("--budget", "soon"), "a positive integer",
            List.of("--plot"), "needs a value",
            List.of("--scale", "10"), "--rows core",
            List.of("--rows", "core", "--scale", "0"), "above 0",
            List.of("--fast"), "--help")
        .forEach(
            (arguments, remedy) ->
                assertThatThrownBy(() -> PeersOptions.of(PeersRun.COMMAND.parse(arguments)))
                    .isInstanceOf(BadInputException.class)
                    .hasMessageContaining(remedy));
  }
}
