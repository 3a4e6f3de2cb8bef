package dev.pleach.browser.page;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Stands for the network that the device is in. A page does not learn its address, only that it is
 * online again; so each network gets an address of its own here, from those kept for documentation
 * (RFC 5737), and whoever looks for changed addresses sees a change.
 */
public final class PageNetwork {
  private static final int COUNT = 254;

  /** From the end of the connections until the engine has heard of it, and dials. */
  private static final int SETTLE_MILLIS = 50;

  private static final Set<Runnable> ENDINGS = new LinkedHashSet<>();
  private static int current = 1;
  private static Runnable dial = () -> {};

  private PageNetwork() {}

  /** Returns what stands for the present network. */
  public static InetAddress address() {
    try {
      return InetAddress.getByName("192.0.2." + current);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an IP literal", e);
    }
  }

  /** Notes how a socket of the present network is ended, until {@link #forget}. */
  static void note(Runnable ending) {
    ENDINGS.add(ending);
  }

  static void forget(Runnable ending) {
    ENDINGS.remove(ending);
  }

  /** Says how those peers are dialled at once that are not connected. */
  static void dialBy(Runnable how) {
    dial = how;
  }

  /**
   * The device has come online, or woke up: connections of before may be dead, and dials may hang.
   * They end here, since the transport looks at the address only once a second, and not at dials.
   */
  static void changed() {
    current = current % COUNT + 1;
    ENDINGS.forEach(EventLoop::execute);
    ENDINGS.clear();
    dialSoon();
  }

  /** Cuts short the waits for peers that did not answer. */
  static void dialSoon() {
    var unused = EventLoop.schedule(SETTLE_MILLIS, dial);
  }
}
