package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Resolves a {@code /dnsaddr/} address to the TCP addresses in its TXT records. */
final class DnsAddrResolver {
  private static final String RECORD_PREFIX = "dnsaddr=";

  /** Limits the work that the owner of a name can cause. */
  private static final int LOOKUPS_MAX = 16;

  private DnsAddrResolver() {}

  /**
   * Returns the addresses that end like the given address, for example with the same peer id.
   * Blocks.
   *
   * @throws UnknownHostException if there is no such address
   */
  static List<Multiaddr> resolve(Multiaddr address, NameResolver names)
      throws UnknownHostException {
    List<Multiaddr> lookups = new ArrayList<>(List.of(address));
    Set<Multiaddr> found = new LinkedHashSet<>();
    UnknownHostException failure =
        new UnknownHostException("no TXT record of " + address + " has a matching TCP address");
    for (int i = 0; i < Math.min(lookups.size(), LOOKUPS_MAX); i++) {
      try {
        for (Multiaddr next : records(lookups.get(i), names)) {
          if (next.tcpTarget().isPresent()) {
            found.add(next);
          } else if (next.dnsAddrName().isPresent() && !lookups.contains(next)) {
            lookups.add(next);
          }
        }
      } catch (UnknownHostException e) {
        failure = e;
      }
    }
    if (found.isEmpty()) {
      throw failure;
    }
    return found.stream().limit(NameResolver.ADDRESSES_MAX).toList();
  }

  private static List<Multiaddr> records(Multiaddr address, NameResolver names)
      throws UnknownHostException {
    String name = address.dnsAddrName().orElseThrow();
    String suffix = address.toString().substring(("/dnsaddr/" + name).length());
    return names.lookUpText("_dnsaddr." + name).stream()
        .flatMap(text -> parse(text).stream())
        .filter(found -> found.toString().endsWith(suffix))
        .toList();
  }

  private static Optional<Multiaddr> parse(String text) {
    try {
      return text.startsWith(RECORD_PREFIX)
          ? Optional.of(Multiaddr.parse(text.substring(RECORD_PREFIX.length())))
          : Optional.empty();
    } catch (WireFault _) {
      return Optional.empty(); // Another record may have known protocols.
    }
  }
}
