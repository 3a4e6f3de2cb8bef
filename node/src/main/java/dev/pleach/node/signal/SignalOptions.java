package dev.pleach.node.signal;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of the signalling server.
 *
 * @param listen the address to listen on; port 0 selects a free port
 * @param metrics the address that serves the metrics over plain HTTP without authentication,
 *     separate from the address for clients; empty to disable metrics
 * @param key the key that signs join tokens; without a key, anyone may join and the server listens
 *     only on loopback
 * @param tls the certificate and the private key for {@code wss://}; empty for {@code ws://}
 * @param trustsForwarded whether the client address is taken from {@code X-Forwarded-For}; enable
 *     this only behind a proxy that sets the header
 * @param origins the web origins whose pages may connect, or {@code *}. If the list is empty, all
 *     origins may connect if there is a key. Without a key, only pages from localhost may connect,
 *     because any page in a local browser can reach loopback. Programs have no origin and may
 *     always connect.
 * @param iceServers the STUN and TURN servers that are advertised to clients
 * @param limits the limits that differ from their defaults
 */
public record SignalOptions(
    InetSocketAddress listen,
    Optional<InetSocketAddress> metrics,
    Optional<TokenKey> key,
    Optional<TlsFiles> tls,
    boolean trustsForwarded,
    List<String> origins,
    List<IceServer> iceServers,
    Map<Limit, Integer> limits) {

  /** The limits on the resources that clients can use. Each name includes the unit. */
  public enum Limit {
    /** The maximum number of members of one room. */
    PEERS_PER_ROOM_MAX(32),
    /** The maximum number of rooms that one client can join. */
    ROOMS_PER_PEER_MAX(64),
    /** The maximum total number of rooms. */
    ROOMS_MAX(10_000),
    /** The maximum total number of clients. */
    CONNECTIONS_MAX(20_000),
    /** The maximum number of sockets that have not completed the WebSocket handshake. */
    UPGRADING_MAX(1_024),
    /**
     * The maximum number of clients from one IPv4 address or IPv6 /64 network. The same limit
     * applies to sockets that have not completed the handshake.
     */
    CONNECTIONS_PER_IP_MAX(16),
    /** The maximum number of new clients per minute from one IPv4 address or IPv6 /64 network. */
    ARRIVALS_PER_IP_PER_MINUTE_MAX(240),
    /** The maximum number of client addresses ("places") whose connection rate is tracked. */
    PLACES_MAX(50_000),
    /** The maximum length of one message. */
    MESSAGE_BYTES_MAX(16_384),
    /** The maximum number of messages per second from one client. */
    MESSAGES_PER_SECOND_MAX(50),
    /** The maximum number of bytes per minute from one client. */
    BYTES_PER_MINUTE_MAX(1_048_576),
    /** The maximum number of bytes that may wait to be sent to one client. */
    UNSENT_BYTES_MAX(262_144),
    /**
     * The maximum number of frames per second from one client, including pings and message
     * fragments.
     */
    FRAMES_PER_SECOND_MAX(200),
    /** The time that a client has to read the close frame before its socket is closed forcibly. */
    CLOSE_MILLIS_MAX(5_000),
    /** The maximum time from connecting to the first join. */
    FIRST_JOIN_MILLIS_MAX(10_000),
    /** The time without a message after which a client is disconnected. */
    SILENCE_MILLIS_MAX(120_000),
    /** The interval between two checks for inactive clients. */
    SWEEP_MILLIS(5_000),
    /**
     * The upper bound of the random delay after which clients are asked to reconnect when the
     * server stops.
     */
    RECONNECT_MILLIS_MAX(30_000);

    private final int preset;

    Limit(int preset) {
      this.preset = preset;
    }

    /** Returns the default value of the limit. */
    public int preset() {
      return preset;
    }
  }

  /**
   * The TLS files, in PEM format.
   *
   * @param certificate the certificate, followed by its chain up to a root
   * @param key the private key of the certificate, in PKCS#8 format
   */
  public record TlsFiles(Path certificate, Path key) {}

  /**
   * A STUN or TURN server.
   *
   * @param urls the URLs of the server, such as {@code turn:host:3478}
   * @param username the user name; empty for STUN
   * @param credential the password; empty for STUN
   */
  public record IceServer(List<String> urls, String username, String credential) {
    /** Copies the list. */
    public IceServer {
      urls = List.copyOf(urls);
    }

    /** Omits the credential. */
    @Override
    public String toString() {
      return "IceServer" + urls;
    }
  }

  /** Validates the options and copies the collections. */
  public SignalOptions {
    origins = List.copyOf(origins);
    iceServers = List.copyOf(iceServers);
    limits = Map.copyOf(limits);
    limits.forEach(
        (limit, value) -> {
          if (value < 1) {
            throw new IllegalArgumentException(limit + " must be positive, got " + value);
          }
        });
    if (key.isEmpty() && !listen.getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException(
          listen + " is not loopback: a server that others can reach needs a key for join tokens");
    }
  }

  /** Returns options without a key, TLS, metrics or ICE servers, and with the default limits. */
  public static SignalOptions on(InetSocketAddress listen) {
    return on(listen, Optional.empty());
  }

  /** Returns options with a key for join tokens and with the default limits. */
  public static SignalOptions on(InetSocketAddress listen, TokenKey key) {
    return on(listen, Optional.of(key));
  }

  private static SignalOptions on(InetSocketAddress listen, Optional<TokenKey> key) {
    return new SignalOptions(
        listen, Optional.empty(), key, Optional.empty(), false, List.of(), List.of(), Map.of());
  }

  /** Returns a copy that serves the metrics on the given address. Port 0 selects a free port. */
  public SignalOptions withMetrics(InetSocketAddress address) {
    return new SignalOptions(
        listen, Optional.of(address), key, tls, trustsForwarded, origins, iceServers, limits);
  }

  /** Returns a copy with a TLS certificate and private key. */
  public SignalOptions withTls(TlsFiles files) {
    return new SignalOptions(
        listen, metrics, key, Optional.of(files), trustsForwarded, origins, iceServers, limits);
  }

  /** Returns a copy that sets whether the {@code X-Forwarded-For} header of a proxy is trusted. */
  public SignalOptions withForwarded(boolean trusts) {
    return new SignalOptions(listen, metrics, key, tls, trusts, origins, iceServers, limits);
  }

  /** Returns true if pages of this origin may connect. */
  boolean allowsOrigin(String origin) {
    boolean isAllowedByDefault = origins.isEmpty() && (key.isPresent() || isLocalOrigin(origin));
    return isAllowedByDefault || origins.contains("*") || origins.contains(origin);
  }

  private static boolean isLocalOrigin(String origin) {
    return origin.matches("https?://(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d+)?");
  }

  /** Returns a copy with the given allowed origins. */
  public SignalOptions withOrigins(List<String> allowed) {
    return new SignalOptions(
        listen, metrics, key, tls, trustsForwarded, allowed, iceServers, limits);
  }

  /** Returns a copy with the given ICE servers. */
  public SignalOptions withIceServers(List<IceServer> servers) {
    return new SignalOptions(listen, metrics, key, tls, trustsForwarded, origins, servers, limits);
  }

  /** Returns a copy with one limit changed. */
  public SignalOptions withLimit(Limit limit, int value) {
    Map<Limit, Integer> changed = new EnumMap<>(Limit.class);
    changed.putAll(limits);
    changed.put(limit, value);
    return new SignalOptions(
        listen, metrics, key, tls, trustsForwarded, origins, iceServers, changed);
  }

  /** Returns the value of a limit. */
  public int limit(Limit limit) {
    return limits.getOrDefault(limit, limit.preset);
  }
}
