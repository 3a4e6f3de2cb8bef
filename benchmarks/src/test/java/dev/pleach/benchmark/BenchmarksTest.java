package dev.pleach.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.pleach.benchmark.crowd.CrowdFigures;
import dev.pleach.benchmark.databases.DriverProcess;
import dev.pleach.benchmark.peers.JavaPeer;
import dev.pleach.benchmark.scenario.IdleFigures;
import dev.pleach.benchmark.support.Command;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every benchmark program at a tiny size, and tests the shared command line. */
@Tag("long")
@Isolated("replaces the standard streams")
class BenchmarksTest {
  @TempDir private Path folder;

  /**
   * A run of a program.
   *
   * @param line the command line, in which {@code @} marks a file in the test's folder
   * @param expected a pattern of the output, in which {@code #} is a number
   */
  record Run(String line, String expected) {}

  private record Output(int status, String out, String err) {}

  static List<Run> runs() {
    return List.of(
        new Run("quick --forks 0 --millis 5 --out @new.json", "Commit.inFlight64.* # us/op"),
        new Run("compare @old.json @old.json", "A.b .* within the noise"),
        new Run("databases --documents 40 --plot @plot.svg", "live edit, elapsed, ms +. +# / #"),
        new Run(
            "peers --rows opened --peers pleach --rounds 1 --trace @trace.json",
            "opened.*# \\(1\\)"),
        new Run("replication 1 100 --hours 1", "(?s)300 ms . 5 % . # .* 40 % . #"),
        new Run("CrowdFigures --devices 2 --minutes 0.01", "writes: #, of which the node lacks 0"),
        new Run(
            "TenantFigures --databases 5,6 --devices 5 --idle 0.1", "replicated write, ms +. +#"),
        new Run("GrowthFigures attachments=1", "attachments: .* # ms +# ms"),
        new Run("IdleFigures 1 --warm-up 0 --seconds 1", "wake-ups of Pleach's threads +#"),
        new Run("SubscriptionFigures 100", "60 live changes in 10 minutes, kB( +. +#){4}"));
  }

  @BeforeEach
  void writeInputs() throws IOException {
    Files.writeString(
        folder.resolve("trace.json"),
        """
        {"startContent": "", "endContent": "ab",
         "txns": [{"patches": [[0, 0, "a"]]}, {"patches": [[1, 0, "b"]]}]}
        """);
    Files.writeString(
        folder.resolve("old.json"),
        """
        [{"benchmark": "org.example.A.b", "mode": "avgt", "threads": 1, "secondaryMetrics": {},
          "primaryMetric": {"scoreUnit": "us/op", "rawData": [[1.0, 2.0, 3.0, 4.0]]}}]
        """);
  }

  @ParameterizedTest
  @MethodSource("runs")
  @Timeout(300)
  @Tag("extended")
  void run_tinySize_printsTheLastFigure(Run run) throws Exception {
    Output output = execute(run.line());
    assumeFalse(output.err().contains("needs Linux and root"), output.err());

    assertThat(output.out())
        .as(output.err())
        .containsPattern(run.expected().replace("#", "\\d[\\d.,]*"));
    // The status of GrowthFigures depends on measured times.
    assertThat(output.status())
        .as(output.err())
        .isEqualTo(output.err().contains("grows faster than allowed") ? 1 : 0);
  }

  @Test
  void growthFigures_rootHashes_comparesReads() throws Exception {
    Output output = execute(List.of("GrowthFigures", "documents: roots=20"));

    assertThat(output.out()).containsPattern("roots after an update( +\\d+ reads in \\S+ ms){2}");
    assertThat(output.status()).as(output.err()).isZero();
  }

  @Test
  @Tag("extended")
  void typedQuery_everyQuery_passesItsCheck() throws Exception {
    Output output = execute("TypedQuery -f 0 -wi 0 -i 1 -r 1ms");

    assertThat(output.out()).containsPattern("TypedQueryBenchmark.run +renamed +top +avgt");
    assertThat(output.status()).as(output.err()).isZero();
  }

  @Test
  void runs_coverEveryCommand() {
    assertThat(runs().stream().map(run -> run.line().split(" ", 2)[0]))
        .containsExactlyElementsOf(Benchmarks.COMMANDS.stream().map(Command::name).toList());
  }

  @Test
  void commands_includeEveryMainClass() throws Exception {
    List<Class<?>> programs = mainClasses();
    // These classes are the runner and the child processes of three programs.
    programs.removeAll(
        List.of(Benchmarks.class, JavaPeer.class, DriverProcess.class, IdleFigures.Program.class));

    assertThat(programs).isNotEmpty();
    assertThat(Benchmarks.COMMANDS.stream().map(Command::name))
        .containsAll(programs.stream().map(Class::getSimpleName).toList());
  }

  @Test
  void run_everyCommand_hasHelpAndRejectsUnknownOptions() throws Exception {
    for (Command command : Benchmarks.COMMANDS) {
      assertThat(execute("--help").out()).contains(command.name(), command.summary());
      assertThat(execute(command.name() + " --help").out()).contains(command.summary(), "usage:");
      Output refused = execute(command.name() + " --fast");
      assertThat(refused.status()).isOne();
      assertThat(refused.err()).contains("\"--fast\"", command.name() + " --help");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "databases --documents many, --documents must be a positive integer",
    "databases --turns 99999999999, up to nine digits",
    "databases 2, unknown argument \"2\"",
    "replication 1 10, at least 100",
    "databases --databases h2, the choices are pleach",
    "GrowthFigures nothing, no row starts with",
    "databases --plot @missing/plot.svg, an existing folder",
    "databases --turns, needs a value",
    "MissingFigures, no program or JMH benchmark matches"
  })
  void run_invalidArgument_failsBeforeMeasuring(String line, String message) throws Exception {
    Output output = execute(line);

    assertThat(output.status()).isOne();
    assertThat(output.err()).contains(message);
    assertThat(output.out()).isEmpty();
  }

  @Test
  void parse_optionsOfTheNode_areForwardedAfterTheSeparator() {
    assertThat(CrowdFigures.COMMAND.parse(List.of("--", "--store", "sqlite")).texts("OPTION"))
        .containsExactly("--store", "sqlite");
  }

  private static List<Class<?>> mainClasses() throws Exception {
    Path root =
        Path.of(Benchmarks.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<Class<?>> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
        String name =
            root.relativize(file).toString().replace(".class", "").replace(File.separatorChar, '.');
        Class<?> type = Class.forName(name, false, Benchmarks.class.getClassLoader());
        if (Stream.of(type.getDeclaredMethods()).anyMatch(one -> one.getName().equals("main"))) {
          found.add(type);
        }
      }
    }
    return found;
  }

  private Output execute(String line) throws Exception {
    return execute(
        Stream.of(line.split(" "))
            .map(word -> word.replace("@", folder + File.separator))
            .toList());
  }

  private static Output execute(List<String> arguments) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    PrintStream originalOut = System.out;
    PrintStream originalErr = System.err;
    Properties properties = (Properties) System.getProperties().clone();
    System.setOut(new PrintStream(out, true, UTF_8));
    System.setErr(new PrintStream(err, true, UTF_8));
    try {
      return new Output(Benchmarks.run(arguments), out.toString(UTF_8), err.toString(UTF_8));
    } finally {
      System.setOut(originalOut);
      System.setErr(originalErr);
      System.setProperties(properties);
    }
  }
}
