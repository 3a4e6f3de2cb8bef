package dev.pleach.benchmark.results;

import dev.pleach.benchmark.jmh.JmhOptions;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.TextTable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatFactory;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Runs a selection of benchmarks in about two minutes: all merge benchmarks and one commit
 * benchmark. The run uses several short forks, because the JIT compiler's output differs from one
 * JVM to the next.
 */
public final class QuickRun {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("quick", "Runs the JMH benchmarks of merges and commits in two minutes.")
          .option("--out FILE", "", "the result file (default: quick-TIMESTAMP.json)")
          .option("--forks N", "3", "the number of JVMs per benchmark; 0 uses this JVM")
          .option("--millis N", "500", "the duration of an iteration")
          .build(arguments -> run(arguments, System.out, System.err));

  private static final List<String> SELECTION =
      List.of(
          "MergeBenchmark.replay",
          "MergeBenchmark.advance",
          "MergeBenchmark.singly",
          "CommitBenchmark.inFlight64");

  private static final int WARMUPS = 4;
  private static final int ITERATIONS = 4;

  private QuickRun() {}

  /**
   * Runs the selection, prints a table, and writes the results in the JMH format that {@link
   * ResultComparison} reads.
   */
  private static void run(Arguments arguments, PrintStream out, PrintStream progress)
      throws RunnerException, IOException {
    Path file = outputFile(arguments);
    int forks = arguments.count("--forks", 0);
    TimeValue time = TimeValue.milliseconds(arguments.count("--millis"));
    List<RunResult> results = new ArrayList<>();
    for (String benchmark : SELECTION) {
      progress.println("measuring " + benchmark.replace("Benchmark", "") + " ...");
      results.addAll(new Runner(options(benchmark, forks, time)).run());
    }
    String json = json(results);
    out.print(table(ResultFile.parse(json)));
    Files.writeString(file, json);
    out.println("written to " + file + "; compare with another run: compare OLD.json NEW.json");
  }

  private static Options options(String benchmark, int forks, TimeValue time) {
    return JmhOptions.withCommonOptions(
            new OptionsBuilder().include(benchmark).param("ops", "1000+1000").build())
        .param("store", "memory")
        .forks(forks)
        .warmupIterations(WARMUPS)
        .warmupTime(time)
        .measurementIterations(ITERATIONS)
        .measurementTime(time)
        .verbosity(VerboseMode.SILENT)
        .build();
  }

  /**
   * Returns the output file. The path is checked before the two-minute run starts. The default name
   * contains a timestamp, so that no file is overwritten.
   */
  static Path outputFile(Arguments arguments) {
    DateTimeFormatter name = DateTimeFormatter.ofPattern("'quick-'yyyyMMdd-HHmmss'.json'");
    return arguments.outputFile("--out").orElseGet(() -> Path.of(name.format(LocalDateTime.now())));
  }

  private static String json(List<RunResult> results) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    ResultFormatFactory.getInstance(ResultFormatType.JSON, out).writeOut(results);
    return bytes.toString(StandardCharsets.UTF_8);
  }

  static String table(List<Measurement> measurements) {
    TextTable table = new TextTable();
    table.add("benchmark", "processor time", "spread");
    for (Measurement measurement : measurements) {
      Samples samples = measurement.preferredSamples();
      table.add(measurement.name(), samples.formatMedian(), samples.formatSpread());
    }
    return table.toString();
  }
}
