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
public final class IceSettings {
  /**
   * The maximum number of servers that are accepted from one signalling server. The next constant
   * limits the URLs of each server.
   */
  public static final int SERVERS_MAX = 8;

  private static final int URLS_MAX = 8;

  private final WebRtcOptions options;
  private final Ticker ticker;
  private final long madeNanos;
  private final Map<Integer, List<IceServer>> told = new HashMap<>();

  public IceSettings(WebRtcOptions options, Ticker ticker) {
    this.options = options;
    this.ticker = ticker;
    this.madeNanos = ticker.nanos();
  }

  /** Replaces the servers that a signalling server announced earlier with the given servers. */
  public void told(int server, List<IceServer> named) {
    told.put(server, named);
  }

  /**
   * Parses the servers that a signalling server announces. Returns only usable servers, up to the
   * limit.
   */
  public static List<IceServer> named(List<SignalJson> list) {
    List<IceServer> servers = new ArrayList<>();
    for (SignalJson one : list) {
      List<String> urls = one.list("urls", String.class);
      if (urls.size() <= URLS_MAX && servers.size() < SERVERS_MAX) {
        fit(urls, one).ifPresent(servers::add);
      }
    }
    return servers;
  }

  private static Optional<IceServer> fit(List<String> urls, SignalJson one) {
    String username = one.text("username");
    String credential = one.text("credential");
    try {
      return Optional.of(new IceServer(urls, username, credential, Optional.empty()));
    } catch (IllegalArgumentException odd) {
      return Optional.empty();
    }
  }

  /** Returns the servers to use for a connection that is created now. */
  public List<IceServer> servers() {
    long ageNanos = ticker.nanos() - madeNanos;
    List<IceServer> servers = new ArrayList<>();
    for (IceServer server : options.iceServers()) {
      if (server.validFor().filter(time -> time.toNanos() < ageNanos).isEmpty()) {
        servers.add(server);
      }
    }
    told.values().forEach(servers::addAll);
    return servers;
  }
}
