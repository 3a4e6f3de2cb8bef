package dev.pleach.adapter.webrtc.internal.jvm;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.WebSocketFactory;
import dev.pleach.port.support.internal.Stages;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Opens WebSockets with the HTTP client of the JDK. Events arrive on the threads of the client and
 * are forwarded to the event loop. Each socket has its own client, whose threads end with the
 * socket.
 */
public final class JdkWebSocketFactory implements WebSocketFactory {
  private static final int CLOSE_MILLIS_MAX = 1_000;

  private final SSLContext sslContext;
  private final Duration connectTimeout;
  private final Executor loop;

  public JdkWebSocketFactory(WebRtcOptions options, Executor loop) {
    this.sslContext = sslContext(options.trusted());
    this.connectTimeout = Duration.ofMillis(options.limit(Limit.SIGNAL_SET_UP_MILLIS_MAX));
    this.loop = loop;
  }

  /** Trusts only the given certificates, or the trust store of the JDK if the list is empty. */
  private static SSLContext sslContext(List<X509Certificate> certificates) {
    try {
      if (certificates.isEmpty()) {
        return SSLContext.getDefault();
      }
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (int i = 0; i < certificates.size(); i++) {
        store.setCertificateEntry("trusted" + i, certificates.get(i));
      }
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("certificates that cannot be trusted: " + e, e);
    }
  }

  @Override
  public Socket open(URI server, Listener listener) {
    JdkSocket socket = new JdkSocket(server, listener);
    socket.open();
    return socket;
  }

  private final class JdkSocket implements Socket, WebSocket.Listener {
    private final URI server;
    private final Listener listener;
    private final StringBuilder partial = new StringBuilder();
    private CompletableFuture<WebSocket> opening = new CompletableFuture<>();
    private final HttpClient client =
        HttpClient.newBuilder()
            .sslContext(sslContext)
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10))
            .build();

    /**
     * {@code onOpen} writes this field and then reads {@link #closed}, and {@code close} does the
     * reverse, so at least one of them closes the socket.
     */
    private volatile @Nullable WebSocket open;

    private volatile boolean closed;

    JdkSocket(URI server, Listener listener) {
      this.server = server;
      this.listener = listener;
    }

    void open() {
      opening =
          client.newWebSocketBuilder().connectTimeout(connectTimeout).buildAsync(server, this);
      Stages.onEnd(
          opening,
          (_, failure) -> {
            if (failure != null) {
              end("cannot reach " + server + ": " + rootMessage(failure));
            }
          });
    }

    private void end(String reason) {
      loop.execute(() -> listener.ended(reason));
    }

    @Override
    public void onOpen(WebSocket opened) {
      open = opened;
      if (closed) {
        opened.abort();
      } else {
        opened.request(1);
      }
    }

    @Override
    public void send(String text, Runnable onSent) {
      WebSocket current = open;
      if (current == null) {
        throw new IllegalStateException("nothing has been received from " + server + " yet");
      }
      Stages.onEnd(
          current.sendText(text, true),
          (_, failure) -> {
            if (failure == null) {
              loop.execute(onSent);
            } else {
              end("sending to " + server + " failed: " + rootMessage(failure));
            }
          });
    }

    /** Sends a close frame if that is still possible, and closes the socket in any case. */
    @Override
    public void close() {
      closed = true;
      WebSocket current = open;
      opening.cancel(
          true); // Otherwise a handshake response that never ends would keep its socket open.
      if (current == null) {
        client.shutdownNow();
      } else {
        Stages.onEnd(
            current
                .sendClose(WebSocket.NORMAL_CLOSURE, "")
                .orTimeout(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS),
            (_, _) -> {
              current.abort();
              client.shutdownNow();
            });
      }
    }

    @Override
    public @Nullable CompletionStage<?> onText(
        WebSocket webSocket, CharSequence text, boolean last) {
      partial.append(text);
      if (last || partial.length() > SignalJson.MESSAGE_CHARS_MAX) {
        String complete = partial.toString();
        partial.setLength(0);
        loop.execute(() -> deliver(complete, webSocket));
      } else {
        webSocket.request(1);
      }
      return null;
    }

    private void deliver(String text, WebSocket webSocket) {
      listener.text(text);
      if (!closed) {
        webSocket.request(1); // Read from the server no faster than its messages are processed.
      }
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket webSocket, int code, String reason) {
      end(server + " closed: " + code + (reason.isEmpty() ? "" : " " + reason));
      return null;
    }

    @Override
    public void onError(WebSocket webSocket, Throwable failure) {
      end(server + " is disconnected: " + rootMessage(failure));
    }
  }

  /**
   * Returns the innermost message of an exception chain. A refused connection has no message, so
   * this method supplies one.
   */
  private static String rootMessage(Throwable failure) {
    String result = "";
    Throwable last = failure;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      boolean isRefused = cause instanceof ConnectException && cause.getMessage() == null;
      String message = isRefused ? "connection refused" : cause.getMessage();
      boolean isWrapped = cause instanceof CompletionException;
      result = message == null || isWrapped ? result : message;
      last = cause;
    }
    return result.isEmpty() ? last.getClass().getSimpleName() : result;
  }
}
