package dev.pleach.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the framing of a byte stream, and a transport over loopback sockets. */
class StreamCarrierTest {
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  @Test
  void decode_afterOversizedGarbage_findsTheNextMessage() {
    byte[] message = new byte[256];
    IntStream.range(0, 256).forEach(i -> message[i] = (byte) i);
    SlipCodec codec = new SlipCodec();
    List<byte[]> decoded = new ArrayList<>();
    codec.decode(new byte[70_000], 70_000, decoded::add);
    codec.decode(new byte[] {(byte) 0xdb}, 1, decoded::add);
    for (byte value : SlipCodec.encode(message)) {
      codec.decode(new byte[] {value}, 1, decoded::add);
    }
    assertThat(decoded).containsExactly(message);
  }

  @Test
  @Tag("integration")
  void transport_streamBreaks_continuesOnANewStream() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket server = new ServerSocket(0, 1, loopback);
        Transport one = create(SimulatedBroker.key(1), () -> track(server.accept()));
        Transport other =
            create(
                SimulatedBroker.key(2), () -> track(new Socket(loopback, server.getLocalPort())))) {
      RecordingPeer alice = new RecordingPeer(one);
      RecordingPeer bob = new RecordingPeer(other);
      alice.dial(bob).join();
      byte[] frame = new byte[16_000];
      new Random(1).nextBytes(frame);
      alice.connection().send(frame);
      sockets.get(0).close();
      alice.connection().send(frame);
      await("both frames have arrived").until(() -> bob.frames.size() == 2);
      assertThat(bob.frames).containsExactly(frame, frame);
      assertThat(sockets).hasSize(4);
    }
  }

  @Test
  @Tag("long")
  void close_writeIsBlocked_closesTheStream() {
    CompletableFuture<Integer> writing = new CompletableFuture<>();
    CompletableFuture<Integer> closed = new CompletableFuture<>();
    InputStream in =
        new InputStream() {
          @Override
          public int read() {
            return closed.join();
          }
        };
    OutputStream out =
        new OutputStream() {
          @Override
          public void write(int value) {
            writing.complete(value);
            closed.join();
          }

          @Override
          public void close() {
            closed.complete(-1);
          }
        };
    MessageCarrier carrier = StreamCarrier.of(() -> new StreamCarrier.Streams(in, out));
    RecordingPeer alice =
        new RecordingPeer(MessageTransport.over("test", SimulatedBroker.key(1), carrier));
    var dial = alice.dial(new SimulatedBroker(1).start(2));
    await("the write is blocked").until(writing::isDone);
    alice.transport.close();
    await("the stream is closed").until(closed::isDone);
    assertThat(dial).isCompletedExceptionally();
  }

  private Socket track(Socket socket) {
    sockets.add(socket);
    return socket;
  }

  private static Transport create(SigningKey key, Callable<Socket> connect) {
    MessageCarrier carrier =
        StreamCarrier.of(
            () -> {
              Socket socket = connect.call();
              return new StreamCarrier.Streams(socket.getInputStream(), socket.getOutputStream());
            });
    return MessageTransport.over("link", key, carrier);
  }
}
