package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.host.Libp2pTransport;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Settings;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportProvider;
import dev.pleach.port.WebOrigin;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Creates the libp2p transport from settings; the provider name is {@code libp2p}.
 *
 * <p>Each {@link Libp2pOptions.Limit} is a setting of the same name, such as {@code
 * SILENCE_MILLIS_MAX}. {@code TLS_CERTIFICATE} and {@code TLS_KEY} are the PEM files for listening
 * on {@code /wss}. {@code RELAY=true} makes the transport a relay. With {@code GOSSIP=false} the
 * transport has no {@link Transport#broadcaster}. {@code MDNS=false} disables discovery on the
 * local network. {@code ORIGIN} lists the {@link WebOrigin}s whose pages may connect, and {@code
 * ANNOUNCE} lists the addresses for {@link Libp2pOptions#withAnnounce}. {@code RELAY_TOKENS} lists
 * the tokens for {@link Libp2pOptions#withRelayTokens}. All lists use {@code |} as the separator.
 */
public final class Libp2pTransportProvider implements TransportProvider {
  private static final String CERTIFICATE = "TLS_CERTIFICATE";
  private static final String KEY = "TLS_KEY";
  private static final String RELAY = "RELAY";
  private static final String RELAY_TOKENS = "RELAY_TOKENS";
  private static final String GOSSIP = "GOSSIP";
  private static final String MDNS = "MDNS";
  private static final String ORIGIN = "ORIGIN";
  private static final String ANNOUNCE = "ANNOUNCE";

  @Override
  public String name() {
    return "libp2p";
  }

  @Override
  public boolean hasForm(PeerAddress address) {
    return Libp2pTransport.hasForm(address);
  }

  @Override
  public Transport create(Setup setup) {
    Libp2pOptions options =
        Libp2pOptions.defaults()
            .withListen(setup.listen().toArray(new PeerAddress[0]))
            .withAgentVersion(setup.agent());
    return Libp2pTransports.create(
        setup.identity(),
        applySettings(options, setup.settings()),
        setup.entropy(),
        setup.ticker());
  }

  private static Libp2pOptions applySettings(Libp2pOptions preset, Settings settings) {
    Stream<String> limits = Arrays.stream(Libp2pOptions.Limit.values()).map(Enum::name);
    settings.allowOnly(
        Stream.concat(
                limits,
                Stream.of(CERTIFICATE, KEY, RELAY, RELAY_TOKENS, GOSSIP, MDNS, ORIGIN, ANNOUNCE))
            .toArray(String[]::new));
    Libp2pOptions withLimits = preset;
    for (Libp2pOptions.Limit limit : Libp2pOptions.Limit.values()) {
      withLimits = withLimits.withLimit(limit, settings.number(limit.name(), limit.preset()));
    }
    Libp2pOptions withRelay = settings.isOn(RELAY, false) ? withLimits.asRelay() : withLimits;
    Libp2pOptions withGossip = settings.isOn(GOSSIP, true) ? withRelay : withRelay.withoutGossip();
    Libp2pOptions withMdns = settings.isOn(MDNS, true) ? withGossip : withGossip.withoutMdns();
    Libp2pOptions options =
        withMdns
            .withRelayTokens(splitSetting(settings, RELAY_TOKENS).toArray(String[]::new))
            .withOrigins(
                splitSetting(settings, ORIGIN).map(WebOrigin::new).toArray(WebOrigin[]::new))
            .withAnnounce(
                splitSetting(settings, ANNOUNCE).map(PeerAddress::new).toArray(PeerAddress[]::new));
    if (settings.find(CERTIFICATE).isEmpty() && settings.find(KEY).isEmpty()) {
      return options;
    }
    return options.withTls(
        new Libp2pOptions.TlsFiles(
            Paths.get(settings.require(CERTIFICATE)), Paths.get(settings.require(KEY))));
  }

  private static Stream<String> splitSetting(Settings settings, String name) {
    return settings.find(name).stream().flatMap(all -> Stream.of(all.split("\\|", -1)));
  }
}
