package dev.pleach.verification.homes;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs only Pleach's libp2p host, without the document layer, for tests with peers that do not sync
 * documents. The arguments are {@code peer ADDRESS…}. The program uses the same command protocol as
 * {@link ScriptedNode}.
 */
final class ScriptedLibp2pHost {
  private ScriptedLibp2pHost() {}

  public static void main(String[] arguments) throws IOException, WireFault {
    SigningKey key = SigningKey.ofSeed(new byte[32]);
    PeerAddress[] listen =
        Stream.of(arguments).skip(1).map(PeerAddress::new).toArray(PeerAddress[]::new);
    Libp2pOptions options = Libp2pOptions.defaults().withListen(listen);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Switch host =
        new Switch(key, options, Entropy.system(), Ticker.system(), System.err::println)) {
      host.start(
          new Switch.Listener() {
            @Override
            public void onLinkOpened(Link link) {}

            @Override
            public void onLinkClosed(Link link, String reason) {}
          });
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] words = line.split(" ");
        System.out.println(execute(host, new PeerId(key.publicKey()), words));
      }
    }
  }

  private static String execute(Switch host, PeerId self, String[] words) throws WireFault {
    return switch (words[0]) {
      case "id" -> self.toString();
      case "await-reserved" -> String.valueOf(ScriptedNode.until(host::isReserved));
      case "dial" -> {
        Multiaddr address = Multiaddr.parse(words[1]);
        yield host.dial(address, peer(address)).join().name();
      }
      case "await-direct" -> {
        PeerId peer = peer(Multiaddr.parse("/ip4/0.0.0.0/tcp/1/p2p/" + words[1])).orElseThrow();
        yield String.valueOf(
            ScriptedNode.until(
                () -> host.link(peer).filter(link -> !link.isRelayed()).isPresent()));
      }
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  private static Optional<PeerId> peer(Multiaddr address) {
    return address.peerMultihash().flatMap(PeerIds::keyOf).map(PeerId::new);
  }
}
