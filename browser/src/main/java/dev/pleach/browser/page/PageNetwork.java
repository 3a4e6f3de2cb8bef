package dev.pleach.browser.page;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Represents the network that the device is connected to. A web page cannot read its IP address,
 * and only learns that it is online again. Each network therefore gets a placeholder address from
 * the range reserved for documentation (RFC 5737), so that code which watches for address changes
 * detects a change.
 */
public final class PageNetwork {
  private static final int ADDRESS_COUNT = 254;

  /**
   * The delay between closing the connections and dialling again, in which the engine is notified
   * of the closed connections.
   */
  private static final int REDIAL_DELAY_MILLIS = 50;

  private static final Set<Runnable> CLOSE_ACTIONS = new LinkedHashSet<>();
  private static int current = 1;
  private static Runnable dial = () -> {};

  private PageNetwork() {}

  /** Returns the placeholder address of the current network. */
  public static InetAddress address() {
    try {
      return InetAddress.getByName("192.0.2." + current);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an IP literal is always valid", e);
    }
  }

  /**
   * Registers the action that closes a socket of the current network, until {@link #unregister} is
   * called.
   */
  static void register(Runnable closeAction) {
    CLOSE_ACTIONS.add(closeAction);
  }

  static void unregister(Runnable closeAction) {
    CLOSE_ACTIONS.remove(closeAction);
  }

  /** Sets the action that immediately dials all disconnected peers. */
  static void setDialer(Runnable dialer) {
    dial = dialer;
  }

  /**
   * Closes all sockets and dials again, after the device has come online or woken up. Existing
   * connections may be dead, and pending dials may hang. They are closed here, because the
   * transport checks the address only once a second, and does not check pending dials.
   */
  static void changed() {
    current = current % ADDRESS_COUNT + 1;
    CLOSE_ACTIONS.forEach(EventLoop::execute);
    CLOSE_ACTIONS.clear();
    dialSoon();
  }

  /** Ends the retry delay of peers that did not respond. */
  static void dialSoon() {
    var _ = EventLoop.schedule(REDIAL_DELAY_MILLIS, dial);
  }
}
