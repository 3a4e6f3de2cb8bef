package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.address.RoomAddress;
import dev.pleach.dag.sync.internal.IdleTick;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.SignalAddress;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The configuration of the WebRTC transport.
 *
 * @param servers the signalling servers, as {@code ws://} or {@code wss://} URLs; all are used at
 *     the same time, so that any one of them may fail. A URL may end with {@code ?token=TOKEN},
 *     which applies to every room that has no entry in {@code tokens}
 * @param trusted the server or CA certificates that are trusted for {@code wss://} servers; empty
 *     to use the trust store of the JDK
 * @param tokens the join tokens for rooms that require one; each token names its room, or covers
 *     all rooms
 * @param listen the rooms to join at startup, as {@code /pleach-room/<room>}
 * @param iceServers STUN and TURN servers, in addition to those that a signalling server announces
 * @param relayOnly whether to use only TURN relays, so that peers do not learn the local address
 * @param ports the local ports to use, or empty for any port
 * @param isPeerValid decides whether to accept an authenticated peer; must return immediately
 * @param limits the limits that differ from their defaults
 */
public record WebRtcOptions(
    List<URI> servers,
    List<X509Certificate> trusted,
    List<String> tokens,
    List<PeerAddress> listen,
    List<IceServer> iceServers,
    boolean relayOnly,
    Optional<PortRange> ports,
    Predicate<PeerId> isPeerValid,
    Map<Limit, Integer> limits) {

  /**
   * The limits on the resources that untrusted peers can make this node use. The name of each limit
   * includes its unit.
   */
  public enum Limit {
    /**
     * The maximum length of one message that this node sends on the data channel. Peers accept up
     * to 65,536 bytes.
     */
    MESSAGE_BYTES_MAX(16_384),
    /** The maximum time to find a peer in a room. */
    FIND_MILLIS_MAX(3_000),
    /**
     * The maximum wait for an answer, after which the offer is repeated over another signalling
     * route if there is one.
     */
    ANSWER_MILLIS_MAX(3_000),
    /** The maximum time from the offer until the peer is authenticated. */
    SET_UP_MILLIS_MAX(15_000),
    /** The maximum number of connection attempts in progress, both outgoing and incoming. */
    ATTEMPTS_MAX(64),
    /**
     * The maximum number of incoming connection attempts per minute, and separately of outgoing
     * attempts. The native library does not free a connection before the process ends, so each
     * attempt permanently costs about 70 KiB.
     */
    OFFERS_PER_MINUTE_MAX(120),
    /**
     * The maximum number of connection attempts per minute from one member of a room, and
     * separately to that member, whichever keys the member uses.
     */
    OFFERS_PER_MEMBER_MAX(20),
    /** The maximum number of connections to authenticated peers. */
    CONNECTIONS_MAX(256),
    /** The maximum number of ICE candidates that are accepted from a peer in one attempt. */
    CANDIDATES_MAX(128),
    /**
     * The maximum number of rooms that this node joins. Topics and addresses take precedence over
     * the rooms of databases.
     */
    ROOMS_MAX(64),
    /** The maximum number of members that are tracked in one room. */
    MEMBERS_MAX(256),
    /** The time for which a connection may be silent before an ICE restart looks for a new path. */
    SILENCE_MILLIS_MAX(3_000),
    /** The initial wait before an ICE restart is offered again. The wait doubles each time. */
    RESTART_OFFER_MILLIS_FIRST(1_000),
    /** The maximum time for an ICE restart to find a new path. */
    RESTART_MILLIS_MAX(15_000),
    /** The number of bytes buffered in the native channel at which sending pauses. */
    BUFFERED_BYTES_HIGH(1_048_576),
    /** The number of bytes buffered in the native channel at which sending resumes. */
    BUFFERED_BYTES_LOW(262_144),
    /** The interval at which the buffered amount is polled while sending is paused. */
    BUFFER_POLL_MILLIS(2),
    /**
     * The maximum size of the frames that were received but not consumed. Each frame counts as its
     * length plus 64 bytes.
     */
    UNCONSUMED_BYTES_MAX(4_194_304),
    /**
     * The size of the frames queued for sending at which a connection reports that it is blocked.
     */
    FRAMES_UNSENT_BYTES_HIGH(1_048_576),
    /**
     * The size of the frames queued for sending at which a caller that ignores back-pressure is
     * disconnected.
     */
    FRAMES_UNSENT_BYTES_MAX(8_388_608),
    /** The maximum wait for sent data to leave before a closed connection is torn down. */
    LINGER_MILLIS_MAX(500),
    /** The initial wait before reconnecting to a signalling server. The wait doubles each time. */
    SIGNAL_REDIAL_MILLIS_FIRST(500),
    /** The maximum wait before reconnecting to a signalling server. */
    SIGNAL_REDIAL_MILLIS_MAX(15_000),
    /** The maximum time for a signalling server to accept the connection. */
    SIGNAL_SET_UP_MILLIS_MAX(10_000),
    /**
     * The interval between pings to a signalling server. Pings leave at multiples of this interval
     * in Unix time. The connection is closed if the server is silent for twice this interval.
     */
    SIGNAL_PING_MILLIS((int) IdleTick.PING_MILLIS);

    private final int preset;

    Limit(int preset) {
      this.preset = preset;
    }

    /** Returns the default value of this limit. */
    public int preset() {
      return preset;
    }
  }

  /**
   * A STUN or TURN server.
   *
   * @param urls URLs such as {@code stun:host:3478} or {@code turn:host:3478?transport=udp}
   * @param username the user name; empty for STUN
   * @param credential the password; empty for STUN
   * @param validFor the lifetime of the credential, measured from the creation of these options;
   *     empty if the credential does not expire
   */
  public record IceServer(
      List<String> urls, String username, String credential, Optional<Duration> validFor) {
    private static final String HOST_AND_PORT =
        "([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])"
            + "(:(?!0)([1-5]?\\d{1,4}|6[0-4]\\d{3}|65[0-4]\\d{2}|655[0-2]\\d|6553[0-5]))?";
    private static final Pattern STUN = Pattern.compile("stuns?:" + HOST_AND_PORT);
    private static final Pattern TURN =
        Pattern.compile("turns?:" + HOST_AND_PORT + "(\\?transport=(udp|tcp))?");
    private static final int USERNAME_BYTES_MAX = 509;

    /** Copies the list, and rejects values that would make the native library abort the process. */
    public IceServer {
      urls = List.copyOf(urls);
      if (urls.isEmpty()) {
        throw new IllegalArgumentException("an ICE server needs a URL");
      }
      for (String url : urls) {
        if (TURN.matcher(url).matches()) {
          requireCredential(username, credential);
        } else if (!STUN.matcher(url).matches()) {
          throw new IllegalArgumentException(
              "not stun:host:port or turn:host:port?transport=udp: '" + url + "'");
        }
      }
    }

    private static void requireCredential(String username, String credential) {
      int bytesAtMost = username.chars().map(c -> c > 0 && c < 0x80 ? 1 : 3).sum();
      if (username.isEmpty() || bytesAtMost > USERNAME_BYTES_MAX || credential.isEmpty()) {
        throw new IllegalArgumentException(
            "a TURN server needs a credential, and a user name of up to 509 bytes");
      }
    }

    /** Returns a STUN server. */
    public static IceServer stun(String url) {
      return new IceServer(List.of(url), "", "", Optional.empty());
    }

    /** Returns a description that omits the credential. */
    @Override
    public String toString() {
      return "IceServer" + urls;
    }
  }

  /**
   * A range of local ports.
   *
   * @param first the lowest port, at least 1
   * @param last the highest port, at most 65,535
   */
  public record PortRange(int first, int last) {
    /** Validates the bounds of the range and their order. */
    public PortRange {
      if (first < 1 || last < first || last > 65_535) {
        throw new IllegalArgumentException(
            "ports must be 1 to 65535, the lower first, got " + first + "-" + last);
      }
    }
  }

  private static final int MESSAGE_BYTES_LOWER_BOUND = 1_024;
  private static final int MESSAGE_BYTES_UPPER_BOUND = 65_536;

  /** Validates the options and copies the collections. */
  public WebRtcOptions {
    servers = List.copyOf(servers);
    trusted = List.copyOf(trusted);
    tokens = List.copyOf(tokens);
    listen = List.copyOf(listen);
    iceServers = List.copyOf(iceServers);
    limits = Map.copyOf(limits);
    for (URI server : servers) {
      if (server.getHost() == null || !List.of("ws", "wss").contains(server.getScheme())) {
        throw new IllegalArgumentException(
            "not a signalling server, ws:// or wss://: "
                + SignalAddress.withoutToken(server.toString()));
      }
    }
    for (PeerAddress address : listen) {
      if (RoomAddress.parse(address).filter(room -> room.peer().isEmpty()).isEmpty()) {
        throw new IllegalArgumentException("not a room, /pleach-room/<room>: '" + address + "'");
      }
    }
    limits.forEach(
        (limit, value) -> {
          if (value < 1) {
            throw new IllegalArgumentException(limit + " must be positive, got " + value);
          }
        });
    int message = limits.getOrDefault(Limit.MESSAGE_BYTES_MAX, Limit.MESSAGE_BYTES_MAX.preset);
    if (message < MESSAGE_BYTES_LOWER_BOUND || message > MESSAGE_BYTES_UPPER_BOUND) {
      throw new IllegalArgumentException("MESSAGE_BYTES_MAX must be 1024 to 65536, got " + message);
    }
  }

  /**
   * Returns options that have no servers and no rooms, accept every peer and use the default of
   * every limit.
   */
  public static WebRtcOptions defaults() {
    return new WebRtcOptions(
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        false,
        Optional.empty(),
        _ -> true,
        Map.of());
  }

  /** Returns a copy of these options with the given signalling servers. */
  public WebRtcOptions withServers(URI... values) {
    return new WebRtcOptions(
        List.of(values),
        trusted,
        tokens,
        listen,
        iceServers,
        relayOnly,
        ports,
        isPeerValid,
        limits);
  }

  /** Returns a copy of these options with the given trusted certificates for signalling servers. */
  public WebRtcOptions withTrusted(X509Certificate... values) {
    return new WebRtcOptions(
        servers,
        List.of(values),
        tokens,
        listen,
        iceServers,
        relayOnly,
        ports,
        isPeerValid,
        limits);
  }

  /** Returns a copy of these options with the given join tokens. */
  public WebRtcOptions withTokens(String... values) {
    return new WebRtcOptions(
        servers,
        trusted,
        List.of(values),
        listen,
        iceServers,
        relayOnly,
        ports,
        isPeerValid,
        limits);
  }

  /** Returns a copy of these options with the given rooms to join at startup. */
  public WebRtcOptions withListen(PeerAddress... rooms) {
    return new WebRtcOptions(
        servers,
        trusted,
        tokens,
        List.of(rooms),
        iceServers,
        relayOnly,
        ports,
        isPeerValid,
        limits);
  }

  /** Returns a copy of these options with the given STUN and TURN servers. */
  public WebRtcOptions withIceServers(IceServer... values) {
    return new WebRtcOptions(
        servers, trusted, tokens, listen, List.of(values), relayOnly, ports, isPeerValid, limits);
  }

  /** Returns a copy of these options with relay-only mode enabled or disabled. */
  public WebRtcOptions withRelayOnly(boolean only) {
    return new WebRtcOptions(
        servers, trusted, tokens, listen, iceServers, only, ports, isPeerValid, limits);
  }

  /** Returns a copy of these options with the given range of local ports. */
  public WebRtcOptions withPorts(PortRange range) {
    return new WebRtcOptions(
        servers,
        trusted,
        tokens,
        listen,
        iceServers,
        relayOnly,
        Optional.of(range),
        isPeerValid,
        limits);
  }

  /**
   * Returns a copy of these options with the given predicate that decides which peers are accepted.
   */
  public WebRtcOptions withPeers(Predicate<PeerId> isAccepted) {
    return new WebRtcOptions(
        servers, trusted, tokens, listen, iceServers, relayOnly, ports, isAccepted, limits);
  }

  /** Returns a copy of these options with one limit changed. */
  public WebRtcOptions withLimit(Limit limit, int value) {
    Map<Limit, Integer> changed = new EnumMap<>(Limit.class);
    changed.putAll(limits);
    changed.put(limit, value);
    return new WebRtcOptions(
        servers, trusted, tokens, listen, iceServers, relayOnly, ports, isPeerValid, changed);
  }

  /** Returns the value of a limit. */
  public int limit(Limit limit) {
    return limits.getOrDefault(limit, limit.preset);
  }

  /** Omits the join tokens, so that they cannot reach a log. */
  @Override
  public String toString() {
    return "WebRtcOptions[servers="
        + servers.stream().map(URI::toString).map(SignalAddress::withoutToken).toList()
        + ", listen="
        + listen
        + ", iceServers="
        + iceServers
        + ", relayOnly="
        + relayOnly
        + ", ports="
        + ports
        + ", limits="
        + limits
        + "]";
  }
}
