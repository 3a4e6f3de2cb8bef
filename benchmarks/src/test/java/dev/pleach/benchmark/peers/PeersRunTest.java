package dev.pleach.benchmark.peers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.benchmark.BadInputException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the options, tables and plot of the {@code peers} command. */
class PeersRunTest {
  private static final List<Figure> FIGURES =
      List.of(
          figure(Workload.TYPED, Peer.PLEACH, 30, 20, 25),
          figure(Workload.TYPED, Peer.YJS, 100, 100, 100),
          figure(Workload.TYPED, Peer.LORO, 50, 50, 50),
          figure(Workload.LIVE, Peer.PLEACH, 9),
          Figure.none(Workload.LIVE, Peer.YJS, "> 30 s"),
          Figure.none(Workload.LIVE, Peer.LORO, "wrong text"));

  @TempDir private Path folder;

  private static Figure figure(Workload workload, Peer peer, double... millis) {
    List<Double> all = java.util.Arrays.stream(millis).boxed().toList();
    return new Figure(workload, peer, all, all, 1_234, "");
  }

  @Test
  void theTableComparesWithTheBestOtherPeer() {
    assertThat(new Report(FIGURES).tables().replaceAll(" +", " "))
        .contains(
            "| typed: one person types, edit by edit | 0.50 | 25 ± 10 % | 100 ± 0 % | 50 ± 0 %")
        .contains("| | 9.0 (once) | > 30 s | wrong text |")
        .contains("| typed | 1,234 | 1,234 | 1,234 |");
  }

  @Test
  void thePlotHasEveryWorkload() {
    assertThat(new PeersPlot(new Report(FIGURES)).toSvg())
        .contains(Workload.TYPED.title(), Workload.LIVE.title(), ">0.50<", "loro");
  }

  /**
   * Tests a run with Pleach only. The task runs in a child process and needs no installed library.
   */
  @Test
  @Tag("long")
  void pleachAloneIsMeasuredAndSaysWhatIsMissing() throws IOException {
    Path trace = folder.resolve("trace.json");
    Typing.together(200).write(trace);
    Path out = folder.resolve("out.json");
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PeersRun.run(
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
            out.toString()),
        new PrintStream(text, true, UTF_8),
        new PrintStream(new ByteArrayOutputStream(), true, UTF_8));
    assertThat(text.toString(UTF_8)).contains("whole: live, in one piece").doesNotContain("failed");
    assertThat(Files.readString(out)).contains("peers.whole");
  }

  @Test
  void wrongArgumentsAreNamedWithTheRemedy() {
    Map.of(
            List.of("--rows", "typed,none"), "typed,told",
            List.of("--peers", "jjs"), "yjs",
            List.of("--rounds", "0"), "a positive integer",
            List.of("--out", "no/such/folder/x.json"), "an existing folder",
            List.of("--plot"), "needs a value",
            List.of("--fast"), "--help")
        .forEach(
            (arguments, remedy) ->
                assertThatThrownBy(() -> PeersOptions.of(arguments))
                    .isInstanceOf(BadInputException.class)
                    .hasMessageContaining(remedy));
  }
}
