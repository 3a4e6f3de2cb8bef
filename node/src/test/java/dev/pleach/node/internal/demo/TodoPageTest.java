package dev.pleach.node.internal.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.inspector.internal.text.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the todo pages of two nodes display each other's edits without a reload, in headless
 * Chromium.
 */
@Tag("interop")
@Timeout(180)
@Tag("extended")
class TodoPageTest {
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));

  @TempDir private Path folder;

  private static final String TITLES =
      "[...document.querySelectorAll('li input[type=text]')].map((x) => x.value).sort().join()";
  private static final String STATE = "document.getElementById('state').textContent";

  private static final String ERROR = "document.getElementById('error').textContent";

  private static void add(BrowserTab tab, String title) throws Exception {
    tab.evaluateToString(
        "(document.getElementById('title').value='"
            + title
            + "', document.getElementById('add').requestSubmit())");
  }

  @ParameterizedTest
  @ValueSource(strings = {"libp2p", "webrtc"})
  void twoPages_editedOnlineAndOffline_showSameList(String transport) throws Exception {
    Optional<String> missing =
        transport.equals("webrtc") ? WebRtcTransports.missing() : Optional.empty();
    assumeTrue(missing.isEmpty(), () -> "WebRTC skipped: " + missing.orElse(""));
    try (Chromium browser = Chromium.start(folder);
        WebDemo demo = new WebDemo(folder.resolve("demo"), WebDemo.host(Optional.empty()))) {
      demo.startTwo(transport, List.of());
      try (BrowserTab alice = browser.open(demo.pages().get(0).link());
          BrowserTab bob = browser.open(demo.pages().get(1).link())) {
        alice.awaitValue(STATE, "1 peer · in sync");
        add(alice, "water the hedge");
        bob.awaitValue(TITLES, "water the hedge");
        bob.evaluateToString("document.querySelector('li input[type=checkbox]').click()");
        alice.awaitValue("document.querySelector('li').className", "done");

        bob.evaluateToString("document.getElementById('line').click()");
        bob.awaitValue(STATE, "offline, edits stay here until later");
        add(alice, "fix the gate");
        add(bob, "call grandmother");
        rename(bob, "pleach the hedge");
        bob.awaitValue(TITLES, "call grandmother,pleach the hedge");
        alice.awaitValue(TITLES, "fix the gate,water the hedge");
        bob.evaluateToString("document.getElementById('line').click()");
        for (BrowserTab tab : List.of(alice, bob)) {
          tab.awaitValue(TITLES, "call grandmother,fix the gate,pleach the hedge");
          tab.awaitValue(STATE, "1 peer · in sync");
        }
        bob.evaluateToString("document.querySelector('li button').click()");
        alice.awaitValue("document.querySelectorAll('li').length", "2");
        assertThat(alice.evaluateToString("document.querySelector('#qr svg path') !== null"))
            .isEqualTo("true");
        saveScreenshot(alice, transport);
      }
    }
  }

  /** No typed input is lost while the page's node is temporarily unreachable. */
  @Test
  void page_requestsFail_keepsInputAndRecovers() throws Exception {
    try (Chromium browser = Chromium.start(folder);
        WebDemo demo = new WebDemo(folder.resolve("demo"), WebDemo.host(Optional.empty()))) {
      demo.startTwo("libp2p", List.of());
      try (BrowserTab alice = browser.open(demo.pages().get(0).link());
          BrowserTab bob = browser.open(demo.pages().get(1).link())) {
        alice.awaitValue(STATE, "1 peer · in sync");
        bob.awaitValue(STATE, "1 peer · in sync");
        alice.evaluateToString(
            "(window.kept = window.fetch,"
                + " window.fetch = () => Promise.reject(new TypeError('cut off')))");
        add(alice, "water the hedge");
        alice.awaitValue(ERROR, "cut off");
        add(bob, "fix the gate"); // completes the page's pending long poll
        alice.awaitValue(STATE, "this node does not answer");
        assertThat(alice.evaluateToString("document.getElementById('title').value"))
            .isEqualTo("water the hedge");
        alice.evaluateToString("window.fetch = window.kept");
        alice.awaitValue(STATE, "1 peer · in sync");
        alice.awaitValue(ERROR, "");
        alice.evaluateToString("document.getElementById('add').requestSubmit()");
        bob.awaitValue(TITLES, "fix the gate,water the hedge");
        alice.awaitValue("document.getElementById('title').value", "");
      }
    }
  }

  /** Simulates a phone that has left the network: the page's requests neither complete nor fail. */
  @Test
  void page_requestsHang_reportsTimeoutAndRecovers() throws Exception {
    try (Chromium browser = Chromium.start(folder);
        WebDemo demo = new WebDemo(folder.resolve("demo"), WebDemo.host(Optional.empty()))) {
      demo.startTwo("libp2p", List.of());
      try (BrowserTab alice = browser.open(demo.pages().get(0).link());
          BrowserTab bob = browser.open(demo.pages().get(1).link())) {
        alice.awaitValue(STATE, "1 peer · in sync");
        bob.awaitValue(STATE, "1 peer · in sync");
        alice.evaluateToString(
            "(window.kept = window.fetch, window.fetch = (path, { signal }) =>"
                + " new Promise((_, end) => signal?.addEventListener('abort',"
                + " () => end(signal.reason))))");
        add(bob, "fix the gate"); // completes the last poll that gets a response
        alice.awaitValue(TITLES, "fix the gate");
        alice.awaitValue(STATE, "this node does not answer");
        alice.evaluateToString("window.fetch = window.kept");
        alice.awaitValue(STATE, "1 peer · in sync");
      }
    }
  }

  private static void rename(BrowserTab tab, String title) throws Exception {
    tab.evaluateToString(
        "((x) => (x.value='"
            + title
            + "', x.dispatchEvent(new Event('change'))))"
            + "(document.querySelector('li input[type=text]'))");
  }

  /** Saves a phone-sized screenshot with the invite open, for manual inspection. */
  private static void saveScreenshot(BrowserTab tab, String transport) throws Exception {
    tab.sendCommand(
        "Emulation.setDeviceMetricsOverride",
        Json.node("width", 390, "height", 844, "deviceScaleFactor", 2, "mobile", true));
    tab.evaluateToString("document.getElementById('share').open = true");
    tab.saveScreenshot(ROOT.resolve("node/target/todo-" + transport + ".png"));
  }
}
