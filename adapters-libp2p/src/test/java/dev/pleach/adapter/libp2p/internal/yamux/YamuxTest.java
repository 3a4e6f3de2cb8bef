package dev.pleach.adapter.libp2p.internal.yamux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the framing, flow control, stream lifecycle and limits of {@link Yamux}. */
class YamuxTest {
  private static final int BUFFER_BYTES = 65_519;
  private static final byte[] BUFFER = new byte[BUFFER_BYTES];

  private final Yamux dialer = new Yamux(true, Libp2pOptions.defaults());
  private final Yamux listener = new Yamux(false, Libp2pOptions.defaults());

  // ---- frame encoding, as defined in the specification

  @Test
  void open_thenWrite_sendsSynThenData() {
    int id = dialer.open().orElseThrow();
    dialer.write(id, ByteBuffer.wrap(new byte[] {7, 8}));
    assertThat(pollOutput(dialer))
        .isEqualTo(
            PeerIds.concat(
                frame(Yamux.WINDOW_UPDATE, Yamux.SYN, 1, 0),
                PeerIds.concat(frame(Yamux.DATA, 0, 1, 2), new byte[] {7, 8})));
  }

  @Test
  void ids_areOddForTheDialerAndEvenForTheListener() {
    assertThat(dialer.open()).hasValue(1);
    assertThat(dialer.open()).hasValue(3);
    assertThat(listener.open()).hasValue(2);
  }

  /**
   * Js-libp2p loses the data of a frame that has the FIN flag, so FIN is sent in a separate frame.
   */
  @Test
  void fin_followsTheDataInAFrameOfItsOwn() {
    int id = dialer.open().orElseThrow();
    pollOutput(dialer);
    dialer.write(id, ByteBuffer.wrap(new byte[] {1}));
    dialer.closeWrite(id);
    byte[] data = PeerIds.concat(frame(Yamux.DATA, 0, 1, 1), new byte[] {1});
    assertThat(pollOutput(dialer))
        .isEqualTo(PeerIds.concat(data, frame(Yamux.WINDOW_UPDATE, Yamux.FIN, 1, 0)));
    assertThat(pollOutput(dialer)).isEmpty();
  }

  @Test
  void finOnTheLastDataFrame_closesAfterTheData() throws WireFault {
    int id = openBoth();
    listener.receive(wrap(frame(Yamux.DATA, Yamux.FIN, id, 1)));
    listener.receive(ByteBuffer.wrap(new byte[1]));
    assertThat(drain(listener))
        .extracting(YamuxEvent::kind)
        .containsExactly(YamuxEvent.Kind.DATA, YamuxEvent.Kind.REMOTE_CLOSED);
  }

  @Test
  void ping_isAnsweredWithItsValue() throws WireFault {
    listener.receive(wrap(frame(Yamux.PING, Yamux.SYN, 0, 0xcafe)));
    assertThat(pollOutput(listener)).isEqualTo(frame(Yamux.PING, Yamux.ACK, 0, 0xcafe));
  }

  /** Js-libp2p aborts on a ping response that it did not request, so none may be sent. */
  @Test
  void pingAnswers_areNeverAnswered() throws WireFault {
    listener.receive(wrap(frame(Yamux.PING, Yamux.ACK, 0, 5)));
    assertThat(pollOutput(listener)).isEmpty();
    assertThat(listener.pollEvent()).isEmpty();
  }

  @Test
  void ping_previousPingUnanswered_isSentAgain() {
    dialer.ping(1);
    assertThat(pollOutput(dialer)).isEqualTo(frame(Yamux.PING, Yamux.SYN, 0, 1));
    dialer.ping(2);
    assertThat(pollOutput(dialer)).isEqualTo(frame(Yamux.PING, Yamux.SYN, 0, 2));
  }

  // ---- flow control

  /**
   * A reader that stops consuming blocks the sender at the window, and unblocks the sender by
   * consuming.
   */
  @Test
  void windowIsGrantedOnConsumption() throws WireFault {
    int id = openBoth();
    dialer.write(id, ByteBuffer.wrap(new byte[1_000_000]));
    assertThat(transfer(dialer, listener)).isEqualTo(Yamux.WINDOW_BYTES);
    assertThat(transfer(listener, dialer)).isZero();
    assertThat(pollOutput(dialer)).isEmpty();
    listener.consumed(id, Yamux.WINDOW_BYTES / 2 - 1);
    assertThat(pollOutput(listener)).isEmpty();
    listener.consumed(id, 1);
    assertThat(pollOutput(listener))
        .isEqualTo(frame(Yamux.WINDOW_UPDATE, 0, id, Yamux.WINDOW_BYTES / 2));
  }

  @Test
  void data_oneByteAboveTheWindow_throws() throws WireFault {
    int id = openBoth();
    listener.receive(wrap(frame(Yamux.DATA, 0, id, Yamux.WINDOW_BYTES)));
    listener.receive(ByteBuffer.wrap(new byte[Yamux.WINDOW_BYTES]));
    assertThatThrownBy(() -> listener.receive(wrap(frame(Yamux.DATA, 0, id, 1))))
        .isInstanceOf(WireFault.class)
        .hasMessageContaining("exceeds the window");
  }

  @Test
  void declaredLength_of2To31AndMore_isAFault() throws WireFault {
    int id = openBoth();
    for (int length : new int[] {Integer.MAX_VALUE, Integer.MIN_VALUE, -1}) {
      assertThatThrownBy(() -> listener.receive(wrap(frame(Yamux.DATA, 0, id, length))))
          .hasMessageContaining("exceeds the window");
    }
  }

  /** A frame may be as long as the window, and its body is delivered as it arrives. */
  @Test
  void longFrame_isDeliveredInFragments() throws WireFault {
    int id = openBoth();
    listener.receive(wrap(frame(Yamux.DATA, 0, id, Yamux.WINDOW_BYTES)));
    listener.receive(ByteBuffer.wrap(new byte[10]));
    assertThat(listener.pollEvent().orElseThrow().bytes().remaining()).isEqualTo(10);
    listener.receive(ByteBuffer.wrap(new byte[1]));
    assertThat(listener.pollEvent().orElseThrow().bytes().remaining()).isEqualTo(1);
  }

  @Test
  void windowUpdates_aboveIntRange_saturate() throws WireFault {
    int id = openBoth();
    for (int i = 0; i < 3; i++) {
      dialer.receive(wrap(frame(Yamux.WINDOW_UPDATE, 0, id, -1)));
    }
    dialer.write(id, ByteBuffer.wrap(new byte[300_000]));
    assertThat(transfer(dialer, new Yamux(false, Libp2pOptions.defaults()))).isZero();
    assertThat(dialer.unsent(id)).isZero();
  }

  @Test
  void streams_areServedRoundRobin() throws WireFault {
    int first = openBoth();
    int second = openBoth();
    dialer.write(first, ByteBuffer.wrap(new byte[200_000]));
    dialer.write(second, ByteBuffer.wrap(new byte[10]));
    List<Integer> order = new ArrayList<>();
    while (dialer.unsent(first) > 0) {
      listener.receive(ByteBuffer.wrap(pollOutput(dialer)));
      drain(listener).forEach(e -> order.add(e.stream()));
    }
    assertThat(order.subList(0, 2)).containsExactly(first, second);
  }

  @Test
  void write_atHighWaterMark_returnsFalse_andWritableFollows() throws WireFault {
    int id = openBoth();
    assertThat(dialer.write(id, ByteBuffer.wrap(new byte[262_143]))).isTrue();
    assertThat(dialer.write(id, ByteBuffer.wrap(new byte[1]))).isFalse();
    transfer(dialer, listener);
    assertThat(drain(dialer))
        .extracting(YamuxEvent::kind)
        .containsExactly(YamuxEvent.Kind.WRITABLE);
  }

  // ---- closing streams

  @Test
  void stream_closedByBothSidesAndConsumed_isRemoved() throws WireFault {
    int id = openBoth();
    dialer.write(id, ByteBuffer.wrap(new byte[3]));
    dialer.closeWrite(id);
    transfer(dialer, listener);
    listener.closeWrite(id);
    transfer(listener, dialer);
    assertThat(dialer.openStreams()).isZero();
    assertThat(listener.openStreams()).isEqualTo(1);
    listener.consumed(id, 3);
    assertThat(listener.openStreams()).isZero();
  }

  @Test
  void reset_notifiesPeerAndRemovesStreamOnBothSides() throws WireFault {
    int id = openBoth();
    dialer.write(id, ByteBuffer.wrap(new byte[3]));
    dialer.reset(id);
    listener.receive(ByteBuffer.wrap(pollOutput(dialer)));
    assertThat(drain(listener)).extracting(YamuxEvent::kind).containsExactly(YamuxEvent.Kind.RESET);
    assertThat(dialer.openStreams() + listener.openStreams()).isZero();
  }

  /** A very large number of streams leaks no state. */
  @Test
  @Tag("long")
  void manyStreams_leakNoState() throws WireFault {
    for (int i = 0; i < 100_000; i++) {
      int id = openBoth();
      dialer.write(id, ByteBuffer.wrap(new byte[1]));
      dialer.closeWrite(id);
      transfer(dialer, listener);
      listener.consumed(id, 1);
      listener.closeWrite(id);
      transfer(listener, dialer);
    }
    assertThat(dialer.openStreams() + listener.openStreams()).isZero();
  }

  @Test
  void framesForUnknownStreams_areDropped() throws WireFault {
    listener.receive(wrap(frame(Yamux.DATA, 0, 99, 5)));
    listener.receive(ByteBuffer.wrap(new byte[5]));
    listener.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.RST, 99, 0)));
    assertThat(listener.pollEvent()).isEmpty();
    assertThat(pollOutput(listener)).isEmpty();
  }

  @Test
  void dataAfterFin_isAFault() throws WireFault {
    int id = openBoth();
    listener.receive(wrap(frame(Yamux.DATA, Yamux.FIN, id, 0)));
    assertThatThrownBy(() -> listener.receive(wrap(frame(Yamux.DATA, 0, id, 1))))
        .hasMessageContaining("data after FIN");
  }

  @Test
  void receive_invalidHeader_throws() throws WireFault {
    openBoth();
    for (byte[] bytes :
        new byte[][] {
          {1, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0},
          frame(4, 0, 1, 0),
          frame(Yamux.DATA, 16, 1, 0),
          frame(Yamux.DATA, 0, 0, 0),
          frame(Yamux.PING, 0, 0, 0),
          frame(Yamux.PING, Yamux.SYN | Yamux.ACK, 0, 0),
          frame(Yamux.PING, Yamux.SYN, 1, 0),
          frame(Yamux.GO_AWAY, 0, 1, 0),
          frame(Yamux.WINDOW_UPDATE, Yamux.SYN, 1, 0), // Already open.
          frame(Yamux.WINDOW_UPDATE, Yamux.SYN, 2, 0), // An id of the listener.
        }) {
      assertThatThrownBy(() -> listener.receive(ByteBuffer.wrap(bytes)))
          .describedAs(Arrays.toString(bytes))
          .isInstanceOf(WireFault.class);
    }
  }

  // ---- limits

  @Test
  void streamsBeforeFirstResponse_areLimitedTo4() throws WireFault {
    for (int i = 0; i < 4; i++) {
      assertThat(dialer.open()).isPresent();
    }
    assertThat(dialer.open()).isEmpty();
    dialer.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.ACK, 1, 0)));
    assertThat(dialer.open()).isPresent();
  }

  @Test
  void unacknowledgedStreams_areLimitedTo256() throws WireFault {
    dialer.open();
    dialer.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.ACK, 1, 0)));
    for (int i = 0; i < 256; i++) {
      assertThat(dialer.open()).isPresent();
    }
    assertThat(dialer.open()).isEmpty();
    dialer.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.RST, 3, 0)));
    assertThat(dialer.open()).isPresent();
  }

  @Test
  void inboundStreams_beforeFirstRead_areLimitedTo16() throws WireFault {
    for (int i = 0; i < 17; i++) {
      listener.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.SYN, 2 * i + 1, 0)));
    }
    assertThat(listener.openStreams()).isEqualTo(16);
    assertThat(lastFrame(pollOutput(listener)))
        .isEqualTo(frame(Yamux.WINDOW_UPDATE, Yamux.RST, 33, 0));
  }

  @Test
  void inboundStreams_areLimitedTo256() throws WireFault {
    int id = openBoth();
    dialer.write(id, ByteBuffer.wrap(new byte[1]));
    transfer(dialer, listener);
    listener.consumed(id, 1);
    for (int i = 1; i <= 256; i++) {
      increaseAllowance(listener);
      listener.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.SYN, 2 * i + 1, 0)));
    }
    assertThat(listener.openStreams()).isEqualTo(256);
    assertThat(lastFrame(pollOutput(listener)))
        .isEqualTo(frame(Yamux.WINDOW_UPDATE, Yamux.RST, 513, 0));
  }

  @Test
  void controlFramesWithoutData_areLimitedTo100PerSecond() throws WireFault {
    listener.tick(0);
    for (int i = 0; i < 100; i++) {
      listener.receive(wrap(frame(Yamux.PING, Yamux.SYN, 0, i)));
    }
    pollOutput(listener);
    listener.tick(1_000);
    for (int i = 0; i < 100; i++) {
      listener.receive(wrap(frame(Yamux.PING, Yamux.SYN, 0, i)));
    }
    assertThatThrownBy(() -> listener.receive(wrap(frame(Yamux.PING, Yamux.SYN, 0, 0))))
        .hasMessageContaining("control frames per second");
  }

  /** Endless opening and resetting of streams is rejected like any other flood. */
  @Test
  void rapidReset_exceedsControlFrameLimit() {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 1_000; i++) {
                listener.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.SYN, 2 * i + 1, 0)));
                listener.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.RST, 2 * i + 1, 0)));
              }
            })
        .hasMessageContaining("control frames per second");
  }

  @Test
  void unsentResponses_areLimitedTo1024() throws WireFault {
    for (int i = 0; i < 1_024; i++) {
      increaseAllowance(listener);
      listener.receive(wrap(frame(Yamux.PING, Yamux.SYN, 0, i)));
    }
    increaseAllowance(listener);
    assertThatThrownBy(() -> listener.receive(wrap(frame(Yamux.PING, Yamux.SYN, 0, 0))))
        .hasMessageContaining("unsent yamux control frames");
  }

  @Test
  void unreadBytes_aboveLimit_resetsTheFullestStream() throws WireFault {
    Libp2pOptions small =
        Libp2pOptions.defaults().withLimit(Libp2pOptions.Limit.UNREAD_BYTES_MAX, 300_000);
    Yamux bounded = new Yamux(false, small);
    bounded.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.SYN, 1, 0)));
    bounded.receive(wrap(frame(Yamux.WINDOW_UPDATE, Yamux.SYN, 3, 0)));
    data(bounded, 1, 100_000);
    data(bounded, 3, 200_000);
    assertThat(bounded.openStreams()).isEqualTo(2);
    data(bounded, 1, 1);
    assertThat(bounded.openStreams()).isEqualTo(1);
    assertThat(drain(bounded))
        .filteredOn(e -> e.kind() == YamuxEvent.Kind.RESET)
        .extracting(YamuxEvent::stream)
        .containsExactly(3);
  }

  // ---- helpers

  private int openBoth() throws WireFault {
    int id = dialer.open().orElseThrow();
    transfer(dialer, listener);
    transfer(listener, dialer);
    return id;
  }

  /** Transfers all pending frames, and returns the number of data bytes in them. */
  private static int transfer(Yamux from, Yamux to) throws WireFault {
    int data = 0;
    for (byte[] bytes = pollOutput(from); bytes.length > 0; bytes = pollOutput(from)) {
      to.receive(ByteBuffer.wrap(bytes));
      for (YamuxEvent event : drain(to)) {
        data += event.bytes().remaining();
      }
    }
    return data;
  }

  private static List<YamuxEvent> drain(Yamux yamux) {
    List<YamuxEvent> events = new ArrayList<>();
    for (Optional<YamuxEvent> e = yamux.pollEvent(); e.isPresent(); e = yamux.pollEvent()) {
      events.add(e.get());
    }
    return events;
  }

  private static byte[] pollOutput(Yamux yamux) {
    return Arrays.copyOf(BUFFER, yamux.poll(BUFFER, 0, BUFFER_BYTES));
  }

  private static byte[] lastFrame(byte[] frames) {
    return Arrays.copyOfRange(frames, frames.length - Yamux.HEADER_BYTES, frames.length);
  }

  /**
   * Sends a data frame for a nonexistent stream, which increases the allowance of control frames.
   */
  private static void increaseAllowance(Yamux yamux) throws WireFault {
    data(yamux, 99_999, 1);
  }

  private static void data(Yamux yamux, int id, int size) throws WireFault {
    yamux.receive(wrap(frame(Yamux.DATA, 0, id, size)));
    yamux.receive(ByteBuffer.wrap(new byte[size]));
  }

  private static ByteBuffer wrap(byte[] frame) {
    return ByteBuffer.wrap(frame);
  }

  static byte[] frame(int type, int flags, int id, int length) {
    return ByteBuffer.allocate(Yamux.HEADER_BYTES)
        .put((byte) 0)
        .put((byte) type)
        .putShort((short) flags)
        .putInt(id)
        .putInt(length)
        .array();
  }
}
