package dev.pleach.adapter.webrtc;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;

/**
 * A minimal STUN (RFC 8489) server for tests, which reports the same mapped address to every
 * client. Also provides a probe that checks whether a STUN server responds.
 */
final class FakeStunServer implements AutoCloseable {
  private static final int MAGIC = 0x2112_A442;
  private static final int REQUEST = 0x0001;
  private static final int RESPONSE = 0x0101;
  private static final int XOR_MAPPED_ADDRESS = 0x0020;

  private final DatagramSocket socket;

  /** Starts the server on loopback. */
  FakeStunServer(InetSocketAddress mappedAddress) throws IOException {
    socket = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
    Thread thread = new Thread(() -> serve(mappedAddress), "stun");
    thread.setDaemon(true);
    thread.start();
  }

  String url() {
    return "stun:127.0.0.1:" + socket.getLocalPort();
  }

  private void serve(InetSocketAddress mappedAddress) {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[1_500], 1_500);
        socket.receive(packet);
        ByteBuffer request = ByteBuffer.wrap(packet.getData(), 0, packet.getLength());
        if (packet.getLength() >= 20 && request.getShort(0) == REQUEST) {
          byte[] response = bindingResponse(packet.getData(), mappedAddress);
          socket.send(new DatagramPacket(response, response.length, packet.getSocketAddress()));
        }
      }
    } catch (IOException closed) {
      socket.close();
    }
  }

  private static byte[] bindingResponse(byte[] request, InetSocketAddress mappedAddress) {
    ByteBuffer response = ByteBuffer.allocate(32);
    response.putShort((short) RESPONSE).putShort((short) 12).put(request, 4, 16);
    response.putShort((short) XOR_MAPPED_ADDRESS).putShort((short) 8).putShort((short) 1);
    response.putShort((short) (mappedAddress.getPort() ^ (MAGIC >>> 16)));
    response.putInt(ByteBuffer.wrap(mappedAddress.getAddress().getAddress()).getInt() ^ MAGIC);
    return response.array();
  }

  /** Returns true if a server responds within 200 ms. */
  static boolean isResponding(InetSocketAddress server) throws IOException {
    try (DatagramSocket probe = new DatagramSocket()) {
      probe.setSoTimeout(200);
      byte[] request = new byte[20];
      ByteBuffer.wrap(request).putShort((short) REQUEST).putShort((short) 0).putInt(MAGIC);
      probe.send(new DatagramPacket(request, request.length, server));
      probe.receive(new DatagramPacket(new byte[1_500], 1_500));
      return true;
    } catch (SocketTimeoutException | java.net.PortUnreachableException noResponse) {
      return false;
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
