package dev.pleach.node.internal.runtime;

import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.SigningKey;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Provider;
import dev.pleach.port.Settings;
import dev.pleach.port.SignalAddress;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportProvider;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The adapters that a node is assembled from, and the addresses on which the node listens.
 *
 * @param store the store for documents
 * @param transports the transports for peer connections; empty for a node without peers
 * @param listen the addresses that peers can dial, each in the format of one of the transports
 * @param relayTokens returns the tokens that the relay accepts, given the peer key of the node
 */
public record NodeAdapters(
    AdapterSpec store,
    List<AdapterSpec> transports,
    List<PeerAddress> listen,
    Function<SigningKey, List<String>> relayTokens) {
  /** Selects the store that the data directory has, or the default store for a new directory. */
  public static final String STORE = "auto";

  public static final String TRANSPORT = "libp2p";
  public static final String WEBRTC = "webrtc";
  static final String SQLITE = "sqlite";
  static final String ROCKSDB = "rocksdb";

  /** Matches a setting that ends within the hosts of a JDBC URL, which commas separate. */
  private static final Pattern JDBC_HOSTS = Pattern.compile("\\w+=jdbc:\\w+://[^/]+");

  /** Copies the lists. */
  public NodeAdapters {
    transports = List.copyOf(transports);
    listen = List.copyOf(listen);
  }

  /** Creates adapters without relay tokens. */
  public NodeAdapters(AdapterSpec store, List<AdapterSpec> transports, List<PeerAddress> listen) {
    this(store, transports, listen, _ -> List.of());
  }

  /** Returns the default adapters, which are the directory's store and libp2p. */
  public static NodeAdapters defaults(List<PeerAddress> listen) {
    return new NodeAdapters(
        new AdapterSpec(STORE, Settings.NONE),
        List.of(new AdapterSpec(TRANSPORT, Settings.NONE)),
        listen);
  }

  /**
   * The name and the settings of an adapter.
   *
   * @param name the name of a provider on the class path
   * @param settings the settings that the user chose
   */
  public record AdapterSpec(String name, Settings settings) {
    /** Parses an option value of the form {@code NAME[,KEY=VALUE...]}. */
    public static AdapterSpec parse(String option, String text) {
      String[] parts = split(text);
      Settings settings = Settings.NONE;
      for (int i = 1; i < parts.length; i++) {
        int equals = parts[i].indexOf('=');
        if (equals < 1) {
          // The other settings may contain a token or a password.
          throw new Failures.BadInputException(
              option + " '" + parts[0] + "': '" + parts[i] + "' is not KEY=VALUE");
        }
        settings = settings.with(parts[i].substring(0, equals), parts[i].substring(equals + 1));
      }
      return new AdapterSpec(parts[0], settings);
    }

    private static String[] split(String text) {
      Deque<String> parts = new ArrayDeque<>();
      for (String part : text.split(",", -1)) {
        boolean isHost =
            !parts.isEmpty()
                && JDBC_HOSTS.matcher(parts.getLast()).matches()
                && !part.matches("\\w+=.*");
        parts.add(isHost ? parts.removeLast() + "," + part : part);
      }
      return parts.toArray(String[]::new);
    }

    /** Returns a copy with one additional setting. */
    public AdapterSpec with(String key, String value) {
      return new AdapterSpec(name, settings.with(key, value));
    }
  }

  /** Rejects a listen address that none of the transports supports. */
  void checkAddresses() {
    List<TransportProvider> providers = providers();
    for (PeerAddress address : listen) {
      if (providers.stream().noneMatch(provider -> provider.hasForm(address))) {
        throw new Failures.BadInputException(
            "--listen '"
                + address
                + "' is not an address to listen on, such as /ip4/127.0.0.1/tcp/4001, or at a relay"
                + " /ip4/192.168.1.2/tcp/4001/p2p/PEER/p2p-circuit, where PEER is the relay's id");
      }
    }
  }

  /** Returns the signalling servers of the WebRTC transport, without their tokens. */
  List<String> signals() {
    return transports.stream()
        .filter(spec -> spec.name().equals(WEBRTC))
        .flatMap(spec -> spec.settings().find("SIGNAL").stream())
        .flatMap(servers -> Stream.of(servers.split("\\|")))
        .map(SignalAddress::withoutToken)
        .toList();
  }

  private List<TransportProvider> providers() {
    return transports.stream()
        .map(spec -> Provider.named(TransportProvider.class, spec.name()))
        .toList();
  }

  /** Returns true if the store keeps the documents in the data directory. */
  boolean isInDirectory() {
    return List.of(STORE, SQLITE, ROCKSDB).contains(store.name());
  }

  List<Transport> transports(KeyStore keys) {
    return transports.stream().map(spec -> transport(withRelayTokens(spec, keys), keys)).toList();
  }

  private AdapterSpec withRelayTokens(AdapterSpec spec, KeyStore keys) {
    List<String> tokens = relayTokens.apply(keys.peerKey());
    return spec.name().equals(TRANSPORT) && !tokens.isEmpty()
        ? spec.with("RELAY_TOKENS", String.join("|", tokens))
        : spec;
  }

  private Transport transport(AdapterSpec spec, KeyStore keys) {
    TransportProvider provider = Provider.named(TransportProvider.class, spec.name());
    return provider.create(
        new TransportProvider.Setup(
            keys.peerKey(),
            listen.stream().filter(provider::hasForm).toList(),
            "pleach/" + Version.text(),
            SystemPorts.entropy(),
            SystemPorts.ticker(),
            spec.settings()));
  }
}
