package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.socket.Sockets;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import dev.pleach.port.support.internal.Stages;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Dials the addresses of a {@code /dnsaddr/} address in turn. */
final class DnsAddrDial {
  private DnsAddrDial() {}

  static CompletableFuture<Link> connect(
      Sockets sockets,
      Multiaddr address,
      Optional<PeerId> expected,
      BiFunction<Multiaddr, Optional<PeerId>, CompletableFuture<Link>> dialer) {
    CompletableFuture<Link> result = new CompletableFuture<>();
    sockets.resolveDnsAddr(
        address,
        found ->
            tryNext(
                found.iterator(),
                next ->
                    dialer.apply(
                        next,
                        expected.or(
                            () -> next.peerMultihash().flatMap(PeerIds::keyOf).map(PeerId::new))),
                result),
        reason -> result.completeExceptionally(new TransportException(reason)));
    return result;
  }

  private static void tryNext(
      Iterator<Multiaddr> addresses,
      Function<Multiaddr, CompletableFuture<Link>> dialer,
      CompletableFuture<Link> result) {
    Stages.onEnd(
        dialer.apply(addresses.next()),
        (link, failure) -> {
          if (failure == null) {
            result.complete(link);
          } else if (addresses.hasNext()) {
            tryNext(addresses, dialer, result);
          } else {
            result.completeExceptionally(failure);
          }
        });
  }
}
