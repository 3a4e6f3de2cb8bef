package dev.pleach.browser.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.browser.engine.PageEngine;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that the WebAssembly peer writes the same blocks and returns the same results as a peer on
 * a JVM.
 */
@Tag("interop")
@Tag("extended")
class WasmJvmEquivalenceTest {
  private static final int SEEDS = 40;
  private static final int EDITS = 60;
  private static final int CALLS = 1_000;
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));

  @Test
  @Timeout(300)
  void randomDocumentsAndCalls_inWebAssembly_matchJvm() throws Exception {
    Path node = ROOT.resolve("target/interop/bin/node");
    assumeTrue(
        Files.exists(node), "skipped: needs the Node version that .ci/interop-setup installs");
    List<String> wasmLines = run(node, "browser/target/npm", SEEDS, EDITS, CALLS).lines().toList();
    List<String> jvmLines = (RandomDocuments.generate(1, SEEDS, EDITS) + calls()).lines().toList();
    for (int i = 0; i < Math.min(jvmLines.size(), wasmLines.size()); i++) {
      assertThat(wasmLines.get(i)).isEqualTo(jvmLines.get(i));
    }
    assertThat(wasmLines).hasSameSizeAs(jvmLines);
  }

  private static String calls() {
    PleachOptions options =
        PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build();
    Scheduler executor = Scheduler.onOwnThread("page", failure -> {});
    try (PageEngine engine = new PageEngine(options, executor, (name, event) -> {})) {
      return RandomCalls.generate(engine, 1, CALLS);
    }
  }

  private static String run(Path node, Object... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder command =
        new ProcessBuilder(node.toString(), "browser/src/test/js/same.mjs")
            .directory(ROOT.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    for (Object argument : arguments) {
      command.command().add(argument.toString());
    }
    command.command().set(0, node.toAbsolutePath().toString());
    Process process = command.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor(10, TimeUnit.SECONDS)).isTrue();
    return output;
  }
}
