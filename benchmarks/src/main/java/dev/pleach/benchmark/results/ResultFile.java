package dev.pleach.benchmark.results;

import dev.pleach.benchmark.jmh.CpuProfiler;
import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.Json;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the results that JMH writes with {@code -rf json}. The file is an array with one object per
 * benchmark. Each metric has one value per iteration in {@code rawData}, grouped by fork. In sample
 * mode, the score has {@code rawDataHistogram} instead, which contains pairs of a time and its
 * frequency.
 */
final class ResultFile {
  private static final String REMEDY =
      "; create one with \"quick --out FILE\", or with the JMH options \"-rf json" + " -rff FILE\"";

  private ResultFile() {}

  /** Reads a result file and returns its measurements in file order. */
  static List<Measurement> read(Path file) throws IOException {
    try {
      return parse(Files.readString(file));
    } catch (NoSuchFileException _) {
      throw new BadInputException("There is no file " + file + REMEDY);
    } catch (CharacterCodingException _) {
      throw new BadInputException(file + " is not UTF-8 text" + REMEDY);
    } catch (InvalidJsonException e) {
      throw new BadInputException(file + " contains no JMH results: " + e.getMessage() + REMEDY);
    } catch (IOException e) {
      throw new BadInputException(file + " cannot be read: " + e);
    }
  }

  /**
   * Parses the JSON output of JMH.
   *
   * @throws InvalidJsonException if the JSON is not a JMH result
   */
  static List<Measurement> parse(String json) {
    List<Measurement> all = new ArrayList<>();
    for (Value result : items(Json.parse(json))) {
      all.add(measurement(object(result)));
    }
    if (all.isEmpty()) {
      throw new InvalidJsonException("the list is empty");
    }
    return all;
  }

  private static Measurement measurement(Document result) {
    String benchmark = string(result, "benchmark");
    Map<String, String> parameters = new TreeMap<>();
    result
        .document("params")
        .ifPresent(
            given -> given.fields().keySet().forEach(k -> parameters.put(k, string(given, k))));
    String id =
        String.join(
            " ",
            // The package is not part of the id, so results stay comparable after a class has
            // moved.
            benchmark.replaceFirst("^([a-z0-9]+\\.)+", ""),
            string(result, "mode"),
            result.get("threads").toString(),
            parameters.toString());
    StringBuilder name = new StringBuilder(shortName(benchmark));
    parameters.forEach((key, value) -> name.append(" " + key + "=" + value));
    return new Measurement(
        id,
        name.toString(),
        samples(result.document("primaryMetric").orElse(Document.EMPTY)),
        result
            .document("secondaryMetrics")
            .map(metrics -> metrics.fields().get(CpuProfiler.JAVA))
            .map(metric -> samples(object(metric))));
  }

  /**
   * Shortens a name such as {@code dev.pleach.benchmark.jmh.MergeBenchmark.replay} to {@code
   * Merge.replay}.
   */
  private static String shortName(String benchmark) {
    int method = benchmark.lastIndexOf('.');
    int type = benchmark.lastIndexOf('.', method - 1);
    return benchmark.substring(type + 1).replace("Benchmark.", ".");
  }

  private static Samples samples(Document metric) {
    List<Double> values = new ArrayList<>();
    for (Value fork : metric.list("rawData").orElse(List.of())) {
      items(fork).forEach(iteration -> number(iteration).ifPresent(values::add));
    }
    for (Value fork : metric.list("rawDataHistogram").orElse(List.of())) {
      items(fork).forEach(iteration -> values.add(mean(iteration)));
    }
    if (values.isEmpty()) {
      metric.get("score").flatMap(ResultFile::number).ifPresent(values::add);
    }
    if (values.isEmpty()) {
      throw new InvalidJsonException("a metric has no score");
    }
    return new Samples(string(metric, "scoreUnit"), values);
  }

  private static double mean(Value histogram) {
    double sum = 0;
    double count = 0;
    for (Value pair : items(histogram)) {
      double times = number(items(pair).get(1)).orElseThrow();
      sum += times * number(items(pair).get(0)).orElseThrow();
      count += times;
    }
    return sum / count;
  }

  /**
   * Returns the value as a number, or empty if it is not a number. JMH writes non-finite values as
   * strings, such as "NaN".
   */
  private static Optional<Double> number(Value value) {
    return Document.of("is", value).decimal("is").map(Number::doubleValue);
  }

  private static List<Value> items(Value value) {
    return Document.of("is", value)
        .list("is")
        .orElseThrow(() -> new InvalidJsonException("a list is expected"));
  }

  private static Document object(Value value) {
    return Document.of("is", value)
        .document("is")
        .orElseThrow(() -> new InvalidJsonException("an object is expected"));
  }

  private static String string(Document object, String name) {
    return object
        .text(name)
        .orElseThrow(
            () -> new InvalidJsonException("an object has no string field \"" + name + "\""));
  }
}
