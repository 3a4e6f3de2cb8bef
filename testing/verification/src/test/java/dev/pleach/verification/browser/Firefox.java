package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.ScriptRunner;
import dev.pleach.inspector.internal.text.Json;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a headless Firefox for one test, controlled by WebDriver BiDi. The test is skipped if
 * Firefox is not installed.
 */
final class Firefox implements AutoCloseable {
  private static final Path PROGRAM = Path.of("/usr/bin/firefox-esr");
  private static final Pattern LISTENING = Pattern.compile("BiDi listening on (ws://\\S+)\\s");

  private final Process process;

  /**
   * The BiDi session. {@link BrowserTab} is reused because BiDi requests and responses have the
   * same format as those of Chromium.
   */
  private final BrowserTab session;

  Firefox(Path folder, String... preferences) throws Exception {
    assumeTrue(
        Files.isExecutable(PROGRAM), "Firefox skipped: it is not installed (Debian: firefox-esr)");
    Path profile = Files.createDirectories(folder.resolve("firefox"));
    Files.write(profile.resolve("user.js"), List.of(preferences));
    Path log = folder.resolve("firefox.log");
    ProcessBuilder command =
        new ProcessBuilder(
            PROGRAM.toString(),
            "--headless",
            "--no-remote",
            "--remote-debugging-port=0",
            "--profile",
            profile.toString());
    command.environment().put("HOME", profile.toString());
    process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      session = new BrowserTab(URI.create(awaitAddress(log) + "/session"));
      session.sendCommand("session.new", with(Json.node(), "capabilities", Json.node()));
    } catch (Exception | AssertionError e) {
      kill();
      throw e;
    }
  }

  private String awaitAddress(Path log) throws Exception {
    Matcher listening = LISTENING.matcher("");
    await("Firefox listens")
        .atMost(Duration.ofMinutes(5))
        .failFast(
            () ->
                assertThat(process.isAlive())
                    .as("Firefox runs: %s", Files.readString(log))
                    .isTrue())
        .until(() -> listening.reset(Files.readString(log)).find());
    return listening.group(1);
  }

  private static ObjectNode with(ObjectNode object, String name, JsonNode value) {
    return object.set(name, value);
  }

  /** Opens a page in a new tab. */
  Page open(String address) throws Exception {
    JsonNode created = session.sendCommand("browsingContext.create", Json.node("type", "tab"));
    Page page = new Page(created.path("context").asText());
    page.navigate(address);
    return page;
  }

  /** One tab of the browser. */
  final class Page implements ScriptRunner {
    private final String id;

    private Page(String id) {
      this.id = id;
    }

    void navigate(String address) throws Exception {
      session.sendCommand(
          "browsingContext.navigate", Json.node("context", id, "url", address, "wait", "complete"));
    }

    void reload() throws Exception {
      session.sendCommand("browsingContext.reload", Json.node("context", id, "wait", "complete"));
    }

    void close() throws Exception {
      session.sendCommand("browsingContext.close", Json.node("context", id));
    }

    @Override
    public String evaluate(String promise) throws Exception {
      ObjectNode parameters = Json.node("expression", promise, "awaitPromise", true);
      JsonNode result =
          session.sendCommand(
              "script.evaluate", with(parameters, "target", Json.node("context", id)));
      return result.path("result").path("value").asText(result.toString());
    }
  }

  private void kill() throws InterruptedException {
    List<ProcessHandle> others = process.descendants().toList();
    process.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
    others.forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public void close() throws InterruptedException {
    session.close();
    kill();
  }
}
