package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.util.List;
import java.util.Optional;

/**
 * Sends mDNS queries on the network of the address in its argument, and prints the announced
 * addresses.
 */
public final class MdnsQueryTool {
  private MdnsQueryTool() {}

  public static void main(String[] arguments) throws WireFault {
    List<Multiaddr> listening = List.of(Multiaddr.parse(arguments[0]));
    try (MulticastLan lan = new MulticastLan(() -> listening)) {
      Optional<byte[]> message = Optional.empty();
      while (!System.out.checkError()) {
        if (message.isEmpty()) {
          lan.send(DnsMessage.query(Announcement.SERVICE).encode());
        }
        message = lan.receive(1_000);
        if (message.isPresent()) {
          Announcement.read(DnsMessage.decode(message.get()))
              .forEach(
                  announcement -> System.out.println(String.join(" ", announcement.addresses())));
        }
      }
    }
  }
}
