package dev.pleach.adapter.libp2p;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates five hosts on one isolated local network from network namespaces: 10.9.0.1 to 10.9.0.3,
 * and fd09::4 and fd09::5 without IPv4. No traffic leaves the network, and closing this object
 * removes the network.
 */
final class LocalNetwork implements AutoCloseable {
  private static final String SETUP_SCRIPT =
      """
      set -e
      mkdir -p /run/netns
      mount -t tmpfs namespaces /run/netns
      ip link add bridge0 type bridge mcast_snooping 0
      ip link set bridge0 up
      for host in 1 2 3; do
        ip netns add host$host
        ip link add port$host type veth peer name eth0 netns host$host
        ip link set port$host master bridge0 up
        ip -n host$host addr add 10.9.0.$host/24 dev eth0
        ip -n host$host link set eth0 up
        ip -n host$host link set lo up
        ip -n host$host route add default dev eth0
      done
      for host in 4 5; do
        ip netns add host$host
        ip link add port$host type veth peer name eth0 netns host$host
        ip link set port$host master bridge0 up
        ip -n host$host addr add fd09::$host/64 dev eth0 nodad
        ip -n host$host link set eth0 up
        ip -n host$host link set lo up
      done
      """;

  /** The process that keeps the namespaces alive. It exits when its input is closed. */
  private final Process namespaceProcess;

  private LocalNetwork(Process namespaceProcess) {
    this.namespaceProcess = namespaceProcess;
  }

  /** Creates the network, or skips the test with a message that explains what is missing. */
  static LocalNetwork createOrSkip() throws IOException {
    Process namespaceProcess;
    try {
      namespaceProcess =
          new ProcessBuilder(
                  "unshare",
                  "--net",
                  "--mount",
                  "bash",
                  "-c",
                  "bash -c \"$0\" 2>&1 && echo ready && exec cat",
                  SETUP_SCRIPT)
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      return abort("local network test skipped: " + e.getMessage());
    }
    BufferedReader out = namespaceProcess.inputReader(StandardCharsets.UTF_8);
    String line = Optional.ofNullable(out.readLine()).orElse("no output");
    if (!line.equals("ready")) {
      namespaceProcess.destroy();
      abort("local network test skipped: it needs root and ip (Debian: iproute2): " + line);
    }
    return new LocalNetwork(namespaceProcess);
  }

  /** Returns a command line that runs the given command on a host. */
  List<String> commandOnHost(int host, List<String> command) {
    List<String> all = new ArrayList<>();
    all.addAll(
        List.of("nsenter", "--target", String.valueOf(namespaceProcess.pid()), "--net", "--mount"));
    all.addAll(List.of("ip", "netns", "exec", "host" + host));
    all.addAll(command);
    return all;
  }

  @Override
  public void close() {
    namespaceProcess.destroy();
  }
}
