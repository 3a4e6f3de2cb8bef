package dev.pleach.browser.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the package's scripts accept and refuse, with the compiled peer behind them. */
@Tag("interop")
class PackageUnderNodeTest {
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));

  @Test
  @Timeout(300)
  void testsInJavaScript_pass(@TempDir Path folder) throws Exception {
    Path node = ROOT.resolve("target/interop/bin/node").toAbsolutePath();
    assumeTrue(Files.exists(node), "skipped: .ci/interop-setup installs the Node that it needs");
    Process process =
        new ProcessBuilder(node.toString(), "browser/src/test/js/package.mjs", folder.toString())
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }
}
