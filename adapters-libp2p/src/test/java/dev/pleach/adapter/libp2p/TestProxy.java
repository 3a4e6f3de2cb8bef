package dev.pleach.adapter.libp2p;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP and SOCKS 5 proxy that connects every request to the requested port on loopback. */
final class TestProxy implements AutoCloseable {
  final List<String> requestedHosts = new CopyOnWriteArrayList<>();
  private final ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final boolean needsPassword;

  TestProxy(boolean needsPassword) throws IOException {
    this.needsPassword = needsPassword;
    var _ = threads.submit(this::serve);
  }

  int port() {
    return server.getLocalPort();
  }

  private long serve() throws IOException {
    try (Socket client = server.accept()) {
      var _ = threads.submit(this::serve);
      DataInputStream in = new DataInputStream(client.getInputStream());
      OutputStream out = client.getOutputStream();
      int port = in.read() == 5 ? acceptSocks(in, out) : acceptHttp(in, out);
      try (Socket target = new Socket(Proxy.NO_PROXY)) {
        target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        var _ = threads.submit(() -> target.getInputStream().transferTo(out));
        return in.transferTo(target.getOutputStream());
      }
    }
  }

  private int acceptHttp(DataInputStream in, OutputStream out) throws IOException {
    StringBuilder request = new StringBuilder();
    while (request.indexOf("\r\n\r\n") < 0) {
      request.append((char) in.readByte());
    }
    boolean isAllowed = !needsPassword || request.indexOf("Basic dXNlcjpzZWNyZXQ=") > 0;
    String[] words = request.toString().split("[ :]", -1);
    requestedHosts.add(words[1]);
    out.write(
        ("HTTP/1.1 " + (isAllowed ? "200 OK" : "407 Denied\r\nContent-Length: 0") + "\r\n\r\n")
            .getBytes(StandardCharsets.UTF_8));
    require(isAllowed);
    return Integer.parseInt(words[2]);
  }

  private int acceptSocks(DataInputStream in, OutputStream out) throws IOException {
    byte method = (byte) (needsPassword ? 2 : 0);
    boolean isOffered = readText(in).indexOf(method) >= 0;
    out.write(new byte[] {5, isOffered ? method : -1});
    require(isOffered);
    if (needsPassword) {
      require(in.read() == 1 && readText(in).equals("user") && readText(in).equals("secret"));
      out.write(new byte[] {1, 0});
    }
    require(in.readInt() == 0x05010003); // A connection to a host name.
    requestedHosts.add(readText(in));
    int port = in.readUnsignedShort();
    out.write(new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
    return port;
  }

  private static String readText(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.read()), StandardCharsets.UTF_8);
  }

  private static void require(boolean condition) throws IOException {
    if (!condition) {
      throw new IOException("the request is refused");
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdownNow();
  }
}
