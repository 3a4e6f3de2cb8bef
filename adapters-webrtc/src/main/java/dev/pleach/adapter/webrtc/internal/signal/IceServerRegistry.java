package dev.pleach.adapter.webrtc.internal.signal;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.port.Ticker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the STUN and TURN servers that peers use to find network paths to each other. The
 * servers come from the options and from the announcements of signalling servers. Confined to the
 * event loop.
 */
public final class IceServerRegistry {
  /**
   * The maximum number of servers that are accepted from one signalling server. The next constant
   * limits the URLs of each server.
   */
  public static final int SERVERS_MAX = 8;

  private static final int URLS_MAX = 8;

  private final WebRtcOptions options;
  private final Ticker ticker;
  private final long createdNanos;
  private final Map<Integer, List<IceServer>> announced = new HashMap<>();

  public IceServerRegistry(WebRtcOptions options, Ticker ticker) {
    this.options = options;
    this.ticker = ticker;
    this.createdNanos = ticker.nanos();
  }

  /** Replaces the servers that a signalling server announced earlier with the given servers. */
  public void setAnnounced(int server, List<IceServer> iceServers) {
    announced.put(server, iceServers);
  }

  /**
   * Parses the servers that a signalling server announces. Returns only usable servers, up to the
   * limit.
   */
  public static List<IceServer> parseAnnounced(List<SignalJson> list) {
    List<IceServer> servers = new ArrayList<>();
    for (SignalJson json : list) {
      List<String> urls = json.list("urls", String.class);
      if (urls.size() <= URLS_MAX && servers.size() < SERVERS_MAX) {
        parseServer(urls, json).ifPresent(servers::add);
      }
    }
    return servers;
  }

  private static Optional<IceServer> parseServer(List<String> urls, SignalJson json) {
    String username = json.text("username");
    String credential = json.text("credential");
    try {
      return Optional.of(new IceServer(urls, username, credential, Optional.empty()));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the servers to use for a connection that is created now. */
  public List<IceServer> servers() {
    long ageNanos = ticker.nanos() - createdNanos;
    List<IceServer> servers = new ArrayList<>();
    for (IceServer server : options.iceServers()) {
      if (server.validFor().filter(time -> time.toNanos() < ageNanos).isEmpty()) {
        servers.add(server);
      }
    }
    announced.values().forEach(servers::addAll);
    return servers;
  }
}
