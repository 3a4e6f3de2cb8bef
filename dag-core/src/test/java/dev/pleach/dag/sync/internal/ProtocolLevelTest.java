package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a session treats a peer of another protocol level. */
class ProtocolLevelTest {
  private static final long SECOND = SyncSimulation.SECOND;

  /** A HELLO of level 1 without scopes. */
  private static final String OLDER =
      "880001197f3d1a000100001a0010000050000000000000000800000000000000090280";

  /** A HELLO of level 3, whose other field is the map {"a": 1}. */
  private static final String NEWER = "830003a1616101";

  private static final Message HELLO =
      new Message.Hello(0, 65_536, 1 << 20, new Sum128(8, 9), List.of());

  private final TestReplica alice = new TestReplica(TestReplica.keyOf("alice"));
  private final PeerSession session =
      new PeerSession(
          SessionOptions.DEFAULT,
          alice.peerKey(),
          TestReplica.keyOf("bob").publicKey(),
          true,
          alice,
          new Random(1)::nextLong);

  @BeforeEach
  void start() {
    TestReplica.TestScope scope = alice.join("tasks");
    alice.write(scope, scope.name("doc"), 10);
    session.start(0);
  }

  private void receive(byte[] message) {
    FrameCodec.cut(message, 0, 65_536).forEach(frame -> session.frame(frame, 0));
  }

  private List<SessionOutput> outputs() {
    List<SessionOutput> all = new ArrayList<>();
    for (Optional<SessionOutput> next = session.poll(); next.isPresent(); next = session.poll()) {
      all.add(next.get());
    }
    all.removeIf(SessionOutput.WakeAt.class::isInstance);
    return all;
  }

  private static byte[] messageOf(SessionOutput output) {
    return FrameCodec.read(((SessionOutput.Send) output).frame()).orThrow().bytes();
  }

  @ParameterizedTest
  @CsvSource({OLDER + ", 1", NEWER + ", 3", "82001b7fffffffffffffff, " + Long.MAX_VALUE})
  void hello_otherLevel_sendsTheLocalHelloAndClosesWithoutFault(String hello, long level) {
    receive(HexFormat.of().parseHex(hello));

    List<SessionOutput> first = outputs();
    assertThat(first).hasSize(2).startsWith(new SessionOutput.OtherLevel(level));
    assertThat(MessageCodec.decode(messageOf(first.get(1))).orThrow())
        .isInstanceOf(Message.Hello.class);
    assertThat(session.isGreeted()).isFalse();

    session.tick(2 * SECOND);
    assertThat(outputs()).singleElement().isInstanceOf(SessionOutput.Close.class);
  }

  @Test
  void frame_afterOtherLevel_isIgnored() {
    receive(HexFormat.of().parseHex(NEWER));
    outputs();

    receive(HexFormat.of().parseHex(NEWER));
    receive(new byte[] {(byte) 0xff});
    receive(MessageCodec.encode(HELLO));

    assertThat(outputs()).isEmpty();
    assertThat(session.isGreeted()).isFalse();
  }

  @Test
  void hello_otherLevelAfterHandshake_isAFault() {
    receive(MessageCodec.encode(HELLO));
    receive(HexFormat.of().parseHex(NEWER));

    assertThat(outputs())
        .hasAtLeastOneElementOfType(SessionOutput.PeerFault.class)
        .doesNotHaveAnyElementsOfTypes(SessionOutput.OtherLevel.class);
  }

  /** Level 1 reads these fields before it looks at the level. */
  @Test
  void hello_sent_hasTheFirstSevenFieldsOfLevelOne() {
    Value hello = DagCbor.decode(messageOf(outputs().get(0)), Message.BYTES_MAX).orThrow();

    List<Value> fields = ((Value.ListValue) hello).values();
    assertThat(fields).startsWith(Value.of(0), Value.of(2));
    assertThat(fields.subList(2, 8))
        .hasExactlyElementsOfTypes(
            Value.Int.class,
            Value.Int.class,
            Value.Int.class,
            Value.ByteString.class,
            Value.Int.class,
            Value.ListValue.class);
  }

  @Test
  void err_unsupported_isReportedWithItsText() {
    receive(MessageCodec.encode(HELLO));
    outputs();

    receive(MessageCodec.encode(new Message.Err(ErrorCode.DENIED.number(), 0, "denied")));
    receive(MessageCodec.encode(new Message.Err(ErrorCode.UNSUPPORTED.number(), 0, "encoding 9")));

    assertThat(outputs()).containsExactly(new SessionOutput.Unsupported("encoding 9"));
  }
}
