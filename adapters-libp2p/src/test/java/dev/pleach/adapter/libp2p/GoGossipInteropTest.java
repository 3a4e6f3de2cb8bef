package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.Topic;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests gossip with go-libp2p, where each side verifies the other's signatures; see {@code
 * peer.go}.
 */
@Tag("interop")
@Timeout(180)
class GoGossipInteropTest {
  private static final Path PEER =
      Path.of(System.getProperty("pleach.root", ".."), "target/interop/bin/go-peer");
  private static final Topic TOPIC = new Topic("hedges");

  @Test
  void publish_withGoPeer_deliversInBothDirections() throws Exception {
    assumeTrue(Files.isExecutable(PEER), "go-libp2p is not built: run .ci/interop-setup with Go");
    Set<String> received = ConcurrentHashMap.newKeySet();
    Process go = new ProcessBuilder(PEER.toAbsolutePath().toString(), TOPIC.text()).start();
    try (TestNode ours = TestNode.started(1);
        BufferedReader out = go.inputReader();
        BufferedWriter in = go.outputWriter()) {
      Broadcaster broadcaster = ours.transport.broadcaster().orElseThrow();
      broadcaster.subscribe(TOPIC, (from, bytes) -> received.add(from + " " + bytes.length));
      String id = out.readLine().replaceAll(".*/p2p/", "");
      sendCommand(in, "dial " + ours.address());
      for (int size : new int[] {1, 600, Broadcaster.MESSAGE_BYTES_MAX}) {
        await()
            .until(
                () -> {
                  sendCommand(in, "publish " + size);
                  return received.contains(id + " " + size);
                });
        String line;
        do {
          broadcaster.publish(TOPIC, new byte[size]);
          sendCommand(in, "publish 2"); // Ensure that the Go peer prints a line.
          line = out.readLine();
        } while (!line.equals("message " + ours.id() + " " + size));
      }
      assertThat(ours.faults).isEmpty();
    } finally {
      go.destroy();
      go.waitFor();
    }
  }

  private static void sendCommand(BufferedWriter in, String line) {
    try {
      in.write(line + "\n");
      in.flush();
    } catch (IOException e) {
      throw new AssertionError("the go-libp2p peer has exited", e);
    }
  }
}
