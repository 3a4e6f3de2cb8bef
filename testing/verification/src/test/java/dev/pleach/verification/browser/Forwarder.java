package dev.pleach.verification.browser;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Forwards TCP connections to a loopback port, and can drop the connections silently, as a router
 * does.
 */
final class Forwarder implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final List<Socket> all = new CopyOnWriteArrayList<>();
  private final List<Socket> dropped = new CopyOnWriteArrayList<>();

  Forwarder(int port) throws IOException {
    startDaemon(
        () -> {
          while (!server.isClosed()) {
            Socket clientSide = server.accept();
            Socket serverSide = new Socket(InetAddress.getLoopbackAddress(), port);
            all.addAll(List.of(clientSide, serverSide));
            startDaemon(() -> forward(clientSide, serverSide));
            startDaemon(() -> forward(serverSide, clientSide));
          }
        });
  }

  private interface Work {
    void run() throws IOException;
  }

  private static void startDaemon(Work work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException e) {
                // a socket was closed
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  private void forward(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    byte[] bytes = new byte[1 << 16];
    int count = from.getInputStream().read(bytes);
    while (count >= 0 && !dropped.contains(from)) {
      to.getOutputStream().write(bytes, 0, count);
      count = from.getInputStream().read(bytes);
    }
    if (!dropped.contains(from)) {
      to.close();
    }
  }

  int port() {
    return server.getLocalPort();
  }

  /** Stops forwarding on the existing connections without notifying either end. */
  void dropSilently() {
    dropped.addAll(all);
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : all) {
      socket.close();
    }
  }
}
