package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.WatchStart;
import dev.pleach.port.PeerAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that devices without any network configuration discover each other, inside an isolated
 * network namespace.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class DefaultNetworkTest {
  private static final String NETWORK =
      """
      set -e
      ip link set lo up
      ip link add eth0 type veth peer name eth1
      ip addr add 10.9.0.1/24 dev eth0
      ip link set eth0 up
      ip link set eth1 up
      ip route add default dev eth0
      echo network is up
      exec "$@"
      """;

  @Test
  void devices_sameRoomSecret_discoverEachOtherAndKeepTheirPorts(@TempDir Path devices)
      throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(List.of("unshare", "--net", "bash", "-c", NETWORK, "-"));
    command.addAll(List.of(java, "-XX:TieredStopAtLevel=1", "-cp"));
    command.add(System.getProperty("java.class.path"));
    command.addAll(List.of(DefaultNetworkTest.class.getName(), devices.toString()));

    Process process = start(command);
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assumeTrue(
        output.contains("network is up"),
        "the test needs root and ip (Debian: iproute2): " + output);
    assertThat(process.waitFor()).as(output).isZero();
  }

  private static Process start(List<String> command) {
    try {
      return new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      return abort("the test needs network namespaces: " + e.getMessage());
    }
  }

  public static void main(String[] args) throws Exception {
    String secret = "the hedge behind the old house";
    List<PeerAddress> addresses;
    try (Pleach alice = Pleach.open(Path.of(args[0], "alice"));
        Pleach bob = Pleach.open(Path.of(args[0], "bob"))) {
      alice.room(secret).createCollection("todos").insertOne(Document.of("_id", 1));
      Collection todos = bob.room(secret).createCollection("todos");
      CompletableFuture<ChangeEvent> arrived = new CompletableFuture<>();
      todos.watch(Filter.all(), WatchStart.EXISTING, arrived::complete);

      arrived.get(90, TimeUnit.SECONDS);
      assertThat(alice.room(secret).invite().isForThisMachineOnly()).isFalse();
      addresses = alice.replica().listenAddresses();
    }
    try (Pleach reopened = Pleach.open(Path.of(args[0], "alice"))) {
      assertThat(reopened.replica().listenAddresses()).isEqualTo(addresses);
    }
  }
}
