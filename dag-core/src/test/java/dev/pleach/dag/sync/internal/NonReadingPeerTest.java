package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.session.ExchangeCredit;
import dev.pleach.dag.sync.internal.session.FrameReassembler;
import dev.pleach.dag.sync.internal.session.Outbox;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a session bounds its memory use for a peer that sends requests but does not read the
 * answers, and that the session still returns credit to that peer.
 */
@Tag("long")
@Tag("extended")
class NonReadingPeerTest {
  private static final long MIB = 1 << 20;

  /** The memory limit for a peer that reads nothing, excluding the data that the peer may send. */
  private static final long RETAINED_BYTES_MAX = 3 * MIB;

  private static final Sum128 NONCE = new Sum128(11, 12);
  private static final PackedItems NO_TIPS = PackedItems.none(PackedItems.TIP_BYTES);
  private static final PackedItems NO_NAMES = PackedItems.none(PackedItems.NAME_BYTES);
  private static final PackedItems NO_DIGESTS = PackedItems.none(PackedItems.DIGEST_BYTES);

  private final TestReplica alice = new TestReplica(TestReplica.keyOf("alice"));
  private final TestReplica mallory = new TestReplica(TestReplica.keyOf("mallory"));
  private final Random random = new Random(3);
  private final List<Message> sentMessages = new ArrayList<>();
  private final FrameReassembler tap = new FrameReassembler();
  private long now = 5 * SyncSimulation.SECOND;
  private long wakeAt = Long.MAX_VALUE;
  private boolean isPeerReading = true;
  private long number;
  private long nextXid = 2;
  private int ticks;

  private PeerSession connect(ManyDocumentsReplica replica, long credit) {
    PeerSession session =
        new PeerSession(
            SessionOptions.DEFAULT,
            alice.peerKey(),
            mallory.peerKey(),
            true,
            replica,
            random::nextLong);
    session.start(now);
    drain(session);
    Sum128 tag = Sum128.of(replica.secret().tag(mallory.peerKey(), alice.peerKey(), NONCE.bytes()));
    Message.ScopeClaim claim =
        MessageSamples.masked(
            replica.secret(),
            new Message.ScopeClaim(tag, replica.documentCount(), replica.digest()));
    receive(session, new Message.Hello(0, 65_536, credit, NONCE, List.of(claim)));
    return session;
  }

  private PackedItems tags(ManyDocumentsReplica replica) {
    byte[] tag = replica.secret().tag(mallory.peerKey(), alice.peerKey(), NONCE.bytes());
    return MessageSamples.names(Sum128.of(tag).high());
  }

  private void drain(PeerSession session) {
    for (Optional<SessionOutput> next = session.poll(); next.isPresent(); next = session.poll()) {
      if (next.get() instanceof SessionOutput.Send send) {
        tap.accept(FrameCodec.read(send.frame()).orThrow())
            .orThrow()
            .ifPresent(bytes -> sentMessages.add(MessageCodec.decode(bytes).orThrow()));
        if (!isPeerReading) {
          session.blocked();
        }
      } else if (next.get() instanceof SessionOutput.WakeAt at) {
        wakeAt = at.nanos();
      } else if (next.get() instanceof SessionOutput.Deliver deliver) {
        session.stored(DeliveryResult.stored(deliver.delivery().number(), 0), now);
      }
    }
  }

  private void receive(PeerSession session, Message message) {
    for (byte[] frame : FrameCodec.cut(MessageCodec.encode(message), number++, 65_536)) {
      session.frame(frame, now);
    }
    drain(session);
  }

  private void advanceTime(PeerSession session, long nanos) {
    long end = now + nanos;
    while (wakeAt <= end) {
      now = Math.max(now, wakeAt);
      wakeAt = Long.MAX_VALUE;
      session.tick(now);
      ticks++;
      drain(session);
    }
    now = end;
  }

  private Message.DocOpen open(DocumentId document, Heads heads) {
    nextXid += 2;
    return new Message.DocOpen(nextXid, document, heads, 0, new OpenBody.Listed(true, NO_TIPS));
  }

  private static Heads noHeads() {
    return Heads.of(Frontier.EMPTY);
  }

  private static Heads unknownHeads() {
    return Heads.of(Frontier.of(List.of(Cid.ofBlock(Digest.sha256(new byte[9])))));
  }

  // ---- DOC_OPEN requests

  @Test
  void docOpen_manyDocumentsWithManyAuthors_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(256);
    replica.write(1_000, 1, 100);
    PeerSession session = connect(replica, 0);
    for (DocumentId document : replica.ids()) {
      receive(session, open(document, noHeads()));
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(RETAINED_BYTES_MAX);
  }

  @Test
  void docOpen_answeredByLongLists_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(256);
    replica.write(2_000, 1, 4);
    PeerSession session = connect(replica, 0);
    for (DocumentId document : replica.ids()) {
      // An undecodable sketch of many tips makes the side with fewer tips list them.
      OpenBody unreadable = new OpenBody.Sketched(new Sum128(1, 2), 1L << 40, new byte[] {1});
      nextXid += 2;
      receive(session, new Message.DocOpen(nextXid, document, unknownHeads(), 1, unreadable));
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(RETAINED_BYTES_MAX);
  }

  @Test
  void docOpen_deferred_isAnsweredOncePeerGrantsCredit() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(64);
    replica.write(1_000, 1, 100);
    PeerSession session = connect(replica, 0);
    for (DocumentId document : replica.ids()) {
      receive(session, open(document, noHeads()));
    }
    sentMessages.clear();
    receive(session, new Message.Credit(0, 1L << 31));
    advanceTime(session, 3 * SyncSimulation.SECOND);
    assertThat(
            sentMessages.stream()
                .filter(Message.Pack.class::isInstance)
                .map(Message::xid)
                .distinct())
        .hasSize(64);
  }

  @Test
  void docOpen_repeatedForOneDocument_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(1);
    replica.write(500, 1, 4);
    PeerSession session = connect(replica, 0);
    for (int i = 0; i < 2_000; i++) {
      receive(session, open(replica.ids().get(0), unknownHeads()));
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(RETAINED_BYTES_MAX);
  }

  @Test
  void docOpen_repeatedWithUnfinishedLists_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(1);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, 1L << 31);
    for (int i = 0; i < 50_000; i++) {
      nextXid += 2;
      OpenBody unfinished = new OpenBody.Listed(false, NO_TIPS);
      DocumentId document = replica.ids().get(0);
      receive(session, new Message.DocOpen(nextXid, document, unknownHeads(), 1, unfinished));
      sentMessages.clear();
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(MIB);
  }

  // ---- requests within an exchange

  private AuthorId fork(ManyDocumentsReplica replica, int forks, int length) {
    AuthorId forker = AuthorId.of(Digest.sha256(new byte[] {7}).bytes());
    Block first = replica.write(forker, Optional.empty(), 0, 4);
    for (int i = 0; i < forks; i++) {
      Optional<Block> back = Optional.of(first);
      for (int j = 0; j < length; j++) {
        back = Optional.of(replica.write(forker, back, i, 4));
      }
    }
    return forker;
  }

  @Test
  void need_repeatedForForkedAuthor_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(1);
    AuthorId forker = fork(replica, 2, 2_000);
    PeerSession session = connect(replica, 0);
    receive(session, open(replica.ids().get(0), unknownHeads()));
    Message.Forked none =
        new Message.Forked(forker.prefix64(), PackedItems.none(PackedItems.ENTRY_BYTES));
    for (int i = 0; i < 500; i++) {
      receive(session, new Message.Need(nextXid, NO_DIGESTS, NO_TIPS, List.of(none)));
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(RETAINED_BYTES_MAX);
  }

  @Test
  void need_repeatedForDigests_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(1);
    replica.write(2_000, 1, 4);
    PeerSession session = connect(replica, 1L << 31);
    DocumentView view = replica.document(replica.ids().get(0)).orElseThrow();
    receive(session, open(view.id(), noHeads()));
    PackedItems named =
        PackedItems.ofDigests(view.tips().stream().map(tip -> tip.cid().digest()).toList());
    for (int i = 0; i < 50; i++) {
      receive(session, new Message.Credit(nextXid, 1 << 24));
      receive(session, new Message.Need(nextXid, named, NO_TIPS, List.of()));
      assertThat(sentMessages).anyMatch(Message.Pack.class::isInstance);
      sentMessages.clear();
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(MIB);
  }

  @Test
  void longForks_whenSent_doNotRetainAllCids() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(1);
    fork(replica, 2, 30_000);
    PeerSession session = connect(replica, 0);
    receive(session, open(replica.ids().get(0), noHeads()));
    assertThat(RetainedSize.bytes(session)).isLessThan(MIB / 2);
  }

  @Test
  void scheduledSyncs_overMemoryBudget_doNotCauseBusyTicks() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(64);
    replica.write(2_000, 1, 4);
    PeerSession session = connect(replica, 0);
    replica.ids().forEach(document -> session.wish(document, now));
    drain(session);
    advanceTime(session, SyncSimulation.SECOND);
    assertThat(session.openExchanges()).isBetween(1, 63);
    ticks = 0;
    advanceTime(session, SyncSimulation.SECOND);
    assertThat(ticks).isLessThan(100);
  }

  // ---- scopes

  @Test
  void scopeList_repeatedAndUnfinished_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(10);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, 0);
    for (int i = 0; i < 200; i++) {
      nextXid += 2;
      ScopeItems items = new ScopeItems(Optional.empty(), MessageSamples.docs(1 + i, 16_000));
      receive(session, new Message.ScopeList(nextXid, tags(replica), 0, false, items));
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(RETAINED_BYTES_MAX + MIB);
  }

  @Test
  void pushQueue_manyDocuments_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(200_000);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, 0);
    ScopeItems items = new ScopeItems(Optional.empty(), PackedItems.none(PackedItems.DOC_BYTES));
    receive(session, new Message.ScopeList(2, tags(replica), 0, true, items));
    assertThat(RetainedSize.bytes(session)).isLessThan(6 * MIB);
  }

  @Test
  void pushQueue_throttledDocuments_areNotAllExaminedInOneStep() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(2_000);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, 1L << 31);
    ScopeItems items = new ScopeItems(Optional.empty(), PackedItems.none(PackedItems.DOC_BYTES));
    long lookups = Long.MAX_VALUE;
    do {
      sentMessages.clear();
      nextXid += 2;
      long before = replica.lookups;
      receive(session, new Message.ScopeList(nextXid, tags(replica), 0, true, items));
      lookups = replica.lookups - before;
    } while (sentMessages.stream().anyMatch(Message.Pack.class::isInstance));
    assertThat(lookups).isBetween(1L, 5L * Outbox.EMPTY_POLLS_MAX);
    advanceTime(session, SyncSimulation.SECOND);
    assertThat(session.isIdle()).isTrue();
  }

  @Test
  void scopeDiff_manyFalseStatesOfOneDocument_areSearchedOnce() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(10);
    replica.write(2, 100, 4);
    PeerSession session = connect(replica, 1L << 31);
    receiveClaim(session, replica, 20);
    long xid =
        sentMessages.stream()
            .filter(Message.ScopeList.class::isInstance)
            .findFirst()
            .orElseThrow()
            .xid();
    ByteBuffer behind = ByteBuffer.allocate(46_000 * PackedItems.BEHIND_BYTES);
    for (int i = 0; i < 46_000; i++) {
      behind
          .putInt((int) (replica.ids().get(0).prefix64() >>> 32))
          .put((byte) 1)
          .putShort((short) i);
    }
    replica.lookups = 0;
    PackedItems items = PackedItems.of(PackedItems.BEHIND_BYTES, behind.array());
    receive(session, new Message.ScopeDiff(xid, true, NO_NAMES, items, 0));
    assertThat(replica.lookups).isLessThan(100);
    assertThat(sentMessages)
        .as("an exchange is opened for the differing document")
        .anyMatch(Message.DocOpen.class::isInstance);
  }

  @Test
  void scopeMore_hugeSymbolCount_isComputedLazily() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(500);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, 0);
    receiveClaim(session, replica, 550);
    receive(session, new Message.Credit(0, 100_000));
    Message.ScopeSketch sketch =
        sentMessages.stream()
            .filter(Message.ScopeSketch.class::isInstance)
            .map(Message.ScopeSketch.class::cast)
            .findFirst()
            .orElseThrow();
    receiveClaim(session, replica, 1L << 40);
    receive(session, new Message.ScopeMore(sketch.xid(), 64, 500_000));
    assertThat(RetainedSize.bytes(session)).isLessThan(9 * MIB);
  }

  private void receiveClaim(PeerSession session, ManyDocumentsReplica replica, long documents) {
    var claim = new Message.ScopeClaim(claimTag(replica), documents, Sum128.ZERO);
    receive(
        session,
        new Message.ScopeDigests(0, List.of(MessageSamples.masked(replica.secret(), claim))));
  }

  private Sum128 claimTag(ManyDocumentsReplica replica) {
    return Sum128.of(replica.secret().tag(mallory.peerKey(), alice.peerKey(), NONCE.bytes()));
  }

  // ---- a blocked connection

  @Test
  void connection_blockedForAnHour_retainsLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(20_000);
    replica.write(1, 1, 100);
    PeerSession session = connect(replica, 1 << 20);
    isPeerReading = false;
    List<DocumentId> ids = replica.ids();
    SignedBlock block = replica.blocks.block(replica.blocks.tips().get(0).cid()).orElseThrow();
    for (int part = 0; part < 10; part++) {
      for (int i = 0; i < 2_000; i++) {
        session.appended(ids.get(2_000 * part + i), List.of(block), now);
        drain(session);
      }
      advanceTime(session, 360 * SyncSimulation.SECOND);
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(MIB);
  }

  @Test
  void connection_writableAfterLongBlock_sendsDigests() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(3);
    replica.write(1, 1, 100);
    PeerSession session = connect(replica, 1 << 20);
    isPeerReading = false;
    session.wish(replica.ids().get(0), now);
    drain(session);
    advanceTime(session, 600 * SyncSimulation.SECOND);
    isPeerReading = true;
    sentMessages.clear();
    session.writable(now);
    drain(session);
    advanceTime(session, SyncSimulation.SECOND);
    assertThat(sentMessages).anyMatch(Message.ScopeDigests.class::isInstance);
  }

  @Test
  void endedExchanges_withManyHeads_retainLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(256);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, 1L << 40);
    for (DocumentId document : replica.ids()) {
      List<dev.pleach.dag.Cid> heads = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        byte[] any = new byte[16];
        random.nextBytes(any);
        heads.add(dev.pleach.dag.Cid.ofBlock(Digest.sha256(any)));
      }
      receive(session, open(document, Heads.of(Frontier.of(heads))));
      receive(session, new Message.Reset(nextXid, ErrorCode.NO_DOC.number()));
    }
    assertThat(session.openExchanges()).isZero();
    assertThat(RetainedSize.bytes(session)).isLessThan(MIB);
  }

  @Test
  void refusals_repeated_retainLittleMemory() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(3);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, 0);
    isPeerReading = false;
    session.blocked();
    for (int i = 0; i < 20_000; i++) {
      nextXid += 2;
      receive(
          session, new Message.ScopeList(nextXid, MessageSamples.names(1, 2), 0, true, noItems()));
    }
    assertThat(RetainedSize.bytes(session)).isLessThan(MIB / 2);
  }

  private static ScopeItems noItems() {
    return new ScopeItems(Optional.empty(), PackedItems.none(PackedItems.DOC_BYTES));
  }

  // ---- credit for the data that the peer sends in the meantime

  private long creditReturned() {
    return sentMessages.stream()
        .filter(m -> m instanceof Message.Credit c && c.xid() == 0)
        .mapToLong(m -> ((Message.Credit) m).bytes())
        .sum();
  }

  /**
   * Returns the number of bytes that arrived while the connection was blocked and for which no
   * credit was ever returned.
   */
  private long unreturnedCredit(long stalledNanos) {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(1);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, 1 << 20);
    isPeerReading = false;
    session.blocked();
    long sent = 0;
    byte[] payload = new byte[200_000];
    for (int i = 0; i < 4; i++) {
      Message need =
          new Message.Need(
              4_000_000, NO_DIGESTS, PackedItems.own(PackedItems.TIP_BYTES, payload), List.of());
      sent += MessageCodec.encode(need).length;
      receive(session, need);
    }
    advanceTime(session, stalledNanos);
    isPeerReading = true;
    session.writable(now);
    drain(session);
    advanceTime(session, 300 * SyncSimulation.SECOND);
    return sent - creditReturned();
  }

  @Test
  void credit_beyondLongMaxValue_doesNotOverflow() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(1);
    replica.write(1, 1, 4);
    PeerSession session = connect(replica, Long.MAX_VALUE);
    receive(session, new Message.Credit(0, 1));
    receive(session, open(replica.ids().get(0), unknownHeads()));
    assertThat(sentMessages).anyMatch(Message.DocDelta.class::isInstance);
  }

  @Test
  void outbox_tooManyCredits_dropsOldestButNotConnectionCredit() {
    Outbox outbox = new Outbox(65_536, new ExchangeCredit(0, 0, 0));
    for (long xid = 0; xid <= 2L * Outbox.CREDITS_MAX; xid++) {
      outbox.sendControl(new Message.Credit(xid, 1));
    }
    List<Message.Credit> credits = new ArrayList<>();
    for (Optional<byte[]> f = outbox.nextFrame(0); f.isPresent(); f = outbox.nextFrame(0)) {
      byte[] message =
          new FrameReassembler().accept(FrameCodec.read(f.get()).orThrow()).orThrow().orElseThrow();
      credits.add((Message.Credit) MessageCodec.decode(message).orThrow());
    }
    assertThat(credits).hasSize(Outbox.CREDITS_MAX);
    assertThat(credits.get(0)).isEqualTo(new Message.Credit(0, 1));
    assertThat(credits.get(1)).isEqualTo(new Message.Credit(Outbox.CREDITS_MAX + 2L, 1));
  }

  @Test
  void credit_afterStallOf20Seconds_isReturned() {
    assertThat(unreturnedCredit(20 * SyncSimulation.SECOND)).isLessThan(200_000);
  }

  @Test
  void credit_afterStallOf200Seconds_isReturned() {
    assertThat(unreturnedCredit(200 * SyncSimulation.SECOND)).isLessThan(200_000);
  }

  /**
   * Without the credit, the peer would soon be unable to send too, and both sides would deadlock.
   */
  @Test
  void session_withoutSendCredit_stillReturnsCredit() {
    ManyDocumentsReplica replica = new ManyDocumentsReplica(4);
    replica.write(10, 1, 4);
    PeerSession session = connect(replica, 0);
    receive(session, open(replica.ids().get(0), unknownHeads()));
    advanceTime(session, 200 * SyncSimulation.SECOND);
    sentMessages.clear();
    byte[] payload = new byte[200_000];
    for (int i = 0; i < 4; i++) {
      receive(
          session,
          new Message.Need(
              4_000_000, NO_DIGESTS, PackedItems.own(PackedItems.TIP_BYTES, payload), List.of()));
    }
    advanceTime(session, 600 * SyncSimulation.SECOND);
    assertThat(creditReturned()).isGreaterThan(600_000);
  }
}
