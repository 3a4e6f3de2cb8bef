package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.node.internal.demo.WebDemo;
import dev.pleach.node.internal.text.Json;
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
class TodoPageTest {
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));

  @TempDir private Path folder;

  private static final String TITLES =
      "[...document.querySelectorAll('li input[type=text]')].map((x) => x.value).sort().join()";
  private static final String STATE = "document.getElementById('state').textContent";

  private static final String ERROR = "document.getElementById('error').textContent";

  private static void add(Tab tab, String title) throws Exception {
    tab.see(
        "(document.getElementById('title').value='"
            + title
            + "', document.getElementById('add').requestSubmit())");
  }

  @ParameterizedTest
  @ValueSource(strings = {"libp2p", "webrtc"})
  void twoPages_shareOneList(String transport) throws Exception {
    Optional<String> missing =
        transport.equals("webrtc") ? WebRtcTransports.missing() : Optional.empty();
    assumeTrue(missing.isEmpty(), () -> "WebRTC skipped: " + missing.orElse(""));
    try (Chromium browser = Chromium.start(folder);
        WebDemo demo = new WebDemo(folder.resolve("demo"), WebDemo.host(Optional.empty()))) {
      demo.startTwo(transport, List.of());
      try (Tab alice = browser.open(demo.pages().get(0).link());
          Tab bob = browser.open(demo.pages().get(1).link())) {
        alice.awaitSeen(STATE, "1 peer · in sync");
        add(alice, "water the hedge");
        bob.awaitSeen(TITLES, "water the hedge");
        bob.see("document.querySelector('li input[type=checkbox]').click()");
        alice.awaitSeen("document.querySelector('li').className", "done");

        bob.see("document.getElementById('line').click()");
        bob.awaitSeen(STATE, "offline, edits stay here until later");
        add(alice, "fix the gate");
        add(bob, "call grandmother");
        rename(bob, "pleach the hedge");
        bob.awaitSeen(TITLES, "call grandmother,pleach the hedge");
        alice.awaitSeen(TITLES, "fix the gate,water the hedge");
        bob.see("document.getElementById('line').click()");
        for (Tab tab : List.of(alice, bob)) {
          tab.awaitSeen(TITLES, "call grandmother,fix the gate,pleach the hedge");
          tab.awaitSeen(STATE, "1 peer · in sync");
        }
        bob.see("document.querySelector('li button').click()");
        alice.awaitSeen("document.querySelectorAll('li').length", "2");
        assertThat(alice.see("document.querySelector('#qr svg path') !== null")).isEqualTo("true");
        picture(alice, transport);
      }
    }
  }

  /** No typed input is lost while the page's node is temporarily unreachable. */
  @Test
  void pageWhoseNodeDoesNotAnswer_keepsWhatWasTypedAndRecovers() throws Exception {
    try (Chromium browser = Chromium.start(folder);
        WebDemo demo = new WebDemo(folder.resolve("demo"), WebDemo.host(Optional.empty()))) {
      demo.startTwo("libp2p", List.of());
      try (Tab alice = browser.open(demo.pages().get(0).link());
          Tab bob = browser.open(demo.pages().get(1).link())) {
        alice.awaitSeen(STATE, "1 peer · in sync");
        bob.awaitSeen(STATE, "1 peer · in sync");
        alice.see(
            "(window.kept = window.fetch,"
                + " window.fetch = () => Promise.reject(new TypeError('cut off')))");
        add(alice, "water the hedge");
        alice.awaitSeen(ERROR, "cut off");
        add(bob, "fix the gate"); // completes the page's pending long poll
        alice.awaitSeen(STATE, "this node does not answer");
        assertThat(alice.see("document.getElementById('title').value"))
            .isEqualTo("water the hedge");
        alice.see("window.fetch = window.kept");
        alice.awaitSeen(STATE, "1 peer · in sync");
        alice.awaitSeen(ERROR, "");
        alice.see("document.getElementById('add').requestSubmit()");
        bob.awaitSeen(TITLES, "fix the gate,water the hedge");
        alice.awaitSeen("document.getElementById('title').value", "");
      }
    }
  }

  /** Simulates a phone that has left the network: the page's requests neither complete nor fail. */
  @Test
  void pageWhoseNodeIsOutOfReach_saysSoAndRecovers() throws Exception {
    try (Chromium browser = Chromium.start(folder);
        WebDemo demo = new WebDemo(folder.resolve("demo"), WebDemo.host(Optional.empty()))) {
      demo.startTwo("libp2p", List.of());
      try (Tab alice = browser.open(demo.pages().get(0).link());
          Tab bob = browser.open(demo.pages().get(1).link())) {
        alice.awaitSeen(STATE, "1 peer · in sync");
        bob.awaitSeen(STATE, "1 peer · in sync");
        alice.see(
            "(window.kept = window.fetch, window.fetch = (path, { signal }) =>"
                + " new Promise((_, end) => signal?.addEventListener('abort',"
                + " () => end(signal.reason))))");
        add(bob, "fix the gate"); // completes the last poll that gets a response
        alice.awaitSeen(TITLES, "fix the gate");
        alice.awaitSeen(STATE, "this node does not answer");
        alice.see("window.fetch = window.kept");
        alice.awaitSeen(STATE, "1 peer · in sync");
      }
    }
  }

  private static void rename(Tab tab, String title) throws Exception {
    tab.see(
        "((x) => (x.value='"
            + title
            + "', x.dispatchEvent(new Event('change'))))"
            + "(document.querySelector('li input[type=text]'))");
  }

  /** Saves a phone-sized screenshot with the invite open, for manual inspection. */
  private static void picture(Tab tab, String transport) throws Exception {
    tab.ask(
        "Emulation.setDeviceMetricsOverride",
        Json.node("width", 390, "height", 844, "deviceScaleFactor", 2, "mobile", true));
    tab.see("document.getElementById('share').open = true");
    tab.picture(ROOT.resolve("node/target/todo-" + transport + ".png"));
  }
}
