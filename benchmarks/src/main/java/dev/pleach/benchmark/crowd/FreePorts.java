package dev.pleach.benchmark.crowd;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses ports for servers that must keep their address across restarts. */
final class FreePorts {
  private FreePorts() {}

  /**
   * Returns an unused loopback port below the ephemeral range, because thousands of outgoing
   * connections would take an ephemeral port while its server is stopped.
   */
  static int next() throws IOException {
    for (int tries = 1; ; tries++) {
      int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException e) {
        if (tries == 100) {
          throw e;
        }
      }
    }
  }
}
