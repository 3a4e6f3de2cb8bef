package dev.pleach.adapter.libp2p;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import java.io.IOException;
import java.util.stream.Stream;

/**
 * Runs a peer that joins a discovery topic in its own process: {@code DiscoveryPeer LISTEN TOPIC}.
 * The program prints its peer id, and then one line for each peer that it finds or loses, until its
 * input ends.
 */
final class DiscoveryPeer {
  private DiscoveryPeer() {}

  public static void main(String[] arguments) throws IOException {
    byte[] seed = new byte[32];
    Entropy.system().fill(seed);
    Libp2pOptions options =
        Libp2pOptions.defaults()
            .withListen(
                Stream.of(arguments[0].split(",", -1))
                    .map(PeerAddress::new)
                    .toArray(PeerAddress[]::new));
    try (Transport transport = Libp2pTransports.create(SigningKey.ofSeed(seed), options)) {
      transport.start(connection -> new NoOpListener());
      printLine(transport.self().toString());
      var _ =
          transport.discovery().orElseThrow().join(new Topic(arguments[1]), new PrintingListener());
      while (System.in.read() >= 0) {
        // Wait until the input ends.
      }
    }
  }

  private static void printLine(String line) {
    System.out.println(line);
    System.out.flush();
  }

  /** Ignores connection events, because only discovery is tested. */
  private static final class NoOpListener implements ConnectionListener {
    @Override
    public void frame(byte[] frame) {}

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {}
  }

  private static final class PrintingListener implements PeerDiscovery.Listener {
    @Override
    public void found(PeerId peer, PeerAddress address) {
      printLine("found " + peer + " " + address);
    }

    @Override
    public void lost(PeerId peer) {
      printLine("lost " + peer);
    }

    @Override
    public void reachable(boolean isReachable, String reason) {
      printLine("reachable " + isReachable + reason);
    }
  }
}
