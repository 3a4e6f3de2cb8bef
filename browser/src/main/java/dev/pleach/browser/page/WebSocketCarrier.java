package dev.pleach.browser.page;

import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSObject;

/** Carries a libp2p link over a WebSocket of the browser. */
final class WebSocketCarrier implements Carrier {
  /** The maximum message size that js-libp2p and nodes accept. */
  private static final int MESSAGE_BYTES_MAX = 65_536;

  private static final int UNSENT_BYTES_MAX = 262_144;
  private static final int TICK_MILLIS = 250;

  private final WebSocket socket;
  private final InetSocketAddress remote;
  private final InetSocketAddress local = new InetSocketAddress(PageNetwork.address(), 0);
  private final Consumer<String> failed;
  private final Function<Carrier, Link> connected;
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private final Runnable closeAction = this::abandon;
  private Optional<Link> link = Optional.empty();
  private boolean isClosed;

  private WebSocketCarrier(
      JSObject socket,
      InetSocketAddress remote,
      Function<Carrier, Link> connected,
      Consumer<String> failed) {
    this.remote = remote;
    this.connected = connected;
    this.failed = failed;
    this.socket = new WebSocket(socket, this::opened, this::received, this::closed);
    PageNetwork.register(closeAction);
  }

  static void connect(
      Network network,
      TcpTarget target,
      TcpTarget.WebSocket webSocket,
      Function<Carrier, Link> connected,
      Consumer<String> failed) {
    String host = target.host().indexOf(':') < 0 ? target.host() : "[" + target.host() + "]";
    String url =
        (webSocket.secure() ? "wss://" : "ws://")
            + host
            + ":"
            + target.port()
            + webSocket.encodedPath();
    InetSocketAddress remote = new InetSocketAddress(target.host(), target.port());
    JSObject socket =
        tryConnect(
            network, url, cause -> failed.accept("the browser refuses to connect: " + cause));
    if (socket != null) {
      var _ = new WebSocketCarrier(socket, remote, connected, failed);
    }
  }

  /**
   * Returns null if the constructor of the socket throws, as for {@code ws://} on an HTTPS page.
   * The exception would otherwise prevent the dials of the peer's other addresses.
   */
  @JSBody(
      params = {"network", "url", "refused"},
      script =
          "try { return network.connect(url); } catch (e) { refused(String(e)); return null; }")
  private static native JSObject tryConnect(
      Network network, String url, SignalSockets.StringCallback refused);

  /** Accepts a socket from another peer in the same process. */
  static void accept(JSObject socket, Function<Carrier, Link> accepted) {
    InetSocketAddress remote = new InetSocketAddress("127.0.0.1", 0);
    var _ = new WebSocketCarrier(socket, remote, accepted, _ -> {});
  }

  // ---- events from the browser

  private void opened() {
    if (isClosed) {
      return;
    }
    Link openLink = connected.apply(this);
    link = Optional.of(openLink);
    openLink.sendPending();
    tick(openLink);
  }

  private void tick(Link openLink) {
    var _ =
        EventLoop.schedule(
            TICK_MILLIS,
            () -> {
              if (!isClosed) {
                openLink.tick();
                tick(openLink);
              }
            });
  }

  private void received(byte[] bytes) {
    if (!isClosed) {
      link.ifPresent(openLink -> openLink.receive(ByteBuffer.wrap(bytes)));
    }
  }

  private void closed() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    PageNetwork.unregister(closeAction);
    if (link.isPresent()) {
      link.get().onCarrierClosed(new WireFault(WireFault.Kind.CLOSED, "the connection was lost"));
    } else {
      failed.accept("the browser could not connect");
    }
  }

  /**
   * Closes the socket and reports the closing immediately. A browser reports it only after the
   * other side has confirmed, or after a long timeout.
   */
  private void abandon() {
    socket.close();
    closed();
  }

  // ---- methods that the link calls

  @Override
  public InetSocketAddress socketAddress() {
    return remote;
  }

  @Override
  public InetSocketAddress localAddress() {
    return local;
  }

  @Override
  public Optional<Link> relayLink() {
    return Optional.empty();
  }

  @Override
  public boolean isOpen() {
    return !isClosed && socket.isOpen();
  }

  /**
   * Checks the send buffer. A browser does not report when the buffer has space again, so each tick
   * checks.
   */
  @Override
  public boolean isWritable() {
    return socket.unsent() < UNSENT_BYTES_MAX;
  }

  @Override
  public void write(byte[] bytes, int size) {
    if (unsent.size() + size > MESSAGE_BYTES_MAX) {
      flush();
    }
    unsent.write(bytes, 0, size);
  }

  @Override
  public void flush() {
    if (unsent.size() > 0) {
      socket.send(unsent.toByteArray());
      unsent.reset();
    }
  }

  @Override
  public void flushAndClose() {
    flush();
    close();
  }

  @Override
  public void close() {
    socket.close();
  }

  @Override
  public boolean execute(Runnable task) {
    EventLoop.execute(task);
    return true;
  }
}
