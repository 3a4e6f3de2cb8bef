package dev.pleach.build.browser;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs a headless Chromium for one test. The test is skipped if Chromium is not installed. */
public final class Chromium implements AutoCloseable {
  private final Process process;
  private final int port;

  private Chromium(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts the browser with further command-line options. */
  public static Chromium start(Path folder, String... options) throws IOException {
    Optional<String> program =
        Stream.of("/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome")
            .filter(path -> Files.isExecutable(Path.of(path)))
            .findFirst();
    assumeTrue(program.isPresent(), "Chromium skipped: it is not installed (Debian: chromium)");
    Path profile = folder.resolve("chromium");
    Path port = profile.resolve("DevToolsActivePort");
    Files.deleteIfExists(port); // left over from a killed browser
    Stream<String> command =
        Stream.of(
            program.orElseThrow(),
            "--headless=new",
            "--no-sandbox",
            "--disable-gpu",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-dev-shm-usage",
            "--remote-debugging-port=0",
            "--user-data-dir=" + profile,
            "about:blank");
    Process process =
        new ProcessBuilder(Stream.concat(command, Stream.of(options)).toList())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("chromium.log").toFile())
            .start();
    await("Chromium listens").until(() -> Files.exists(port) && Files.size(port) > 0);
    return new Chromium(process, Integer.parseInt(Files.readAllLines(port).get(0)));
  }

  /** Opens a page in a new tab. */
  public BrowserTab open(String page) throws IOException, InterruptedException {
    return BrowserTab.open(port, page);
  }

  /** Kills the browser abruptly, as a phone kills a page when the phone needs memory. */
  public void kill() throws InterruptedException {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws InterruptedException {
    process.descendants().forEach(ProcessHandle::destroy);
    process.destroy();
    process.waitFor(10, TimeUnit.SECONDS);
  }
}
