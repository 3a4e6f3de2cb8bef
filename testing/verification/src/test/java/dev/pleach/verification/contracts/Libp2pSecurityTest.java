package dev.pleach.verification.contracts;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.Interceptor;
import dev.pleach.testkit.tck.TransportSecurityTck;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** Runs the security suite on the libp2p transport, with a loopback proxy in front of each peer. */
@Tag("integration")
@Tag("long")
class Libp2pSecurityTest extends TransportSecurityTck {
  private static final String PREFIX = "/ip4/127.0.0.1/tcp/";
  private static final Libp2pOptions OPTIONS =
      Libp2pOptions.defaults()
          .withListen(new PeerAddress(PREFIX + 0))
          .withoutMdns()
          .withoutGossip()
          .withLimit(Libp2pOptions.Limit.SILENCE_MILLIS_MAX, 1_000)
          .withLimit(Libp2pOptions.Limit.ANSWER_MILLIS_MAX, 2_000);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Closeable> sockets = new CopyOnWriteArrayList<>();

  @AfterEach
  void closeProxies() throws IOException {
    threads.shutdown();
    for (Closeable socket : sockets) {
      socket.close();
    }
  }

  @Override
  protected Transport create(SigningKey key, Interceptor interceptor) {
    Transport transport = Libp2pTransports.create(key, OPTIONS);
    ServerSocket proxy = listen();
    var _ = threads.submit(() -> accept(proxy, transport, interceptor));
    return new InterceptingTransport(transport) {
      @Override
      public List<PeerAddress> listenAddresses() {
        return List.of(new PeerAddress(PREFIX + proxy.getLocalPort() + "/p2p/" + self()));
      }
    };
  }

  private ServerSocket listen() {
    try {
      ServerSocket proxy = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
      sockets.add(proxy);
      return proxy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Void accept(ServerSocket proxy, Transport target, Interceptor interceptor)
      throws IOException {
    while (true) {
      Socket client = proxy.accept();
      int port = Integer.parseInt(target.listenAddresses().get(0).text().split("/")[4]);
      Socket server = new Socket(proxy.getInetAddress(), port);
      sockets.addAll(List.of(client, server));
      var _ = threads.submit(() -> forward(client, server, interceptor));
      var _ = threads.submit(() -> forward(server, client, interceptor));
    }
  }

  /** Forwards the data but not the end of a stream, so each end must detect a failure itself. */
  private static Void forward(Socket from, Socket to, Interceptor interceptor) throws IOException {
    byte[] buffer = new byte[8_192];
    InputStream in = from.getInputStream();
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      for (byte[] data : interceptor.intercept(Arrays.copyOf(buffer, count))) {
        to.getOutputStream().write(data);
      }
    }
    return null;
  }
}
