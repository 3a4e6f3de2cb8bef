package dev.pleach.browser.page;

import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnectionProvider;
import dev.pleach.docdb.Document;
import java.util.List;
import java.util.function.Consumer;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;
import org.teavm.jso.typedarrays.ArrayBuffer;
import org.teavm.jso.typedarrays.Int8Array;

/** Creates WebRTC connections through the window that owns this worker ({@code webrtc.js}). */
final class WindowConnections implements PeerConnectionProvider {
  private final Window window;

  /** The JavaScript object that creates connections. */
  interface Window extends JSObject {
    Connection connect(String configuration, boolean offers, EventCallback events);
  }

  /** A callback that receives the events of a connection. */
  @JSFunctor
  interface EventCallback extends JSObject {
    void tell(String event, String first, int line, String text, ArrayBuffer message);
  }

  /** A callback that receives a session description, or an empty string. */
  @JSFunctor
  interface DescriptionCallback extends JSObject {
    void give(String description);
  }

  /** The JavaScript side of one connection, with the methods of {@link PeerConnection}. */
  interface Connection extends JSObject {
    void offer(boolean restart, DescriptionCallback done);

    void answer(String sdp, DescriptionCallback done);

    void accept(String sdp, DescriptionCallback done);

    void candidate(String mid, int line, String text);

    boolean isOpen();

    void send(Int8Array message);

    int buffered();

    void close();
  }

  WindowConnections(Window window) {
    this.window = window;
  }

  @Override
  public PeerConnection connect(
      List<IceServer> servers,
      boolean relayOnly,
      boolean offers,
      PeerConnection.Listener listener) {
    String configuration =
        Document.of(
                "iceServers",
                servers.stream().map(WindowConnections::toDocument).toList(),
                "iceTransportPolicy",
                relayOnly ? "relay" : "all")
            .toJson();
    return new WindowConnection(window, configuration, offers, listener);
  }

  private static byte[] bytes(ArrayBuffer message) {
    return PageBytes.toJava(new Int8Array(message));
  }

  private static Document toDocument(IceServer server) {
    Document document = Document.of("urls", server.urls());
    return server.username().isEmpty() && server.credential().isEmpty()
        ? document
        : document.with("username", server.username()).with("credential", server.credential());
  }

  private static final class WindowConnection implements PeerConnection {
    private final Listener listener;
    private final Connection connection;
    private boolean closed;

    WindowConnection(Window window, String configuration, boolean offers, Listener listener) {
      this.listener = listener;
      this.connection =
          window.connect(
              configuration,
              offers,
              (event, first, line, text, message) -> {
                byte[] bytes = event.equals("message") ? bytes(message) : new byte[0];
                EventLoop.execute(() -> dispatchEvent(event, first, line, text, bytes));
              });
    }

    private void dispatchEvent(String event, String first, int line, String text, byte[] message) {
      if (closed) {
        return;
      }
      switch (event) {
        case "candidate" -> listener.candidate(first, line, text);
        case "connected" -> listener.connected();
        case "disconnected" -> listener.disconnected();
        case "open" -> listener.channelOpen();
        case "message" -> listener.message(message);
        default -> listener.ended(first);
      }
    }

    private DescriptionCallback whenDone(Consumer<String> consumer) {
      return description ->
          EventLoop.execute(
              () -> {
                if (!closed) {
                  consumer.accept(description);
                }
              });
    }

    @Override
    public void offer(boolean restart, Consumer<String> onCreated) {
      connection.offer(restart, whenDone(onCreated));
    }

    @Override
    public void answer(String offer, Consumer<String> onCreated) {
      connection.answer(offer, whenDone(onCreated));
    }

    @Override
    public void accept(String answer, Runnable onAccepted) {
      connection.accept(answer, whenDone(_ -> onAccepted.run()));
    }

    @Override
    public void candidate(String mid, int line, String text) {
      connection.candidate(mid, line, text);
    }

    @Override
    public boolean send(byte[] message) {
      if (closed || !connection.isOpen()) {
        return false;
      }
      Int8Array copy = PageBytes.toJavaScript(message);
      Outbox.submit(() -> connection.send(copy));
      return true;
    }

    @Override
    public long buffered() {
      return closed ? 0 : connection.buffered();
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        Outbox.submit(() -> connection.close());
      }
    }
  }
}
