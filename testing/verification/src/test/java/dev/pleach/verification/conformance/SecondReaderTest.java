package dev.pleach.verification.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the Python reader in testing/conformance, which follows only docs/spec. A difference from
 * Pleach means that Pleach, the reader or the specification is wrong.
 *
 * <p>{@code -Dpleach.reader.from} and {@code -Dpleach.reader.count} select the random documents.
 */
@Tag("interop")
class SecondReaderTest {
  private static final Path SOURCES = Repository.root().resolve("testing/conformance");
  private static final Path PYTHON =
      Repository.root().resolve("target/conformance-python/bin/python");
  private static final int FIRST_SEED = Integer.getInteger("pleach.reader.from", 0);
  private static final int DOCUMENTS = Integer.getInteger("pleach.reader.count", 50);

  @TempDir private Path folder;

  @BeforeEach
  void requirePython() {
    assumeTrue(Files.isExecutable(PYTHON), "Python is not installed: run .ci/interop-setup");
  }

  @Test
  void sources_passFormatterLinterAndTypeChecker() throws Exception {
    run("ruff", List.of("format", "--no-cache", "--diff", "."));
    run("ruff", List.of("check", "--no-cache", "."));
    run("mypy", List.of("--cache-dir", folder.toString(), "."));
  }

  @Test
  void reader_everyVector_hasTheExpectedResult() throws Exception {
    run("vector_tool", List.of("check"));
  }

  @Test
  void reader_randomDocuments_hasTheSameValueAndState() throws Exception {
    List<DocumentSnapshot> expected = new ArrayList<>();
    List<String> files = new ArrayList<>();
    for (int seed = FIRST_SEED; seed < FIRST_SEED + DOCUMENTS; seed++) {
      LocalDocument document = generate(seed);
      byte[] file = seed % 4 == 0 ? document.saveCheckpoint() : document.save();
      files.add(Files.write(folder.resolve(seed + ".bin"), file).toString());
      expected.add(document.read());
    }

    Process reader = start("pleach_reader", files);
    List<String> lines = output(reader).lines().toList();

    SoftAssertions softly = new SoftAssertions();
    for (int i = 0; i < DOCUMENTS; i++) {
      String command = command(FIRST_SEED + i);
      if (!lines.get(i).startsWith("{\"value\"")) {
        throw new AssertionError(
            command + "\n" + String.join("\n", lines.subList(i, lines.size())));
      }
      JsonNode result = DagJson.parse(lines.get(i));
      softly
          .assertThat(DagJson.toValue(result.required("value")))
          .as(command)
          .isEqualTo(expected.get(i).toValue());
      softly
          .assertThat(DagCbor.encode(DagJson.toValue(result.required("state"))))
          .as(command)
          .isEqualTo(expected.get(i).canonicalBytes());
    }
    softly.assertAll();
    assertThat(reader.waitFor()).isZero();
  }

  private static LocalDocument generate(int seed) {
    try {
      return RandomDocument.generate(seed);
    } catch (RuntimeException e) {
      throw new AssertionError(command(seed), e);
    }
  }

  private static String command(int seed) {
    return "repeat with ./mvnw -pl testing/verification -am test -Dtest=SecondReaderTest"
        + " -Dpleach.reader.count=1 -Dpleach.reader.from="
        + seed;
  }

  private static void run(String module, List<String> arguments) throws Exception {
    Process process = start(module, arguments);
    String output = output(process);
    assertThat(process.waitFor()).as("%s printed:%n%s", module, output).isZero();
  }

  private static Process start(String module, List<String> arguments) throws IOException {
    // Python writes no bytecode beside the sources, and does not buffer its output.
    List<String> command = new ArrayList<>(List.of(PYTHON.toString(), "-B", "-u", "-m", module));
    command.addAll(arguments);
    return new ProcessBuilder(command)
        .directory(SOURCES.toFile())
        .redirectErrorStream(true)
        .start();
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }
}
