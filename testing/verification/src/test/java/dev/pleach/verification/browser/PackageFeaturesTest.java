package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.HostTokens;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts that test the npm package under Node against a hosting node. */
@Tag("interop")
@Tag("extended")
class PackageFeaturesTest {
  private static final Path ROOT =
      Path.of(System.getProperty("pleach.root", "..")).toAbsolutePath();
  private static final String SECRET = "a secret that is only for this test";

  @ParameterizedTest
  @ValueSource(strings = {"features.mjs", "accounts.mjs", "theft.mjs"})
  void script_underNode_passes(String name, @TempDir Path folder) throws Exception {
    Path node = ROOT.resolve("target/interop/bin/node");
    assumeTrue(Files.exists(node), "needs the Node version that .ci/interop-setup installs");
    String token = new HostTokens(List.of(SECRET)).issue("alice");
    List<String> options = List.of("--listen", "/ip4/127.0.0.1/tcp/0/ws", "--host-for", SECRET);
    try (NodeProcess host =
        NodeProcess.start(folder.resolve("host"), folder.resolve("host.log"), options)) {
      String url = host.address().replaceAll(".*/tcp/(\\d+)/ws.*", "ws://127.0.0.1:$1");
      Path log = folder.resolve("script.log");
      Process script =
          new ProcessBuilder(
                  node.toString(),
                  "browser/src/test/js/" + name,
                  folder.toString(),
                  url,
                  token,
                  host.http(),
                  host.token())
              .directory(ROOT.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        boolean hasPassed = script.waitFor(5, TimeUnit.MINUTES) && script.exitValue() == 0;
        assertThat(hasPassed).as(Files.readString(log)).isTrue();
      } finally {
        script.destroyForcibly();
      }
    }
  }
}
