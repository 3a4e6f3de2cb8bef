package dev.pleach.inspector.internal.http;

import com.sun.net.httpserver.HttpExchange;
import dev.pleach.port.Ticker;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a client has stopped sending or reading. The JDK's server has no API for detecting
 * the end of the input, so the manifest of the node opens the package of the server. In an
 * application, a disconnected client is detected only at the next result. Only {@link
 * #hasStoppedReading} is thread-safe.
 */
final class ClientConnection implements RequestLimiter.Client {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final long POLL_INTERVAL_NANOS = 250_000_000;
  private static final int CALLS_PER_CLOCK_READ = 16;

  /** The JDK's server keeps a buffer of twice the largest write for each connection. */
  private static final int WRITE_BYTES_MAX = 8_192;

  private final HttpExchange exchange;
  private final Ticker ticker;
  private long lastPollNanos;
  private int calls;
  private boolean isAccessible = true;
  private volatile boolean isWriting;
  private volatile long writeBeganNanos;

  /** Starts to observe an exchange, and replaces its response stream for this purpose. */
  ClientConnection(HttpExchange exchange, Ticker ticker) {
    this.exchange = exchange;
    this.ticker = ticker;
    this.lastPollNanos = ticker.nanos();
    exchange.setStreams(exchange.getRequestBody(), new TimedStream(exchange.getResponseBody()));
  }

  /**
   * Returns true if a poll is due and finds the end of the client's input. The method is cheap
   * enough for an inner loop, and must be called on the thread of the request.
   */
  boolean pollEndOfInput() {
    return ++calls % CALLS_PER_CLOCK_READ == 0 && hasStoppedSending();
  }

  @Override
  public boolean hasStoppedReading(Duration time) {
    return isWriting && ticker.nanos() - writeBeganNanos >= time.toNanos();
  }

  @Override
  public boolean hasStoppedSending() {
    if (!isAccessible || ticker.nanos() - lastPollNanos < POLL_INTERVAL_NANOS) {
      return false;
    }
    lastPollNanos = ticker.nanos();
    try {
      return isAtEnd((SocketChannel) field(field(field(exchange, "impl"), "connection"), "chan"));
    } catch (IOException _) {
      return true;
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

  @FunctionalInterface
  private interface Write {
    void run() throws IOException;
  }

  /** Records when the current write began. */
  private final class TimedStream extends FilterOutputStream {
    TimedStream(OutputStream out) {
      super(out);
    }

    @Override
    public void write(int value) throws IOException {
      time(() -> out.write(value));
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      for (int written = 0; written < length; written += WRITE_BYTES_MAX) {
        int start = from + written;
        int count = Math.min(WRITE_BYTES_MAX, length - written);
        time(() -> out.write(bytes, start, count));
      }
    }

    @Override
    public void flush() throws IOException {
      time(out::flush);
    }

    @Override
    public void close() throws IOException {
      time(out::close);
    }

    private void time(Write write) throws IOException {
      writeBeganNanos = ticker.nanos();
      isWriting = true;
      try {
        write.run();
      } finally {
        isWriting = false;
      }
    }
  }
}
