package dev.pleach.benchmark.crowd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.benchmark.support.BadInputException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the load test {@link CrowdFigures} and its options. */
class CrowdFiguresTest {
  @Test
  @Tag("long")
  @Tag("extended")
  void run_withChurnAndRestart_losesNoWrite(@TempDir Path folder) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("--folder", folder.toString(), "--restart"));
    arguments.addAll(
        List.of(
            "--devices 12 --databases 5 --in-use 2 --minutes 0.1 --interval 3 --churn 2"
                .split(" ")));
    ByteArrayOutputStream printed = new ByteArrayOutputStream();

    boolean succeeded =
        CrowdFigures.run(
            CrowdOptions.of(CrowdFigures.COMMAND.parse(arguments)),
            new PrintStream(printed, true, StandardCharsets.UTF_8));

    assertThat(printed.toString(StandardCharsets.UTF_8))
        .containsPattern("(?m)^write +[1-9]")
        .containsPattern("(?m)^connect +[1-9]")
        .containsPattern("acknowledged writes: [1-9]\\d*, of which the node lacks 0")
        .contains("later 12 devices are in sync", "failed tasks: 0;");
    assertThat(succeeded).isTrue();
  }

  @Test
  void describeHeapTrend_distinguishesStableFromGrowingHeap() {
    assertThat(CrowdFigures.describeHeapTrend(List.of(20.0, 50.0, 51.0, 50.0, 90.0, 52.0)))
        .contains("is level");
    assertThat(CrowdFigures.describeHeapTrend(List.of(20.0, 50.0, 55.0, 60.0, 65.0, 70.0)))
        .contains("grows");
  }

  @Test
  void options_moreDatabasesInUseThanExist_areRejected() {
    assertThatThrownBy(
            () ->
                CrowdOptions.of(
                    CrowdFigures.COMMAND.parse(List.of("--databases", "3", "--in-use", "4"))))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining("--in-use 4");
  }
}
