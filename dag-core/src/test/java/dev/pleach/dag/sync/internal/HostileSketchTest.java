package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import dev.pleach.dag.sync.internal.session.FrameReassembler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a session against a peer that sends malicious sketches, symbol requests and tries (D16,
 * N10).
 */
class HostileSketchTest {
  private static final int DOCUMENTS = 300;
  private static final Sum128 NONCE = new Sum128(11, 12);
  private static final Sum128 KEY = new Sum128(1, 2);

  private final TestReplica alice = new TestReplica(TestReplica.keyOf("alice"));
  private final TestReplica mallory = new TestReplica(TestReplica.keyOf("mallory"));
  private final TestScope scope = alice.join("tasks");
  private final Random random = new Random(3);
  private final PeerSession session =
      new PeerSession(
          SessionOptions.DEFAULT,
          alice.peerKey(),
          mallory.peerKey(),
          true,
          alice,
          random::nextLong);
  private final FrameReassembler tap = new FrameReassembler();
  private final List<Message> sent = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private long now = 5 * SyncSimulation.SECOND;
  private long number;

  @BeforeEach
  void handshake() {
    for (int i = 0; i < DOCUMENTS; i++) {
      alice.write(scope, scope.name("doc" + i), 5);
    }
    session.start(now);
    drain();
    List<Message.ScopeClaim> claims =
        List.of(
            MessageSamples.masked(
                scope.secret(), new Message.ScopeClaim(tag(), DOCUMENTS, Sum128.ZERO)));
    receive(new Message.Hello(0, 65_536, 1 << 24, NONCE, claims));
    sent.clear();
  }

  private void drain() {
    for (Optional<SessionOutput> next = session.poll(); next.isPresent(); next = session.poll()) {
      if (next.get() instanceof SessionOutput.Send send) {
        tap.accept(FrameCodec.read(send.frame()).orThrow())
            .orThrow()
            .ifPresent(bytes -> sent.add(MessageCodec.decode(bytes).orThrow()));
      } else if (next.get() instanceof SessionOutput.PeerFault fault) {
        faults.add(fault.reason());
      }
    }
  }

  private void receive(Message message) {
    for (byte[] frame : FrameCodec.cut(MessageCodec.encode(message), number++, 65_536)) {
      session.frame(frame, now);
    }
    drain();
  }

  private Sum128 tag() {
    return Sum128.of(scope.secret().tag(mallory.peerKey(), alice.peerKey(), NONCE.bytes()));
  }

  private Message.ScopeSketch sketch(long xid, Optional<Sum128> key, long from, byte[] symbols) {
    PackedItems tags = PackedItems.ofNames(List.of(tag().high()));
    return new Message.ScopeSketch(xid, tags, List.of(0L), key, DOCUMENTS, from, symbols);
  }

  private byte[] noise(int from, int count) {
    byte[] bytes = new byte[count * 25];
    random.nextBytes(bytes);
    for (int i = 0; i < count; i++) {
      bytes[i * 25 + 24] &= 0x7f;
    }
    assertThat(Symbols.parse(SketchKind.DOCUMENTS, from, DOCUMENTS, bytes)).isPresent();
    return bytes;
  }

  private <T extends Message> List<T> sent(Class<T> kind) {
    return sent.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Returns the number of lists that were sent, each of which may have several parts. */
  private long lists() {
    return sent(Message.ScopeList.class).stream().map(Message.ScopeList::xid).distinct().count();
  }

  private void assertReset(long xid, ErrorCode code) {
    assertThat(sent(Message.Reset.class)).contains(new Message.Reset(xid, code.number()));
  }

  /** Returns a corrupt sketch, from which an item was subtracted that Alice does not have. */
  private byte[] corruptSymbols(int count) {
    scope.corruptSymbols();
    return scope.symbols(0, count).bytes(DOCUMENTS);
  }

  @Test
  void sketch_malformedThreeTimes_triesFreshKeyThenListThenReportsFault() {
    byte[] garbage = corruptSymbols(64);
    receive(sketch(2, Optional.empty(), 0, new byte[] {1, 2, 3}));
    assertReset(2, ErrorCode.GARBAGE);
    List<Message.ScopeSketch> fresh = sent(Message.ScopeSketch.class);
    assertThat(fresh).hasSize(1);
    assertThat(fresh.get(0).key()).isPresent();

    receive(new Message.Reset(fresh.get(0).xid(), ErrorCode.BUSY.number()));
    receive(sketch(4, Optional.empty(), 0, new byte[] {1, 2, 3}));
    assertReset(4, ErrorCode.GARBAGE);
    List<Message.ScopeList> lists = sent(Message.ScopeList.class);
    assertThat(lists()).isEqualTo(1);

    receive(new Message.Reset(lists.get(0).xid(), ErrorCode.BUSY.number()));
    receive(sketch(6, Optional.empty(), 0, garbage.length > 0 ? new byte[] {9} : garbage));
    assertReset(6, ErrorCode.GARBAGE);
    assertThat(faults).hasSize(1);
    assertThat(lists()).isEqualTo(1);
  }

  @Test
  void sketch_endlessRandomSymbols_boundsRequestsForMore() {
    receive(sketch(2, Optional.empty(), 0, noise(0, 64)));
    int requests = 0;
    while (requests < sent(Message.ScopeMore.class).size()) {
      Message.ScopeMore more = sent(Message.ScopeMore.class).get(requests);
      requests++;
      if (more.count() > 0) {
        assertThat(more.from() + more.count()).isLessThanOrEqualTo(1_024);
        receive(
            sketch(2, Optional.empty(), more.from(), noise((int) more.from(), (int) more.count())));
      }
    }
    assertThat(requests).isLessThan(10);
    assertThat(session.isIdle() || !sent(Message.ScopeSketch.class).isEmpty() || requests > 0)
        .isTrue();
  }

  @Test
  void sketch_moreSymbolsThanRequested_isResetAsGarbage() {
    receive(sketch(2, Optional.empty(), 0, noise(0, 5_000)));
    assertReset(2, ErrorCode.GARBAGE);
  }

  @Test
  void sketch_unsharedScope_isDenied() {
    PackedItems tags = PackedItems.ofNames(List.of(77L));
    receive(
        new Message.ScopeSketch(
            2, tags, List.of(0L), Optional.empty(), DOCUMENTS, 0, noise(0, 64)));
    assertReset(2, ErrorCode.DENIED);
  }

  @Test
  void sketch_unknownEpoch_isUnsupported() {
    PackedItems tags = PackedItems.ofNames(List.of(tag().high()));
    receive(
        new Message.ScopeSketch(
            2, tags, List.of(7L), Optional.empty(), DOCUMENTS, 0, noise(0, 64)));
    assertReset(2, ErrorCode.UNSUPPORTED);
  }

  @Test
  void freshKeys_inQuickSuccession_areRefused() {
    receive(sketch(2, Optional.of(KEY), 0, noise(0, 64)));
    receive(sketch(4, Optional.of(KEY), 0, noise(0, 64)));
    assertReset(4, ErrorCode.BUSY);
  }

  @Test
  void scopeMore_aboveSymbolLimit_isRefused() {
    receive(
        new Message.ScopeDigests(
            0,
            List.of(
                MessageSamples.masked(
                    scope.secret(), new Message.ScopeClaim(tag(), 300, Sum128.ZERO)))));
    long xid = sent(Message.ScopeSketch.class).get(0).xid();
    receive(new Message.ScopeMore(xid, 64, 1L << 40));
    assertReset(xid, ErrorCode.LIMIT);
  }
}
