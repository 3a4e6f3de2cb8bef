package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.FaultCause;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import dev.pleach.dag.sync.internal.documents.DocumentExchangeManager;
import dev.pleach.dag.sync.internal.session.FrameReassembler;
import dev.pleach.dag.sync.internal.session.PeerFaultCounter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an honest session against a peer that sends arbitrary messages. */
class HostilePeerTest {
  private static final long SECOND = SyncSimulation.SECOND;
  private static final Sum128 NONCE = new Sum128(11, 12);

  private final TestReplica alice = new TestReplica(TestReplica.keyOf("alice"));
  private final TestReplica mallory = new TestReplica(TestReplica.keyOf("mallory"));
  private final TestScope scope = alice.join("tasks");
  private final DocumentName doc = scope.name("doc");
  private final Random random = new Random(3);
  private long now = 5 * SECOND;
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
  private final List<SessionOutput.PeerFault> faults = new ArrayList<>();
  private final List<Delivery> deliveries = new ArrayList<>();
  private boolean isClosed;
  private boolean storesAtOnce = true;
  private long number;

  private void drain() {
    for (Optional<SessionOutput> next = session.poll(); next.isPresent(); next = session.poll()) {
      SessionOutput output = next.get();
      if (output instanceof SessionOutput.Send send) {
        tap.accept(FrameCodec.read(send.frame()).orThrow())
            .orThrow()
            .ifPresent(bytes -> sent.add(MessageCodec.decode(bytes).orThrow()));
      } else if (output instanceof SessionOutput.PeerFault fault) {
        faults.add(fault);
      } else if (output instanceof SessionOutput.Close) {
        isClosed = true;
      } else if (output instanceof SessionOutput.Deliver deliver) {
        deliveries.add(deliver.delivery());
      }
    }
    while (storesAtOnce && !deliveries.isEmpty()) {
      session.stored(alice.ingest(deliveries.remove(0), new ArrayList<>()), now);
      drain();
    }
  }

  private void receive(Message message) {
    receive(MessageCodec.encode(message));
  }

  private void receive(byte[] message) {
    for (byte[] frame : FrameCodec.cut(message, number++, 65_536)) {
      session.frame(frame, now);
    }
    drain();
  }

  private void handshake(boolean isMember) {
    session.start(now);
    drain();
    List<Message.ScopeClaim> claims = new ArrayList<>();
    if (isMember) {
      claims.add(
          MessageSamples.masked(scope.secret(), new Message.ScopeClaim(tag(), 0, Sum128.ZERO)));
    }
    receive(new Message.Hello(0, 65_536, 1 << 20, NONCE, claims));
  }

  private Sum128 tag() {
    return Sum128.of(scope.secret().tag(mallory.peerKey(), alice.peerKey(), NONCE.bytes()));
  }

  private <T extends Message> List<T> sent(Class<T> kind) {
    return sent.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private static Message.DocOpen open(long xid, DocumentId document, Heads heads) {
    return new Message.DocOpen(
        xid, document, heads, 1, new OpenBody.Listed(true, MessageSamples.tips(1)));
  }

  private static Heads someHeads(int count) {
    List<Cid> cids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      cids.add(Cid.ofBlock(Digest.sha256(new byte[] {(byte) i, (byte) (i >> 8)})));
    }
    return Heads.of(dev.pleach.dag.block.Frontier.of(cids));
  }

  @Test
  void requests_fromNonMember_revealNothing() {
    alice.write(scope, doc, 10);
    handshake(false);
    sent.clear();
    receive(open(2, doc.documentId(), someHeads(1)));
    receive(new Message.ScopeList(4, MessageSamples.names(1), 0, true, emptyItems()));
    receive(
        new Message.Push(
            doc.documentId(), Optional.empty(), 0, new byte[0], new byte[0], Optional.empty()));
    assertThat(sent)
        .containsExactly(
            new Message.Reset(2, ErrorCode.NO_DOC.number()),
            new Message.Reset(4, ErrorCode.DENIED.number()),
            new Message.Err(ErrorCode.DENIED.number(), 0, ""));
    assertThat(deliveries).isEmpty();
  }

  @Test
  void push_unknownDocumentRepeatedly_isDeniedOncePerSecond() {
    handshake(true);
    for (int i = 0; i < 200; i++) {
      receive(
          new Message.Push(
              doc.documentId(), Optional.empty(), 0, new byte[0], new byte[0], Optional.empty()));
      now += SECOND / 100;
    }
    assertThat(sent(Message.Err.class)).hasSize(2);
  }

  private static ScopeItems emptyItems() {
    return new ScopeItems(Optional.empty(), PackedItems.none(16));
  }

  @Test
  void docOpen_unknownDocument_getsSameAnswerAsUnsharedDocument() {
    handshake(true);
    sent.clear();
    receive(open(2, doc.documentId(), someHeads(1)));
    assertThat(sent).containsExactly(new Message.Reset(2, ErrorCode.NO_DOC.number()));
  }

  @Test
  void pack_unknownEncoding_isRefusedAsUnsupported() {
    alice.write(scope, doc, 10);
    handshake(true);
    receive(open(2, doc.documentId(), someHeads(1)));
    sent.clear();
    receive(
        new Message.Pack(
            2, Optional.empty(), Optional.empty(), 0, true, 99, 0, new byte[9], new byte[0]));
    assertThat(sent).containsExactly(new Message.Reset(2, ErrorCode.UNSUPPORTED.number()));
  }

  @Test
  void falseHeads_announcedRepeatedly_failAndThenCountAsFault() {
    alice.write(scope, doc, 10);
    handshake(true);
    announceFalseHeads(2);
    assertThat(sent(Message.Need.class)).hasSize(2);
    assertThat(sent(Message.Reset.class)).contains(new Message.Reset(2, ErrorCode.LIMIT.number()));
    assertThat(faults).as("message loss can cause the same failure").isEmpty();
    for (int i = 1; i < PeerFaultCounter.CLAIMS_MAX; i++) {
      announceFalseHeads(2 + 2 * i);
    }
    assertThat(faults)
        .singleElement()
        .satisfies(fault -> assertThat(fault.cause()).isEqualTo(FaultCause.FALSE_CLAIMS));
    assertThat(session.openExchanges()).isZero();
    assertThat(scope.document(doc).heads().heads()).hasSize(1);
  }

  private void announceFalseHeads(long xid) {
    receive(open(xid, doc.documentId(), someHeads(3)));
    for (int i = 0; i < 5; i++) {
      receive(
          new Message.Pack(
              xid, Optional.empty(), Optional.empty(), i, true, 0, 0, new byte[0], new byte[0]));
    }
  }

  @Test
  @Tag("long")
  void openExchanges_areBounded() {
    for (int i = 0; i < 300; i++) {
      alice.write(scope, scope.name("doc" + i), 10);
    }
    handshake(true);
    sent.clear();
    for (int i = 0; i < 300; i++) {
      receive(open(2 + 2L * i, scope.name("doc" + i).documentId(), someHeads(1)));
    }
    assertThat(session.openExchanges()).isEqualTo(DocumentExchangeManager.OPEN_MAX);
    assertThat(sent(Message.Reset.class))
        .hasSize(300 - DocumentExchangeManager.OPEN_MAX)
        .allMatch(reset -> reset.code() == ErrorCode.BUSY.number());
  }

  @Test
  void creditExceeded_endsTheConnection() {
    alice.write(scope, doc, 10);
    handshake(true);
    storesAtOnce = false;
    int pushes = 0;
    while (!isClosed && pushes < 100) {
      byte[] many = manyRecords();
      receive(
          new Message.Push(
              doc.documentId(), Optional.empty(), 0, many, new byte[0], Optional.empty()));
      pushes++;
    }
    assertThat(isClosed).isTrue();
    assertThat((long) pushes * manyRecords().length)
        .isBetween(1L << 20, (1L << 20) + 3L * Message.BYTES_MAX);
  }

  private static byte[] manyRecords() {
    return MessageSamples.plain(Collections.nCopies(1_000, MessageSamples.CHAIN.get(0))).body();
  }

  @Test
  void push_introOfAnotherDocument_isGraveFault() {
    handshake(true);
    Message.Intro wrongIntro =
        new Message.Intro(
            tag().high(), 0, PackedItems.of(32, scope.name("other").idHash().bytes()));
    receive(
        new Message.Push(
            doc.documentId(),
            Optional.of(wrongIntro),
            0,
            new byte[0],
            new byte[0],
            Optional.empty()));
    assertThat(deliveries).isEmpty();
    assertThat(faults).hasSize(1);
    assertThat(faults.get(0).severity()).isEqualTo(SessionOutput.Severity.GRAVE);
  }

  @Test
  void scopeList_outOfOrder_isFault() {
    handshake(true);
    byte[] items = new byte[32];
    items[0] = 1;
    ScopeItems unsorted = new ScopeItems(Optional.empty(), PackedItems.of(16, items));
    receive(new Message.ScopeList(2, MessageSamples.names(tag().high()), 0, true, unsorted));
    assertThat(faults).hasSize(1);
    assertThat(sent(Message.ScopeDiff.class)).isEmpty();
  }

  /**
   * A peer that gets no answer for a long time restarts its list, and may have gained documents in
   * the meantime.
   */
  @Test
  void scopeList_restartedWithOverlap_isNotAFault() {
    handshake(true);
    sent.clear();
    PackedItems names = MessageSamples.names(tag().high());
    PackedItems some = MessageSamples.docs(4, 1L << 60);
    ScopeItems first = new ScopeItems(Optional.empty(), some.part(0, 3));
    ScopeItems rest = new ScopeItems(Optional.empty(), some.part(1, 4));
    receive(new Message.ScopeList(2, names, 0, false, first));
    receive(new Message.ScopeList(2, names, 1, true, rest));
    assertThat(faults).isEmpty();
    assertThat(sent(Message.ScopeDiff.class).stream().flatMap(d -> d.unknown().names().stream()))
        .containsExactlyElementsOf(List.of(0L, 1L << 60, 2L << 60, 3L << 60));
  }

  /** Each unknown state might be an older state, and checking that requires a graph walk. */
  @Test
  @Tag("long")
  @Tag("extended")
  void scopeList_manyFalseStates_doesNotWalkEachDocument() {
    int documents = 300;
    Map<Long, DocumentName> byDoc8 = new TreeMap<>(Long::compareUnsigned);
    for (int i = 0; i < documents; i++) {
      DocumentName name = scope.name("doc " + i);
      byDoc8.put(name.documentId().prefix64(), name);
      for (int block = 0; block < 70; block++) {
        alice.write(scope, name, 10);
      }
    }
    handshake(true);
    ByteBuffer items = ByteBuffer.allocate(16 * documents);
    byDoc8.keySet().forEach(doc8 -> items.putLong(doc8).putLong(doc8));
    int before = byDoc8.values().stream().mapToInt(name -> scope.document(name).reads).sum();
    ScopeItems wrong = new ScopeItems(Optional.empty(), PackedItems.of(16, items.array()));
    receive(new Message.ScopeList(2, MessageSamples.names(tag().high()), 0, true, wrong));
    int after = byDoc8.values().stream().mapToInt(name -> scope.document(name).reads).sum();
    assertThat(after - before).isBetween(documents, 30 * documents);
  }

  @Test
  void hello_tinyFrames_closesConnection() {
    session.start(now);
    receive(new Message.Hello(0, 1_023, 1 << 20, NONCE, List.of()));
    assertThat(isClosed).isTrue();
  }

  @Property(tries = 300, shrinking = ShrinkingMode.OFF)
  void session_arbitraryMessages_neverThrows(
      @ForAll long seed, @ForAll @Size(max = 30) List<byte[]> noise) {
    assertThatCode(() -> new HostilePeerTest().sendRandomMessages(seed, noise))
        .doesNotThrowAnyException();
  }

  /** Sends messages of all types with meaningful ids, some of them mutated, while time advances. */
  private void sendRandomMessages(long seed, List<byte[]> noise) {
    Random any = new Random(seed);
    for (int i = 0; i < 5; i++) {
      alice.write(scope, doc, 10);
    }
    handshake(true);
    List<byte[]> samples = new ArrayList<>();
    MessageSamples.all().values().forEach(message -> samples.add(MessageCodec.encode(message)));
    for (int i = 0; i < 60 && !isClosed; i++) {
      byte[] sample = samples.get(any.nextInt(samples.size())).clone();
      int kind = any.nextInt(4);
      if (kind == 0) {
        sample[any.nextInt(sample.length)] = (byte) any.nextInt(256);
        receive(sample);
      } else if (kind == 1 && !noise.isEmpty()) {
        session.frame(noise.get(any.nextInt(noise.size())), now);
        drain();
      } else {
        receive(plausible(any));
      }
      if (any.nextInt(4) == 0) {
        now += any.nextInt(3_000) * SyncSimulation.MILLI;
        session.tick(now);
        drain();
      }
    }
  }

  private Message plausible(Random any) {
    long xid = any.nextInt(6);
    PackedItems tips = any.nextBoolean() ? MessageSamples.tips(3) : ownTips();
    Heads heads = any.nextBoolean() ? someHeads(2) : Heads.of(scope.document(doc).heads());
    PackedItems digests = heads.digests();
    byte[] body =
        any.nextBoolean() ? new byte[0] : MessageSamples.plain(MessageSamples.CHAIN).body();
    return switch (any.nextInt(13)) {
      case 0 -> new Message.DocOpen(xid, doc.documentId(), heads, 3, body(any, tips));
      case 1 -> new Message.DocList(xid, any.nextBoolean(), tips);
      case 2 ->
          new Message.DocDelta(
              xid, heads, 3, tips, names(tips), any.nextBoolean(), any.nextBoolean());
      case 3 ->
          new Message.Pack(
              xid,
              Optional.of(doc.documentId()),
              Optional.empty(),
              any.nextInt(3),
              any.nextBoolean(),
              0,
              0,
              body,
              new byte[0]);
      case 4 ->
          new Message.Need(
              xid, digests, tips, List.of(new Message.Forked(tips.name(0), PackedItems.none(12))));
      case 9 -> new Message.DocMore(xid, any.nextInt(40), any.nextInt(100));
      case 11 -> new Message.Need(xid, PackedItems.none(32), PackedItems.none(20), List.of());
      case 10 ->
          new Message.DocSymbols(xid, any.nextInt(40), MessageSamples.symbols(2, any.nextInt(40)));
      case 5 -> new Message.Ack(xid, any.nextInt(3), Optional.of(digests));
      case 6 ->
          new Message.Done(
              xid, heads.count(), any.nextBoolean() ? Optional.of(heads) : Optional.empty(), 3);
      case 7 ->
          new Message.ScopeList(
              xid,
              MessageSamples.names(tag().high()),
              any.nextInt(2),
              any.nextBoolean(),
              new ScopeItems(Optional.empty(), MessageSamples.docs(2, 1L << 61)));
      default ->
          new Message.ScopeDiff(
              xid, any.nextBoolean(), MessageSamples.names(doc.documentId().prefix64()));
    };
  }

  private OpenBody body(Random any, PackedItems tips) {
    byte[] symbols =
        any.nextBoolean() ? new byte[any.nextInt(200)] : MessageSamples.symbols(any.nextInt(5), 40);
    return switch (any.nextInt(3)) {
      case 0 -> new OpenBody.Listed(any.nextBoolean(), tips);
      case 1 -> new OpenBody.Sketched(new Sum128(1, any.nextInt(2)), any.nextInt(1_000), symbols);
      default -> new OpenBody.Listed(true, tips);
    };
  }

  private PackedItems ownTips() {
    return PackedItems.ofTips(scope.document(doc).tips().stream().map(TipItem::of).toList());
  }

  private static PackedItems names(PackedItems tips) {
    return MessageSamples.names(tips.name(0));
  }
}
