package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.address.Announced;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.WebOrigin;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What can be chosen about the libp2p transport.
 *
 * @param listen multiaddrs to listen on, such as {@code /ip4/0.0.0.0/tcp/4001} for TCP, and that
 *     with {@code /ws} or {@code /wss} for WebSocket, port 0 takes any; a relay's with {@code
 *     /p2p/<relay>/p2p-circuit} to be reached through it; empty to dial only
 * @param agentVersion what we say we are, at most 128 characters
 * @param limits limits that differ from their defaults
 * @param tls certificate and key, to listen on {@code /wss}
 * @param relay whether peers may be dialled through us
 * @param gossip whether short messages under topics are sent, heard and passed on
 * @param mdns whether peers of a topic are looked for on the local networks where we listen
 * @param origins web origins whose pages may connect over WebSocket; empty for all. Other programs
 *     than browsers may always connect.
 * @param announce where others reach us, if that is not where we listen; see {@link #withAnnounce}
 */
public record Libp2pOptions(
    List<PeerAddress> listen,
    String agentVersion,
    Map<Limit, Integer> limits,
    Optional<TlsFiles> tls,
    boolean relay,
    boolean gossip,
    boolean mdns,
    List<WebOrigin> origins,
    List<PeerAddress> announce) {

  /**
   * PEM files.
   *
   * @param certificate the certificate, and those up to a root
   * @param key its private key, without a password
   */
  public record TlsFiles(Path certificate, Path key) {}

  /** Limits on what strangers can make us do; the unit ends the name. */
  public enum Limit {
    /** From the accepted or dialled connection to the proven peer. */
    SET_UP_MILLIS_MAX(10_000),
    /** Read in all before the peer is proven. */
    SET_UP_BYTES_MAX(65_536),
    /** Inbound connections whose peer is not proven yet; one more ends the oldest of them. */
    SET_UP_CONNECTIONS_MAX(4_096),
    /**
     * The same, of one IPv4 address or IPv6 /64 network.
     *
     * @deprecated Behind one address there may be a whole office, so this changes nothing.
     */
    @Deprecated
    SET_UP_CONNECTIONS_PER_IP_MAX(16),
    /**
     * Connections with proven peers; inbound ones beyond it are refused. On Linux this limit and
     * that of set-ups are lower if the process may not open as many files.
     */
    CONNECTIONS_MAX(16_384),
    /** For connecting to one address. */
    DIAL_ADDRESS_MILLIS_MAX(5_000),
    /** From the call of dial to its result. */
    DIAL_MILLIS_MAX(10_000),
    /**
     * For the peer's own connection to come, after it gave up ours because both dialled at once.
     */
    SIMULTANEOUS_DIAL_MILLIS_MAX(1_000),
    /** For agreeing on the protocol of a stream. */
    STREAM_NEGOTIATION_MILLIS_MAX(10_000),
    /** Silence after which a peer is asked for a sign of life. */
    SILENCE_MILLIS_MAX(30_000),
    /** For giving a sign of life. */
    ANSWER_MILLIS_MAX(10_000),
    /** Streams of one peer that are open. */
    INBOUND_STREAMS_MAX(256),
    /** The same while nothing was read from any of them. */
    INBOUND_STREAMS_UNREAD_MAX(16),
    /** Our streams that the peer has not acknowledged. */
    UNACKNOWLEDGED_STREAMS_MAX(256),
    /** Our streams before the first answer; js-libp2p cuts us off above 10. */
    EARLY_STREAMS_MAX(4),
    /** Our streams that wait until they may be opened. */
    WAITING_STREAMS_MAX(256),
    /** Received on all streams of a peer and not consumed. */
    UNREAD_BYTES_MAX(16 * 1024 * 1024),
    /** Frames without data, beyond what traffic explains. */
    CONTROL_FRAMES_PER_SECOND_MAX(100),
    /** On one stream, from which on a write says "not now". */
    STREAM_UNSENT_BYTES_HIGH(256 * 1024),
    /** Streams of a peer that ask for pings. */
    PING_STREAMS_MAX(2),
    /**
     * For the answer to a ping.
     *
     * @deprecated This transport answers pings and sends none, so the limit has no effect.
     */
    @Deprecated
    PING_MILLIS_MAX(10_000),
    /** Streams of a peer that ask who we are, or tell who it is. */
    IDENTIFY_STREAMS_MAX(2),
    /** Between two pushes of a peer. */
    PUSH_INTERVAL_MILLIS_MIN(5_000),
    /** Silence on a stream of ping or identify. */
    STREAM_IDLE_MILLIS_MAX(60_000),
    /** Frames taken for sending, from which on a connection says it is blocked. */
    FRAMES_UNSENT_BYTES_HIGH(1024 * 1024),
    /** The same, at which a caller that does not wait is cut off. */
    FRAMES_UNSENT_BYTES_MAX(8 * 1024 * 1024),
    /**
     * Frames handed to a listener that has not returned from hearing of them.
     *
     * @deprecated A listener is given one frame at a time, so this changes nothing.
     */
    @Deprecated
    FRAMES_UNHEARD_MAX(64),
    /** Addresses of a peer at a relay that are dialled at a time, to reach it without the relay. */
    DIRECT_ADDRESSES_MAX(8),
    /** How often that is tried in a row, on one connection; each ten minutes there is another. */
    DIRECT_ATTEMPTS_MAX(3),
    /** For one such attempt. */
    DIRECT_ATTEMPT_MILLIS_MAX(5_000),
    /** Addresses dialled in one minute because a stranger named them. */
    DIRECT_DIALS_PER_MINUTE_MAX(256),
    /** As a relay: peers that can be dialled through us. */
    RELAY_RESERVATIONS_MAX(512),
    /** The same, of one IPv4 address or IPv6 /64 network. */
    RELAY_RESERVATIONS_PER_IP_MAX(32),
    /** As a relay: until a peer must ask again. */
    RELAY_RESERVATION_SECONDS_MAX(3_600),
    /** As a relay: topics of which several peers are here, who hear each other through us. */
    RELAY_TOPICS_MAX(10_000),
    /** As a relay: connections at whose one end or other a peer is. */
    RELAYED_PER_PEER_MAX(32),
    /**
     * As a relay: how long a connection may last. The default, 2,147,483,647, is for ever; on
     * connections that are limited, here or by the next, js-libp2p and go-libp2p hold back.
     */
    RELAYED_SECONDS_MAX(Integer.MAX_VALUE),
    /** As a relay: what may pass on a connection in each direction; the default is for no limit. */
    RELAYED_BYTES_MAX(Integer.MAX_VALUE);

    private final int preset;

    Limit(int preset) {
      this.preset = preset;
    }

    /** Returns the default. */
    public int preset() {
      return preset;
    }
  }

  private static final int AGENT_CHARS_MAX = 128;

  /** Checks and copies. */
  public Libp2pOptions {
    listen = List.copyOf(listen);
    limits = Map.copyOf(limits);
    origins = List.copyOf(origins);
    announce = announce.stream().map(Libp2pOptions::asMultiaddr).distinct().toList();
    if (agentVersion.length() > AGENT_CHARS_MAX) {
      throw new IllegalArgumentException("agentVersion has at most 128 characters");
    }
    limits.forEach(
        (limit, value) -> {
          if (value < 1) {
            throw new IllegalArgumentException(limit + " must be positive, got " + value);
          }
        });
  }

  /** With the addresses to listen on as those that are announced. */
  public Libp2pOptions(
      List<PeerAddress> listen,
      String agentVersion,
      Map<Limit, Integer> limits,
      Optional<TlsFiles> tls,
      boolean relay,
      boolean gossip,
      boolean mdns,
      List<WebOrigin> origins) {
    this(listen, agentVersion, limits, tls, relay, gossip, mdns, origins, List.of());
  }

  /** With web pages of all origins. */
  public Libp2pOptions(
      List<PeerAddress> listen,
      String agentVersion,
      Map<Limit, Integer> limits,
      Optional<TlsFiles> tls,
      boolean relay,
      boolean gossip,
      boolean mdns) {
    this(listen, agentVersion, limits, tls, relay, gossip, mdns, List.of());
  }

  /** With mDNS. */
  public Libp2pOptions(
      List<PeerAddress> listen,
      String agentVersion,
      Map<Limit, Integer> limits,
      Optional<TlsFiles> tls,
      boolean relay,
      boolean gossip) {
    this(listen, agentVersion, limits, tls, relay, gossip, true);
  }

  /** With gossip and mDNS. */
  public Libp2pOptions(
      List<PeerAddress> listen,
      String agentVersion,
      Map<Limit, Integer> limits,
      Optional<TlsFiles> tls,
      boolean relay) {
    this(listen, agentVersion, limits, tls, relay, true);
  }

  /** Without certificate and key, and no relay. */
  public Libp2pOptions(List<PeerAddress> listen, String agentVersion, Map<Limit, Integer> limits) {
    this(listen, agentVersion, limits, Optional.empty(), false);
  }

  /** Listens nowhere; every limit at its default. */
  public static Libp2pOptions defaults() {
    return new Libp2pOptions(List.of(), "pleach", Map.of());
  }

  /** These options with other addresses to listen on. */
  public Libp2pOptions withListen(PeerAddress... addresses) {
    return new Libp2pOptions(
        List.of(addresses), agentVersion, limits, tls, relay, gossip, mdns, origins, announce);
  }

  /** These options with another name for ourselves. */
  public Libp2pOptions withAgentVersion(String version) {
    return new Libp2pOptions(listen, version, limits, tls, relay, gossip, mdns, origins, announce);
  }

  /** These options with one limit changed. */
  public Libp2pOptions withLimit(Limit limit, int value) {
    Map<Limit, Integer> changed = new EnumMap<>(Limit.class);
    changed.putAll(limits);
    changed.put(limit, value);
    return new Libp2pOptions(
        listen, agentVersion, changed, tls, relay, gossip, mdns, origins, announce);
  }

  /** These options with certificate and key, to listen on {@code /wss}. */
  public Libp2pOptions withTls(TlsFiles files) {
    return new Libp2pOptions(
        listen, agentVersion, limits, Optional.of(files), relay, gossip, mdns, origins, announce);
  }

  /** These options for a relay: peers that nobody can dial may be dialled through us. */
  public Libp2pOptions asRelay() {
    return new Libp2pOptions(
        listen, agentVersion, limits, tls, true, gossip, mdns, origins, announce);
  }

  /** These options without gossip: {@link dev.pleach.port.Transport#broadcaster} is empty. */
  public Libp2pOptions withoutGossip() {
    return new Libp2pOptions(
        listen, agentVersion, limits, tls, relay, false, mdns, origins, announce);
  }

  /** These options without mDNS: nothing is sent to the local network but to known peers. */
  public Libp2pOptions withoutMdns() {
    return new Libp2pOptions(
        listen, agentVersion, limits, tls, relay, gossip, false, origins, announce);
  }

  /**
   * These options, with which only pages of these web origins may connect; without any, all may.
   */
  public Libp2pOptions withOrigins(WebOrigin... allowed) {
    return new Libp2pOptions(
        listen, agentVersion, limits, tls, relay, gossip, mdns, List.of(allowed), announce);
  }

  /**
   * These options, with the addresses at which others reach us through a proxy, a router or the
   * port of a container. {@link dev.pleach.port.Transport#listenAddresses}, and so invites, and all
   * that peers are told name these instead of the sockets. Relays where we listen are named
   * besides, and mDNS goes on naming the sockets.
   *
   * @param addresses multiaddrs, or URLs such as {@code wss://node.example.org} and {@code
   *     tcp://203.0.113.7:4001}
   * @throws IllegalArgumentException if nobody could dial one; the message says what to write
   */
  public Libp2pOptions withAnnounce(PeerAddress... addresses) {
    return new Libp2pOptions(
        listen, agentVersion, limits, tls, relay, gossip, mdns, origins, List.of(addresses));
  }

  private static PeerAddress asMultiaddr(PeerAddress given) {
    return new PeerAddress(Announced.parse(given.text()).toString());
  }

  /** Returns the value of a limit. */
  public int limit(Limit limit) {
    return limits.getOrDefault(limit, limit.preset);
  }
}
