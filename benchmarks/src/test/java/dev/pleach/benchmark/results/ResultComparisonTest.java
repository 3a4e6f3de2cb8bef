package dev.pleach.benchmark.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.benchmark.support.BadInputException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link ResultComparison} and the output file option of {@link QuickRun}. */
class ResultComparisonTest {
  private static final String STEADY = "[[100.0, 101.0], [102.0, 103.0]]";
  private static final String SLOWER = "[[130.0, 131.0], [132.0, 133.0]]";

  @TempDir Path folder;

  /** Returns a result in the format of JMH 1.37, without the fields that the comparison ignores. */
  private static String result(String name, String score, String secondaryMetrics) {
    return """
    {"benchmark": "org.example.%s", "mode": "avgt", "threads": 1,
     "params": {"shape": "text"},
     "primaryMetric": {"score": 1.0, "scoreError": "NaN", %s},
     "secondaryMetrics": {%s}}\
    """
        .formatted(name, score, secondaryMetrics);
  }

  private static String raw(String unit, String data) {
    return "\"scoreUnit\": \"%s\", \"rawData\": %s".formatted(unit, data);
  }

  private String file(String name, String... results) throws IOException {
    return Files.writeString(folder.resolve(name), "[" + String.join(",", results) + "]")
        .toString();
  }

  private static String compare(String before, String after) throws IOException {
    return ResultComparison.compare(List.of(before, after));
  }

  @Test
  void compare_sameValues_isWithinTheNoise() throws IOException {
    String old = file("old.json", result("MergeBenchmark.replay", raw("us/op", STEADY), ""));
    assertThat(compare(old, old))
        .containsPattern("Merge.replay shape=text +102 us/op +± 0.7 % .* 1.00 +within the noise");
  }

  @Test
  void compare_classMovedToAnotherPackage_comparesTheResults() throws IOException {
    String old = file("old.json", result("A.b", raw("us/op", STEADY), ""));
    String current = file("new.json", result("jmh.A.b", raw("us/op", SLOWER), ""));

    assertThat(compare(old, current)).containsPattern("1.30 +slower");
  }

  @Test
  void compare_allIterationsDiffer_reportsSlowerOrFaster() throws IOException {
    String old = file("old.json", result("A.b", raw("us/op", STEADY), ""));
    String current = file("new.json", result("A.b", raw("us/op", SLOWER), ""));
    assertThat(compare(old, current)).containsPattern("1.30 +slower");
    assertThat(compare(current, old)).containsPattern("0.77 +faster");
  }

  @Test
  void compare_higherThroughput_reportsFaster() throws IOException {
    String old = file("old.json", result("A.b", raw("ops/s", STEADY), ""));
    String current = file("new.json", result("A.b", raw("ops/s", SLOWER), ""));
    assertThat(compare(old, current)).contains("faster");
  }

  @Test
  void compare_processorTime_isUsedOnlyIfBothRunsHaveIt() throws IOException {
    String cpu = "\"cpu.java\": {" + raw("us/op", SLOWER) + "}";
    String with = file("with.json", result("A.b", raw("us/op", STEADY), cpu));
    String without = file("without.json", result("A.b", raw("us/op", STEADY), ""));
    assertThat(compare(with, with)).contains("132 us/op");
    assertThat(compare(with, without)).contains("102 us/op").doesNotContain("132");
  }

  @Test
  void compare_sampleMode_usesTheMeanOfEachIteration() throws IOException {
    String histogram = "[[[[1.0, 3], [5.0, 1]], [[2.0, 1]], [[2.0, 4]], [[2.0, 9]]]]";
    String score = "\"scoreUnit\": \"us/op\", \"rawDataHistogram\": " + histogram;
    String old = file("old.json", result("A.b", score, ""));
    assertThat(compare(old, old)).containsPattern("2.00 us/op +± 0.0 %");
  }

  @Test
  void compare_fewIterationsOrDifferentUnits_isInconclusive() throws IOException {
    String few = file("few.json", result("A.b", raw("us/op", "[[1.0, 2.0]]"), ""));
    String many = file("many.json", result("A.b", raw("us/op", STEADY), ""));
    String nanos = file("nanos.json", result("A.b", raw("ns/op", STEADY), ""));
    assertThat(compare(few, many)).contains("fewer than 4 iterations");
    assertThat(compare(many, nanos)).contains("measure both with the same -tu");
  }

  @Test
  void compare_benchmarkInOneFileOnly_isListed() throws IOException {
    String shared = result("A.b", raw("us/op", STEADY), "");
    String old = file("old.json", shared, result("A.gone", raw("us/op", STEADY), ""));
    String current = file("new.json", result("A.come", raw("us/op", STEADY), ""), shared);
    assertThat(compare(old, current))
        .contains(
            "only in " + old + ": A.gone shape=text", "only in " + current + ": A.come shape=text");
  }

  @Test
  void compare_invalidFiles_reportsFileAndRemedy() throws IOException {
    String good = file("good.json", result("A.b", raw("us/op", STEADY), ""));
    String other = file("other.json", result("A.c", raw("us/op", STEADY), ""));
    String empty = file("empty.json");
    String object = Files.writeString(folder.resolve("object.json"), "{}").toString();
    String text = Files.writeString(folder.resolve("text"), "Benchmark  Mode  Cnt").toString();
    String wide =
        Files.writeString(folder.resolve("wide"), "[]", StandardCharsets.UTF_16).toString();
    String missing = folder.resolve("missing").toString();
    for (String bad : List.of(empty, object, text, wide, missing)) {
      assertThatThrownBy(() -> compare(good, bad))
          .isInstanceOf(BadInputException.class)
          .hasMessageContainingAll(bad, "-rf json");
    }
    assertThatThrownBy(() -> compare(good, other))
        .hasMessageContainingAll(good, other, "in common");
    assertThatThrownBy(() -> ResultComparison.compare(List.of(good)))
        .hasMessageContaining("compare old.json new.json");
  }

  @Test
  void quickRun_invalidOutputOption_isRejected() {
    String inMissingFolder = folder.resolve("none/new.json").toString();
    assertThatThrownBy(
            () -> QuickRun.outputFile(QuickRun.COMMAND.parse(List.of("--out", inMissingFolder))))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining(inMissingFolder);
    assertThatThrownBy(() -> QuickRun.outputFile(QuickRun.COMMAND.parse(List.of("Merge"))))
        .hasMessageContaining("\"Merge\"");
    assertThat(QuickRun.outputFile(QuickRun.COMMAND.parse(List.of())))
        .asString()
        .matches("quick-\\d{8}-\\d{6}\\.json");
  }
}
