package dev.pleach.browser.page;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.host.Libp2pTransport;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.adapter.webrtc.internal.room.DataChannelTransport;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Json;
import dev.pleach.port.Entropy;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the transports of a web page: libp2p over WebSockets to nodes, and WebRTC to pages and
 * nodes.
 */
final class PageTransports {
  private static final Logger LOG = LoggerFactory.getLogger(PageTransports.class);

  private PageTransports() {}

  /**
   * Creates the transports.
   *
   * @param signals the addresses of the signalling servers, as JSON; WebRTC is disabled if there
   *     are none
   */
  static List<Transport> create(
      SigningKey identity, String signals, Network network, WindowConnections.Window window) {
    List<Transport> transports = new ArrayList<>();
    transports.add(libp2p(identity, network));
    URI[] servers = servers(signals);
    if (servers.length > 0) {
      transports.add(webRtc(identity, servers, window));
    }
    return transports;
  }

  private static URI[] servers(String signals) {
    return ((Value.ListValue) Json.parse(signals))
        .values().stream()
            .map(server -> parseAddress(((Value.Text) server).value()))
            .toArray(URI[]::new);
  }

  private static URI parseAddress(String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException _) {
      // The query and the message of the cause may contain a token.
      throw new IllegalArgumentException(
          "not the address of a signalling server: " + text.split("\\?", -1)[0]);
    }
  }

  private static Transport libp2p(SigningKey identity, Network network) {
    Libp2pOptions options = Libp2pOptions.defaults();
    Switch host =
        new Switch(
            identity,
            options,
            Entropy.system(),
            Ticker.system(),
            LOG::warn,
            new PageSockets(network),
            IpAddresses::isPublic);
    Libp2pTransport transport = new Libp2pTransport(host, options);
    PageNetwork.setDialer(transport::networkChanged);
    return transport;
  }

  private static Transport webRtc(
      SigningKey identity, URI[] servers, WindowConnections.Window window) {
    TransportLoop loop =
        new TransportLoop() {
          @Override
          public void execute(Runnable task) {
            EventLoop.execute(task);
          }

          @Override
          public void after(int millis, Runnable task) {
            var _ = EventLoop.schedule(millis, task);
          }
        };
    return DataChannelTransport.create(
        identity,
        WebRtcOptions.defaults().withServers(servers),
        loop,
        new WindowConnections(window),
        new SignalSockets(),
        Entropy.system(),
        Ticker.system(),
        LOG::warn);
  }
}
