package dev.pleach.node;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.runtime.NodeParts;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Settings;
import dev.pleach.port.Topic;
import dev.pleach.port.WebOrigin;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.event.Level;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code start} that say how the node meets its peers. */
final class PeerOptions {
  @Option(
      names = "--listen",
      paramLabel = "MULTIADDR",
      arity = "1..*",
      description =
          "Where peers can connect, such as /ip4/0.0.0.0/tcp/4001; port 0 takes a free"
              + " one. Add /ws for WebSocket. To be reached through a relay, give its address"
              + " and add /p2p-circuit.")
  private List<String> listen = new ArrayList<>();

  @Option(
      names = "--announce",
      paramLabel = "ADDRESS",
      converter = Announcement.class,
      description =
          "Where peers reach this node through a proxy, a router or the port of a container, such"
              + " as wss://node.example.org, tcp://203.0.113.7:4001 or a multiaddr. Invites name it"
              + " instead of --listen. May be given several times.")
  private List<PeerAddress> announced = new ArrayList<>();

  @Option(
      names = "--origin",
      paramLabel = "ORIGIN",
      description =
          "Web origins whose pages may connect to a --listen with /ws or /wss, such as"
              + " https://example.org; by default all. May be given several times. Other programs"
              + " than browsers may always connect.")
  private List<WebOrigin> origins = new ArrayList<>();

  @Option(
      names = "--peer",
      paramLabel = "MULTIADDR",
      arity = "1..*",
      description =
          "Peers to stay connected to while running; an address that ends with"
              + " /p2p/<peer id> is used for that peer only.")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--relay",
      description =
          "Makes this node a relay for peers that cannot be reached directly, such as"
              + " those behind routers. They add /p2p-circuit to its address, and --listen"
              + " there.")
  private boolean relay;

  @Option(names = "--no-p2p", description = "Connects to no peers: a local database.")
  private boolean noP2p;

  @Option(
      names = "--no-pubsub",
      description =
          "Carries no messages under topics, and does not look for peers of its"
              + " databases: connects only to those that --peer and 'client p2p' name.")
  private boolean noPubsub;

  @Option(
      names = "--transport",
      paramLabel = "NAME[,KEY=VALUE...]",
      description =
          "How peers are reached ("
              + NodeParts.TRANSPORT
              + "); may be given several times."
              + " Other adapters on the class path are found by the name of their"
              + " TransportProvider.")
  private List<String> transports = new ArrayList<>();

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description =
          "Syncs with everybody who names the same topic; may be given several times."
              + " Anyone who knows it can find you: choose one that nobody can guess.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--signal",
      paramLabel = "URL",
      description =
          "A signalling server, ws://... or wss://..., where peers of a topic find"
              + " each other for WebRTC; may be given several times, and any one of them is"
              + " enough. See 'pleach signal'.")
  private List<String> signals = new ArrayList<>();

  /** Reads an address to announce, so that a settings file can name the line of a bad one. */
  static final class Announcement implements ITypeConverter<PeerAddress> {
    @Override
    public PeerAddress convert(String text) {
      try {
        return Libp2pOptions.defaults().withAnnounce(new PeerAddress(text)).announce().get(0);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** Refuses options that contradict each other, and says which are of no use. */
  void check() {
    boolean isForPeers =
        Stream.of(listen, peers, transports, topics, signals).anyMatch(list -> !list.isEmpty());
    if (noP2p && (isForPeers || relay)) {
      throw new Failures.BadInputException(
          "--no-p2p cannot be combined with --listen, --peer, --relay, --transport, --topic or --signal");
    }
    if (!announced.isEmpty() && listen.isEmpty()) {
      throw new Failures.BadInputException(
          "--announce "
              + announced.get(0)
              + " needs a --listen to which it leads, such as /ip4/127.0.0.1/tcp/4002/ws behind a"
              + " proxy or /ip4/0.0.0.0/tcp/4001 in a container");
    }
    if (relay && listen.isEmpty()) {
      throw new Failures.BadInputException("--relay needs a --listen where others can reach it");
    }
    if (!signals.isEmpty() && topics.isEmpty() && peers.isEmpty()) {
      Log.say(Level.WARN, "--signal finds no peers without a --topic");
    }
    if (!origins.isEmpty() && listen.stream().noneMatch(PeerOptions::isWebSocket)) {
      Log.say(Level.WARN, "--origin lets in no pages without a --listen with /ws or /wss");
    }
    for (PeerAddress address : announced) {
      if (listen.stream().noneMatch(own -> isWebSocket(own) == isWebSocket(address.text()))) {
        Log.say(
            Level.WARN,
            "--announce "
                + address
                + " leads nowhere without a --listen "
                + (isWebSocket(address.text()) ? "with /ws" : "for plain TCP"));
      }
    }
  }

  /** Over WebRTC peers are met by a topic, not by an address. */
  void meetAsInvited(Invite invite) {
    signals = Stream.concat(signals.stream(), invite.signals().stream()).toList();
    topics =
        Stream.concat(topics.stream(), Stream.of(NodeRuntime.topic(invite).text()))
            .distinct()
            .toList();
  }

  List<PeerAddress> listen() {
    return addresses(listen);
  }

  List<PeerAddress> peers() {
    return addresses(peers);
  }

  List<Topic> topics() {
    return topics.stream().map(Topic::new).toList();
  }

  PleachOptions.Builder choose(PleachOptions.Builder options) {
    return options.findsPeers(!noPubsub);
  }

  List<NodeParts.Choice> transports() {
    if (noP2p) {
      return List.of();
    }
    List<NodeParts.Choice> chosen = new ArrayList<>();
    for (String text : transports.isEmpty() ? List.of(NodeParts.TRANSPORT) : transports) {
      chosen.add(NodeParts.Choice.parse("--transport", text));
    }
    if (relay) {
      set(chosen, NodeParts.TRANSPORT, "RELAY", "true");
    }
    if (noPubsub) {
      set(chosen, NodeParts.TRANSPORT, "GOSSIP", "false");
    }
    if (!origins.isEmpty()) {
      set(
          chosen,
          NodeParts.TRANSPORT,
          "ORIGIN",
          origins.stream().map(WebOrigin::text).collect(Collectors.joining("|")));
    }
    if (!announced.isEmpty()) {
      chosen.replaceAll(one -> one.name().equals(NodeParts.TRANSPORT) ? announcing(one) : one);
    }
    if (!signals.isEmpty()) {
      if (chosen.stream().noneMatch(one -> one.name().equals(NodeParts.WEBRTC))) {
        chosen.add(new NodeParts.Choice(NodeParts.WEBRTC, Settings.NONE));
      }
      set(chosen, NodeParts.WEBRTC, "SIGNAL", String.join("|", signals));
    }
    return chosen;
  }

  private static void set(
      List<NodeParts.Choice> chosen, String transport, String setting, String value) {
    chosen.replaceAll(one -> one.name().equals(transport) ? one.with(setting, value) : one);
  }

  /**
   * Through a proxy all peers come from one IP address, which a relay must not hold against them.
   */
  private NodeParts.Choice announcing(NodeParts.Choice libp2p) {
    List<String> texts = announced.stream().map(PeerAddress::text).toList();
    NodeParts.Choice chosen = libp2p.with("ANNOUNCE", String.join("|", texts));
    String perIp = Libp2pOptions.Limit.RELAY_RESERVATIONS_PER_IP_MAX.name();
    boolean isBehindProxy =
        texts.stream().anyMatch(PeerOptions::isSecure)
            && listen.stream().noneMatch(PeerOptions::isSecure);
    return isBehindProxy && chosen.settings().find(perIp).isEmpty()
        ? chosen.with(perIp, String.valueOf(Integer.MAX_VALUE))
        : chosen;
  }

  private static boolean isWebSocket(String address) {
    return address.matches(".*/wss?(/.*)?");
  }

  private static boolean isSecure(String address) {
    return address.matches(".*/(wss|tls)(/.*)?");
  }

  private static List<PeerAddress> addresses(List<String> texts) {
    return texts.stream().map(PeerAddress::new).toList();
  }
}
