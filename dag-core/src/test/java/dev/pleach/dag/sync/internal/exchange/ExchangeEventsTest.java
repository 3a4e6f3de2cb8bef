package dev.pleach.dag.sync.internal.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.BlockHeader;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.Flow;
import dev.pleach.dag.sync.Heads;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.OpenBody;
import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.TipItem;
import dev.pleach.dag.sync.UnreadableDocumentException;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.session.ExchangeCredit;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how one side of an exchange reacts to timers, to its store and to unusual messages. */
class ExchangeEventsTest extends ExchangeFixture {
  private static final long RETRY = 800 * MILLI;
  private static final long ACK_TIMEOUT = 6_400 * MILLI;

  private final List<SignedBlock> root = shared(chain(1, 1));
  private final List<SignedBlock> later = after(root, 2);
  private final List<SignedBlock> other = chain(2, 1);

  /** Makes B the responder of an initiator that is only behind. */
  private String startSending() {
    b.add(later);
    return b.receive(open(1, a.document));
  }

  /** Makes B wait for the rest of a list of tips. */
  private void startCollecting() {
    assertThat(b.receive(open(1, heads(later), 3, new OpenBody.Listed(false, NO_TIPS)))).isEmpty();
  }

  // ---- timers ----

  @Test
  void tick_noAnswer_reopensTwiceAndThenFails() {
    a.open();
    assertThat(a.exchange().isOpening()).isTrue();
    assertThat(a.exchange().deadline()).isEqualTo(RETRY);
    assertThat(a.exchange().tick(RETRY - 1, false)).isEmpty();

    assertThat(a.expire(false)).isEqualTo("OPEN 1");
    assertThat(a.exchange().xid()).isEqualTo(3);
    assertThat(a.expire(false)).isEqualTo("OPEN 1");
    assertThat(a.expire(false)).isEqualTo("RESET LIMIT");
    assertThat(a.outcome()).isEqualTo("LIMIT");
    assertThat(a.exchange().isOpening()).isFalse();
    assertThat(a.expire(false)).isEmpty();
  }

  @Test
  void tick_busyConnection_waitsForOneMinute() {
    a.open();
    for (int i = 1; i < 75; i++) {
      assertThat(a.expire(true)).isEmpty();
    }

    assertThat(a.expire(true)).isEqualTo("RESET LIMIT");
  }

  @Test
  void tick_packIsBeingStored_waitsForStore() {
    a.open();
    a.receive(pack(1, 0, true, later));

    assertThat(a.expire(false)).isEmpty();
    assertThat(a.exchange().deadline()).isEqualTo(2 * RETRY);
  }

  @Test
  void tick_documentRemoved_closes() {
    a.open();
    a.isRemoved = true;

    assertThat(a.expire(false)).isEmpty();
    assertThat(a.outcome()).isEqualTo("closed");
  }

  @Test
  void deadline_sideOnlySends_isLonger() {
    b.isBlocked = true;
    startSending();
    assertThat(b.exchange().deadline()).isEqualTo(ACK_TIMEOUT);

    b.exchange().nextBulk(5);
    assertThat(b.exchange().deadline()).isEqualTo(5 + ACK_TIMEOUT);
    b.exchange().onCreditGranted(7);
    assertThat(b.exchange().deadline()).isEqualTo(7 + ACK_TIMEOUT);
  }

  @Test
  void deadline_sideAlsoWaitsForBlocks_isShortUntilBlocksAreStored() {
    a.add(other);
    a.open();
    a.now = 5;
    a.receive(delta(1, later, true, TipItem.none(2)));
    assertThat(a.exchange().deadline()).isEqualTo(5 + RETRY);

    a.receive(pack(1, 0, true, later));
    a.now = 7;
    a.store();
    assertThat(a.exchange().deadline()).isEqualTo(7 + ACK_TIMEOUT);
  }

  @ParameterizedTest
  @CsvSource({
    "credit, OPEN 1",
    "ack, OPEN 1",
    "block, OPEN 1",
    "empty pack, OPEN 1",
    "repeated ack, RESET LIMIT",
    "ack of unsent pack, RESET LIMIT",
    "ack of other exchange, RESET LIMIT",
    "known block, RESET LIMIT"
  })
  void tick_afterOneMinute_reopensOnlyAfterProgress(String event, String answer) {
    a.open();
    a.receive(delta(1, later, true, TipItem.none(1)));
    a.now = 60_000 * MILLI;
    switch (event) {
      case "credit" -> a.exchange().onCreditGranted(a.now);
      case "ack" -> a.receive(ack(1, 1));
      case "block" -> a.receive(pack(1, 0, false, later));
      case "empty pack" -> a.receive(pack(1, 0, false, List.of()));
      case "repeated ack" -> a.receive(ack(1, 0));
      case "ack of unsent pack" -> a.receive(ack(1, 2));
      case "ack of other exchange" -> a.receive(ack(7, 1));
      default -> a.receive(pack(1, 0, false, root));
    }
    if (!a.deliveries.isEmpty()) {
      a.store();
    }

    assertThat(a.expire(false)).isEqualTo(answer);
  }

  @Test
  void reopen_afterEarlierAnswer_startsFromScratch() {
    a.open();
    assertThat(a.receive(delta(1, root, false, TipItem.none(1)))).isEqualTo("DONE, PACK 1");
    assertThat(a.expire(false)).isEqualTo("OPEN 1");

    assertThat(a.receive(delta(3, root, false))).isEqualTo("DONE");
    assertThat(a.outcome()).isEqualTo("closed");
  }

  @Test
  void delta_ofEarlierOpen_isServedThreeTimesForEachOpen() {
    a.open();
    a.expire(false);
    assertThat(a.receive(delta(1, later, false))).isEmpty();
    assertThat(a.receive(delta(1, later, false, TipItem.none(1)))).isEqualTo("PACK 1");
    assertThat(a.receive(delta(1, later, false, TipItem.none(1)))).isEqualTo("PACK 1");

    assertThat(a.receive(delta(1, later, false, TipItem.none(1)))).isEmpty();
    assertThat(a.exchange().isOpening()).isTrue();
  }

  @Test
  void tick_exchangeBeganLate_countsTimeFromItsBeginning() {
    a.now = 100_000 * MILLI;
    b.now = a.now;
    startSending();
    Message.Intro intro = new Message.Intro(1, 0, PackedItems.of(32, new byte[32]));
    a.apply(a.exchange().pushAll(intro, a.now));

    assertThat(List.of(a.expire(false), b.expire(false))).containsOnly("OPEN 1");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, RETRY})
  void tick_blocksOfPeerArrivedElsewhere_reportsInSync(long now) {
    startCollecting();
    b.add(later);

    assertThat(b.exchange().tick(now, true))
        .singleElement()
        .isInstanceOf(ExchangeEffect.InSync.class);
  }

  // ---- opening ----

  @Test
  void open_absentDocument_closes() {
    a.isRemoved = true;

    assertThat(a.open()).isEmpty();
    assertThat(a.outcome()).isEqualTo("closed");
  }

  @Test
  void docOpen_crossesOwnOpen_smallerKeyContinues() {
    a.open();
    b.open();

    assertThat(a.receive(b.sent.get(0))).isEqualTo("RESET SUPERSEDED");
    assertThat(a.outcome()).isEqualTo("open");
    assertThat(b.receive(a.sent.get(0))).isEqualTo("DONE");
  }

  @Test
  void docOpen_repeated_isIgnored() {
    startSending();

    assertThat(b.receive(open(1, a.document))).isEmpty();
    assertThat(b.receive(open(3, a.document))).isEqualTo("PACK 2");
  }

  @Test
  void docOpen_swapsRoles_keepsCreditAndSwapsOnlyOnce() {
    a.open();
    ExchangeCredit credit = a.exchange().credit();

    assertThat(a.receive(open(1, heads(later), 3, new OpenBody.Since(5, NO_TIPS))))
        .isEqualTo("MORE list");
    assertThat(a.exchange().credit()).isNotNull().isSameAs(credit);
    assertThat(a.exchange().bulkCredit()).containsSame(credit);
    assertThat(a.exchange().blocksExpected()).isEqualTo(2);
  }

  @Test
  void docOpen_unknownForm_swapsRolesWithUsualForm() {
    b.add(authors(10, 100));

    assertThat(b.receive(open(1, heads(later), 3, new OpenBody.Since(5, NO_TIPS))))
        .isEqualTo("OPEN sketch");
  }

  @Test
  void docList_ofOtherExchange_isIgnored() {
    startCollecting();
    PackedItems tips = PackedItems.ofTips(List.of(TipItem.of(tip(later).tip())));

    assertThat(b.receive(new Message.DocList(7, true, tips))).isEmpty();
    assertThat(b.receive(new Message.DocSymbols(1, 0, new byte[30]))).isEmpty();
    assertThat(b.receive(done(1, later))).isEmpty();
    assertThat(b.receive(need(1, root))).isEmpty();
    assertThat(b.receive(new Message.DocList(1, true, tips))).isEqualTo("DELTA wants 1");
  }

  @Test
  void docMore_afterList_failsForSymbolsAndRepeatsList() {
    a.open();

    assertThat(a.receive(new Message.DocMore(7, 0, 0))).isEmpty();
    assertThat(a.receive(new Message.DocMore(1, 0, 0))).isEqualTo("LIST 1");
    assertThat(a.receive(new Message.DocMore(1, 0, 5))).isEqualTo("RESET LIMIT");
  }

  @Test
  void message_ofUnknownType_failsExchange() {
    a.open();

    assertThat(a.receive(new Message.Skipped(25))).isEqualTo("RESET UNSUPPORTED");
  }

  @Test
  void docOpen_headsNotListedAndNothingToRequest_sendsDoneBeforePacks() {
    b.add(later);
    Heads hashed = new Heads(Heads.LISTED_MAX + 1, heads(other).digests());

    assertThat(b.receive(open(1, hashed, 1, open(1, a.document).body())))
        .isEqualTo("DELTA, DONE, PACK 2");
  }

  // ---- removed and unreadable documents ----

  @Test
  void message_documentRemovedAtInitiator_resets() {
    a.open();
    a.isRemoved = true;

    assertThat(a.receive(delta(1, later, false, TipItem.none(1)))).isEqualTo("RESET NO_DOC");
    assertThat(a.outcome()).isEqualTo("closed");
  }

  @Test
  void message_documentRemovedWhileCollecting_resetsAndReleasesQuota() {
    PackedItems tips = PackedItems.ofTips(List.of(TipItem.none(1)));
    b.receive(open(1, heads(later), 3, new OpenBody.Listed(false, tips)));
    b.isRemoved = true;

    assertThat(b.receive(new Message.DocList(1, true, NO_TIPS))).isEqualTo("RESET NO_DOC");
    assertThat(b.quota.tryAcquire(1_048_576)).isTrue();
  }

  @Test
  void hasBulk_documentRemovedBeforePacks_isFalse() {
    b.isBlocked = true;
    startSending();
    assertThat(b.exchange().hasBulk()).isTrue();
    b.isRemoved = true;

    assertThat(b.exchange().hasBulk()).isFalse();
    assertThat(b.receive(ack(1, 0))).isEqualTo("RESET NO_DOC");
  }

  @Test
  void need_documentRemovedAfterPacks_isIgnored() {
    startSending();
    b.isRemoved = true;

    assertThat(b.receive(need(1, root))).isEmpty();
  }

  @Test
  void stored_documentStaysErased_endsWithoutRetry() {
    a.isRemoved = true;
    a.isErased = true;
    a.exchange().receiveAll(2, 0);
    a.receive(pack(2, 0, true, root));

    assertThat(a.report(DeliveryResult.stored(0, 0))).isEqualTo("RESET NO_DOC");
    assertThat(a.outcome()).isEqualTo("closed");
  }

  @Test
  void drop_withUnsentPacks_closesSilently() {
    b.isBlocked = true;
    startSending();

    assertThat(b.exchange().drop()).containsExactly(new ExchangeEffect.Closed(false));
    assertThat(b.exchange().hasBulk()).isFalse();
  }

  /** Makes the blocks of B unreadable while a condition holds. */
  private void corruptIf(BooleanSupplier condition) {
    b.view =
        new ForwardingDocument(b.document) {
          @Override
          public Optional<SignedBlock> block(Cid cid) {
            if (condition.getAsBoolean()) {
              throw new UnreadableDocumentException(id(), new IllegalStateException("corrupt"));
            }
            return super.block(cid);
          }
        };
  }

  @Test
  void nextBulk_blockIsUnreadable_endsAsAbsentDocument() {
    corruptIf(() -> !b.isBlocked);
    b.isBlocked = true;
    startSending();
    assertThat(b.exchange().isUnreadable()).isFalse();
    b.isBlocked = false;

    assertThat(b.apply(List.of())).isEmpty();
    assertThat(b.exchange().isUnreadable()).isTrue();
    assertThat(b.apply(b.exchange().closeUnreadable())).isEqualTo("RESET NO_DOC");
    assertThat(b.outcome()).isEqualTo("closed");
  }

  @Test
  void closeUnreadable_afterHalfHandledMessage_sendsOnlyReset() {
    corruptIf(() -> b.isBlocked);
    startSending();
    b.isBlocked = true;
    Message.Forked unknown = new Message.Forked(9, 0, PackedItems.of(12, new byte[12]));
    Message need = NeedResponse.need(1, need(1, root).digests(), NO_TIPS, List.of(unknown));

    assertThatThrownBy(() -> b.receive(need)).isInstanceOf(UnreadableDocumentException.class);
    assertThat(b.apply(b.exchange().closeUnreadable())).isEqualTo("RESET NO_DOC");
  }

  // ---- packs ----

  @ParameterizedTest
  @CsvSource({"9, UNSUPPORTED", "0, GARBAGE by the peer"})
  void pack_unreadable_failsExchange(int encoding, String outcome) {
    a.open();
    a.receive(pack(1, 0, true, new PackBody(encoding, 0, new byte[] {9}, new byte[0])));

    assertThat(a.outcome()).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource({"1024, open", "1025, LIMIT by the peer"})
  void pack_farAheadOfStoredPacks_failsExchange(long index, String outcome) {
    a.open();
    a.receive(pack(1, 0, false, List.of()));
    a.receive(pack(1, index, false, later));

    assertThat(a.outcome()).isEqualTo(outcome);
  }

  @Test
  void pack_repeated_isStoredOnceAndAcknowledgedWhenDurable() {
    a.open();
    a.receive(pack(1, 1, false, other));
    assertThat(a.store()).isEmpty();
    assertThat(a.receive(pack(1, 1, false, other))).isEmpty();
    a.receive(pack(1, 0, false, later));
    assertThat(a.receive(pack(1, 0, false, later))).isEmpty();
    a.store();

    assertThat(a.deliveries).isEmpty();
    assertThat(a.receive(pack(1, 0, false, later))).isEqualTo("ACK 2");
    assertThat(a.exchange().blocksReceived()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void pack_everySixtyFourth_isAcknowledged(boolean isEmpty) {
    a.open();
    for (int i = 0; i < 129; i++) {
      a.receive(pack(1, i, false, isEmpty ? List.of() : root));
      if (!isEmpty) {
        a.store();
      }
    }

    assertThat(ExchangeSide.describe(a.sent)).isEqualTo("OPEN 1, ACK 64, ACK 128");
  }

  @Test
  void pack_lastIsStoredBeforeEarlierPack_waitsForEarlierPack() {
    a.open();
    a.receive(pack(1, 1, true, other));
    assertThat(a.store()).isEmpty();
    a.receive(pack(1, 0, false, later));

    assertThat(a.store()).isEqualTo("DONE");
  }

  @Test
  void pack_ofEarlierExchange_isStoredBeforeDone() {
    a.open();
    a.expire(false);
    a.receive(pack(1, 0, true, later));
    assertThat(a.deliveries.element().pack()).isEqualTo(-1);

    assertThat(a.receive(delta(3, later, false))).isEmpty();
    assertThat(a.store()).isEqualTo("DONE");
    assertThat(a.exchange().blocksReceived()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"0, DONE", "1, DONE heads"})
  void done_afterBlocksFromElsewhere_statesHeads(int added, String done) {
    a.open();
    a.exchange().awaitOutsideDelivery();
    a.receive(pack(1, 0, true, later));
    assertThat(a.store()).isEmpty();

    assertThat(a.apply(a.exchange().onStored(1, -1, DeliveryResult.stored(0, added), 0)))
        .isEqualTo(done);
  }

  @Test
  void stored_refused_resetsAsBusy() {
    a.open();
    a.receive(pack(1, 0, false, later));
    a.receive(pack(1, 1, true, other));

    assertThat(a.report(DeliveryResult.refused(0))).isEqualTo("RESET BUSY");
    assertThat(a.outcome()).isEqualTo("BUSY");
    assertThat(a.exchange().isRefused()).isTrue();
    assertThat(a.report(DeliveryResult.refused(0))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, GARBAGE by the peer", "false, closed"})
  void stored_blockRejected_failsOnlyIfSenderIsAtFault(boolean isMalformed, String outcome) {
    a.open();
    a.receive(pack(1, 0, true, later));
    Rejection rejection =
        isMalformed ? new Rejection.Malformed("bad") : new Rejection.Unsupported("newer");
    a.report(new DeliveryResult(0, 0, List.of(), List.of(rejection), false));

    assertThat(a.outcome()).isEqualTo(outcome);
  }

  @Test
  void done_afterSignedDescendantWasSent_statesHeads() {
    SignedBlock descendant = after(other, 1).get(0);
    a.add(other);
    a.view =
        new ForwardingDocument(a.document) {
          @Override
          public List<Cid> vouchers(Cid cid) {
            return cid.equals(tip(other).cid()) ? List.of(descendant.block().cid()) : List.of();
          }

          @Override
          public Optional<SignedBlock> block(Cid cid) {
            return super.block(cid).or(() -> Optional.of(descendant));
          }
        };
    a.open();
    assertThat(a.receive(delta(1, later, true, TipItem.none(2)))).isEqualTo("PACK 2");
    a.receive(pack(1, 0, true, later));

    assertThat(a.store()).isEqualTo("DONE heads");
  }

  @Test
  void pack_atSideThatAcceptsNone_isDroppedButEndsTheWait() {
    a.flow = Flow.OUT;
    a.open();
    a.receive(delta(1, later, true, TipItem.none(1)));
    a.receive(pack(7, 0, true, later));
    assertThat(a.exchange().deadline()).isEqualTo(RETRY);

    assertThat(a.receive(pack(1, 0, true, later))).isEmpty();
    assertThat(a.deliveries).isEmpty();
    assertThat(a.exchange().deadline()).isEqualTo(ACK_TIMEOUT);
  }

  // ---- missing blocks ----

  @Test
  void announcedHeads_neverArrive_areRequestedTwice() {
    a.open();

    assertThat(a.receive(delta(1, later, false))).isEqualTo("NEED digests 1");
    assertThat(a.exchange().blocksExpected()).isEqualTo(later.size() - root.size());
    assertThat(a.receive(ack(1, 0))).isEmpty();
    assertThat(a.receive(pack(1, 0, true, List.of()))).isEqualTo("NEED digests 1");
    assertThat(a.receive(pack(1, 1, true, List.of()))).isEqualTo("RESET LIMIT");
    assertThat(a.outcome()).isEqualTo("LIMIT by the peer");
  }

  @Test
  void need_addsBlocks_allowsFurtherRequests() {
    a.open();
    a.receive(delta(1, later, false));
    for (int i = 0; i < 3; i++) {
      a.receive(pack(1, i, true, chain(10 + i, 1)));
      assertThat(a.store()).isEqualTo("NEED digests 1");
    }
  }

  @Test
  void missingParent_notSuppliedByPeer_isRequestedOnce() {
    a.open();
    a.receive(pack(1, 0, true, later.subList(1, 2)));

    assertThat(a.store()).isEqualTo("NEED digests 1");
    assertThat(a.receive(pack(1, 1, true, List.of()))).isEqualTo("DONE heads");
  }

  @Test
  void done_withUnknownHeadsAndNoPacks_isFaultOfPeer() {
    a.open();

    assertThat(a.receive(done(7, later))).isEmpty();
    assertThat(a.receive(done(1, later))).isEqualTo("RESET LIMIT");
    assertThat(a.outcome()).isEqualTo("LIMIT by the peer");
  }

  @ParameterizedTest
  @CsvSource({"true, again, ''", "false, open, NEED digests 1"})
  void done_announcedHeadsAreMissing_reopensOnlyAfterProgress(
      boolean addsBlock, String outcome, String answer) {
    a.open();
    a.receive(delta(1, later, true));
    a.receive(done(1, later));
    a.receive(pack(1, 0, true, addsBlock ? other : root));

    assertThat(a.store()).isEqualTo(answer);
    assertThat(a.outcome()).isEqualTo(outcome);
  }

  @Test
  void done_peerHasGainedBlocks_asksForAnotherExchange() {
    startSending();

    assertThat(b.receive(done(1, other))).isEqualTo("DONE");
    assertThat(b.outcome()).isEqualTo("again");
  }

  @Test
  void need_afterDone_retractsDoneAndIsServed() {
    a.add(other);
    a.open();
    a.receive(delta(1, later, true));
    a.receive(done(1, later));
    assertThat(a.exchange().isPeerComplete()).isTrue();

    assertThat(a.receive(need(1, List.of(other.get(0), later.get(0))))).isEqualTo("PACK 1");
    assertThat(a.exchange().isPeerComplete()).isFalse();
  }

  @Test
  void need_digestsAtSideThatSendsNone_isNotAnswered() {
    a.flow = Flow.IN;
    a.open();
    a.receive(delta(1, later, true));

    assertThat(a.receive(need(1, root))).isEmpty();
    assertThat(a.receive(need(1, emptyList(1)))).isEqualTo("PACK 0");
  }

  @Test
  void delta_sideHasStoppedSendingSinceOpen_isAnsweredByEmptyPack() {
    a.open();
    a.flow = Flow.IN;

    assertThat(a.receive(delta(1, later, true, TipItem.none(1)))).isEqualTo("PACK 0");
  }

  @Test
  void fork_peerRequestsNothing_withholdsPacksUntilLastPackOfAnswer() {
    a.add(other);
    a.open();
    assertThat(a.receive(delta(1, later, false, new TipItem(1, 1, 5), TipItem.none(2))))
        .isEqualTo("NEED list 1");

    assertThat(a.receive(pack(1, 0, false, later))).isEmpty();
    assertThat(a.receive(pack(1, 1, true, List.of()))).isEqualTo("PACK 1");
  }

  @Test
  void need_sameAuthorNineTimes_isAnsweredByEmptyPackUntilNextOpen() {
    startSending();
    for (int i = 0; i < 8; i++) {
      assertThat(b.receive(need(1, emptyList(1)))).isEqualTo("PACK 3");
    }
    assertThat(b.receive(need(1, emptyList(1)))).isEqualTo("PACK 0");

    b.receive(open(3, a.document));
    assertThat(b.receive(need(3, emptyList(1)))).isEqualTo("PACK 3");
  }

  @Test
  void need_unknownForm_failsExchange() {
    startSending();

    assertThat(b.receive(need(1, new Message.Forked(1, 2, emptyList(1).entries()))))
        .isEqualTo("RESET UNSUPPORTED");
  }

  // ---- acknowledgements and live pushes ----

  @Test
  void ack_coversAllPacks_closesExchange() {
    startSending();

    assertThat(b.receive(ack(1, 0))).isEqualTo("DONE");
    assertThat(b.outcome()).isEqualTo("open");
    assertThat(b.receive(ack(1, 1))).isEmpty();
    assertThat(b.results).containsExactly(new ExchangeEffect.Closed(false));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ack_statesOrOmitsLocalHeads_reportsInSync(boolean statesHeads) {
    a.add(later);
    a.open();
    a.receive(delta(1, root, true));
    a.receive(
        new Message.Ack(1, 0, Optional.of(heads(later).digests()).filter(any -> statesHeads)));

    assertThat(a.results).singleElement().isInstanceOf(ExchangeEffect.InSync.class);
  }

  @Test
  void defersPushes_untilPacksAreSent() {
    a.open();
    assertThat(a.exchange().defersPushes()).isTrue();
    startCollecting();
    assertThat(b.exchange().defersPushes()).isTrue();
    assertThat(b.exchange().covers(BlockHeader.of(tip(later)))).isFalse();

    b.isBlocked = true;
    b.add(later);
    b.receive(open(3, a.document));
    assertThat(b.exchange().defersPushes()).isTrue();
    assertThat(b.exchange().covers(BlockHeader.of(tip(later)))).isTrue();
    assertThat(b.exchange().covers(BlockHeader.of(tip(root)))).isFalse();
    b.exchange().nextBulk(0);
    assertThat(b.exchange().defersPushes()).isFalse();
  }

  @Test
  void endedHeads_lateDone_identifiesHeadsOfPeer() {
    b.add(later);
    run();
    AnnouncedHeads heads = a.exchange().endedHeads();
    assertThat(heads.matchesPeer(a.document.heads())).isFalse();

    heads.recordDone((Message.Done) b.last());
    assertThat(heads.matchesPeer(a.document.heads())).isTrue();
    assertThat(b.exchange().endedHeads().offered()).isEmpty();
  }
}
