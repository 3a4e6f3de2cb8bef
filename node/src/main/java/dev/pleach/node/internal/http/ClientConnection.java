package dev.pleach.node.internal.http;

import com.sun.net.httpserver.HttpExchange;
import dev.pleach.port.Ticker;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a client has stopped sending, without starting the response. The JDK's server has no
 * API for this purpose, so the manifest of the node opens the package of the server. Not
 * thread-safe.
 */
final class ClientConnection {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final long POLL_INTERVAL_NANOS = 250_000_000;
  private static final int CALLS_PER_CLOCK_READ = 16;

  private final HttpExchange exchange;
  private final Ticker ticker;
  private long lastPollNanos;
  private int calls;
  private boolean isAccessible = true;

  ClientConnection(HttpExchange exchange, Ticker ticker) {
    this.exchange = exchange;
    this.ticker = ticker;
    this.lastPollNanos = ticker.nanos();
  }

  /**
   * Returns true if a poll is due and finds the end of the client's input. The method is cheap
   * enough for an inner loop, and must be called on the thread of the request.
   */
  boolean pollEndOfInput() throws IOException {
    if (!isAccessible
        || ++calls % CALLS_PER_CLOCK_READ != 0
        || ticker.nanos() - lastPollNanos < POLL_INTERVAL_NANOS) {
      return false;
    }
    lastPollNanos = ticker.nanos();
    try {
      return isAtEnd((SocketChannel) field(field(field(exchange, "impl"), "connection"), "chan"));
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      LOG.debug("a disconnected client is detected only at the next result: {}", e.getMessage());
      isAccessible = false;
      return false;
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /** Reads nothing, because the client may already have sent its next request. */
  private static boolean isAtEnd(SocketChannel channel) throws IOException {
    boolean isReadable;
    try (Selector selector = Selector.open()) {
      channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      isReadable = selector.selectNow() > 0;
    } finally {
      channel.configureBlocking(true);
    }
    return isReadable && channel.socket().getInputStream().available() == 0;
  }
}
