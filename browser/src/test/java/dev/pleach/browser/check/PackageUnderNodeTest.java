package dev.pleach.browser.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which inputs the npm package accepts and rejects, by running JavaScript tests under Node
 * against the compiled peer.
 */
@Tag("interop")
class PackageUnderNodeTest {
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));

  @Test
  @Timeout(300)
  void scriptsDeclarationsAndExamples_passChecks(@TempDir Path folder) throws Exception {
    assertScriptPasses("sources.mjs", folder.toString());
  }

  @Test
  @Timeout(300)
  void openTests_underNode_pass(@TempDir Path folder) throws Exception {
    assertScriptPasses("open.mjs", folder.toString());
  }

  @Test
  @Timeout(300)
  void packageTests_underNode_pass(@TempDir Path folder) throws Exception {
    assertScriptPasses("package.mjs", folder.toString());
  }

  @Test
  @Timeout(300)
  void operandTests_underNode_pass() throws Exception {
    assertScriptPasses("operands.mjs");
  }

  @Test
  @Timeout(300)
  void reactHooks_underNode_pass() throws Exception {
    assertScriptPasses("react.mjs");
  }

  @Test
  @Timeout(300)
  void failureTests_underNode_pass() throws Exception {
    assertScriptPasses("failures.mjs");
  }

  @Test
  @Timeout(300)
  void webRtcTests_underNode_pass() throws Exception {
    assertScriptPasses("webrtc.mjs");
  }

  @Test
  @Timeout(300)
  void lifecycleTests_underNode_pass(@TempDir Path folder) throws Exception {
    assertScriptPasses("lifecycle.mjs", folder.toString());
  }

  @Test
  @Timeout(300)
  void tabsOfOtherVersions_underNode_areRefused() throws Exception {
    assertScriptPasses("levels.mjs");
  }

  @Test
  @Timeout(300)
  void richTextFormats_underNode_pass() throws Exception {
    assertScriptPasses("rich-text/formats.mjs");
  }

  @Test
  @Timeout(300)
  void richTextTablesAndComments_underNode_pass() throws Exception {
    assertScriptPasses("rich-text/tables.mjs");
  }

  @Test
  @Timeout(300)
  void editorTests_underNode_pass() throws Exception {
    assertScriptPasses("rich-text/editors.mjs");
  }

  @Test
  @Timeout(300)
  void knownFaultsOfEditors_underNode_areReproduced() throws Exception {
    assertScriptPasses("rich-text/known-faults.mjs");
  }

  @Test
  @Timeout(300)
  void quillTests_underNode_pass() throws Exception {
    assertScriptPasses("rich-text/quill.mjs");
  }

  @Test
  @Timeout(300)
  void richTextHistories_ofThreeEditors_keepAllContent() throws Exception {
    assertScriptPasses("rich-text/random.mjs", "1", "4");
  }

  private static void assertScriptPasses(String script, String... arguments) throws Exception {
    Path node = ROOT.resolve("target/interop/bin/node").toAbsolutePath();
    assumeTrue(
        Files.exists(node), "skipped: needs the Node version that .ci/interop-setup installs");
    List<String> command =
        new ArrayList<>(List.of(node.toString(), "browser/src/test/js/" + script));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).directory(ROOT.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
