package dev.pleach.dag.sync.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.MessageCodec;
import dev.pleach.dag.sync.internal.PeerSession;
import dev.pleach.dag.sync.internal.ScopeAgreement;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the side that sends a SCOPE_SKETCH, and the size of its first batch of symbols. */
class SketchSendingTest {
  private final ScriptedPeer peer = new ScriptedPeer();
  private final FakeScope ours = peer.ours;
  private final FakeScope theirs = peer.theirs;

  /** Makes the session send a sketch of 120 documents under xid 1. */
  private void requestSketch() {
    peer.connectInSync(120);
    peer.sendDigest(theirs.put(1, 2));
    peer.assertOutputs("SCOPE_SKETCH 1 symbols=64");
  }

  /** Asserts that the last sketch describes the current documents of the session. */
  private void assertLastSketchIsCurrent() {
    List<Message.ScopeSketch> sketches = peer.received(Message.ScopeSketch.class);
    Message.ScopeSketch last = sketches.get(sketches.size() - 1);
    Symbols symbols = Transcript.symbolsOf(last);
    assertThat(last.documents()).isEqualTo(ours.documentCount());
    assertThat(last.epochs()).containsExactly(0L);
    assertThat(symbols)
        .isEqualTo(
            ScriptedPeer.symbolsOf(List.of(ours), last.key(), symbols.from(), symbols.count()));
  }

  @Test
  void scopeMore_nextRange_sendsExactlyThatRange() {
    requestSketch();
    assertLastSketchIsCurrent();
    peer.send(new Message.ScopeMore(1, 64, 16));
    peer.assertOutputs("SCOPE_SKETCH 1 from=64 symbols=16");
    assertLastSketchIsCurrent();
    assertThat(ours.computedSymbols).endsWith(64, 16);
    peer.send(new Message.ScopeMore(1, 0, 8));
    peer.assertOutputs("SCOPE_SKETCH 1 symbols=8");
  }

  @Test
  void scopeMore_documentsHaveChanged_restartsWithAllRequestedSymbols() {
    requestSketch();
    ours.put(121, 1);
    peer.send(new Message.ScopeMore(1, 64, 16));
    peer.assertOutputs("SCOPE_SKETCH 1 symbols=80");
    assertLastSketchIsCurrent();
  }

  @Test
  void scopeMore_upToTheLimit_isServedAndBeyondTheLimitIsReset() {
    requestSketch();
    peer.send(new Message.ScopeMore(1, 64, 960));
    peer.assertOutputs("SCOPE_SKETCH 1 from=64 symbols=960");
    peer.send(new Message.ScopeMore(1, 1_024, 1));
    peer.assertOutputs("RESET 1 LIMIT");
    peer.assertIdle();
  }

  @Test
  void scopeMore_moreThan4096Symbols_grantsCreditForTheExpectedDocuments() {
    requestSketch();
    peer.sendDigestWithCount(theirs, 20_000);
    peer.send(new Message.ScopeMore(1, 64, 4_096));
    peer.assertOutputs("SCOPE_SKETCH 1 from=64 symbols=4096");
    peer.send(new Message.ScopeMore(1, 4_160, 4_097));
    peer.assertOutputs("SCOPE_SKETCH 1 from=4160 symbols=4097", "CREDIT 0 bytes=" + 4_097 * 512);
  }

  @Test
  void scopeMore_beyondTheCreditOfTheExchange_waitsForCredit() {
    requestSketch();
    peer.sendDigestWithCount(theirs, 200_000);
    peer.send(new Message.ScopeMore(1, 64, 55_000));
    assertThat(sentSymbols()).isBetween(40_000, 50_000); // A symbol has about 25 bytes.
    peer.send(new Message.Credit(1, 1 << 20));
    assertThat(sentSymbols()).isEqualTo(55_064);
  }

  private int sentSymbols() {
    List<Message.ScopeSketch> sketches = peer.received(Message.ScopeSketch.class);
    return Transcript.symbolsOf(sketches.get(sketches.size() - 1)).end();
  }

  @Test
  void scopeMore_inTwoComparisons_sharesABufferOf262144Symbols() {
    FakeScope ourNotes = peer.replica.join("notes").putAll(201, 320, 1);
    requestSketch();
    peer.sendDigestWithCount(theirs, 1_000_000);
    peer.sendDigest(new FakeScope("notes").putAll(201, 320, 2));
    peer.sendDigestWithCount(new FakeScope("notes"), 1_000_000);

    peer.send(new Message.ScopeMore(1, 64, 300_000)); // The credit ends after about 40,000 symbols.
    assertThat(ours.computedSymbols).endsWith(64, 262_144);
    peer.send(new Message.ScopeMore(3, 64, 5_000));
    assertThat(ourNotes.computedSymbols).endsWith(4_096, 904);
    peer.sendReset(1, ErrorCode.BUSY);
    peer.send(new Message.ScopeMore(3, 5_064, 5_000));
    assertThat(ourNotes.computedSymbols).endsWith(904, 5_000);
  }

  @Test
  void sketch_smallPackSizeAndManyScopes_keepsEachMessageWithinThePackSize() {
    peer.options = peer.options.withPackBytesMax(1_024);
    FakeScope[] scopes = new FakeScope[32];
    for (int i = 0; i < scopes.length; i++) {
      peer.replica.join("scope " + i).putAll(1, 101, 1);
      scopes[i] = new FakeScope("scope " + i).putAll(1, 101, 2);
    }
    peer.connect();
    peer.sendDigest(scopes);
    assertThat(sentSymbols()).isEqualTo(64);
    assertThat(peer.received(Message.ScopeSketch.class))
        .allMatch(sketch -> MessageCodec.encode(sketch).length <= 1_024);
  }

  @Test
  void sketch_waitsForCredit_timeoutStartsWithEachRequest() {
    peer.credit = 0;
    peer.connectInSync(120);
    peer.sendDigest(theirs.put(1, 2));
    peer.advance(2_000);
    peer.send(new Message.Credit(0, 1));
    peer.assertOutputs("SCOPE_SKETCH 1 symbols=64");
    peer.advance(2_000);
    peer.send(new Message.ScopeMore(1, 64, 16));
    peer.advance(2_000);
    peer.send(new Message.Credit(0, 10_000));
    peer.assertOutputs("SCOPE_SKETCH 1 from=64 symbols=16");
  }

  @Test
  void scopeMore_countZero_replacesTheSketchWithTheList() {
    requestSketch();
    peer.send(new Message.ScopeMore(1, 0, 0));
    peer.assertOutputs("SCOPE_LIST 3 items=120 last");
    peer.assertOutputsAfter(2_400, "SCOPE_LIST 3 items=120 last");
  }

  @Test
  void sketch_unanswered_restartsWithTheFirstBatch() {
    requestSketch();
    peer.advance(1_000);
    peer.send(new Message.ScopeMore(1, 64, 16));
    peer.takeOutputs();
    peer.advance(1_000);
    peer.sendDiff(1, false, 0);
    peer.assertOutputsAfter(1_400, "SCOPE_SKETCH 1 symbols=64");
  }

  @Test
  void sketch_sentLate_timeoutStartsWhenTheSketchIsSent() {
    peer.connectInSync(120);
    peer.session().blocked();
    peer.sendDigest(theirs.put(1, 2));
    peer.advance(2_000);
    peer.input(PeerSession::writable);
    peer.assertOutputs("SCOPE_SKETCH 1 symbols=64");
    peer.assertOutputsAfter(2_400, "SCOPE_SKETCH 1 symbols=64");
  }

  @Test
  void reset_unknownEpoch_beginsAgainUnderAFreshKeyOnceAMinute() {
    requestSketch();
    peer.sendReset(1, ErrorCode.UNSUPPORTED);
    peer.assertOutputs("SCOPE_SKETCH 3 symbols=64 fresh");
    assertLastSketchIsCurrent();
    peer.sendReset(3, ErrorCode.BUSY);

    peer.advance(59_999);
    peer.takeOutputs();
    peer.sendDigest(theirs);
    peer.sendReset(5, ErrorCode.UNSUPPORTED);
    peer.assertOutputs("SCOPE_SKETCH 5 symbols=64");

    peer.sendDigest(ours); // Equal digests reset the delay between comparisons.
    peer.advance(1);
    peer.sendDigest(theirs);
    peer.sendReset(7, ErrorCode.UNSUPPORTED);
    peer.assertOutputs("in sync", "SCOPE_SKETCH 7 symbols=64", "SCOPE_SKETCH 9 symbols=64 fresh");
  }

  @Test
  void reset_otherCode_onlyEndsTheComparison() {
    requestSketch();
    peer.sendReset(1, ErrorCode.BUSY);
    peer.assertNoOutput();
    peer.assertIdle();
  }

  @Test
  void reset_freshKeyIsUnsupported_doesNotTryAnotherKey() {
    requestSketch();
    peer.sendReset(1, ErrorCode.UNSUPPORTED);
    peer.session().blocked(); // A blocked connection keeps the comparison open for a minute.
    peer.advance(60_000);
    peer.input(PeerSession::writable);
    peer.takeOutputs();
    peer.sendReset(3, ErrorCode.UNSUPPORTED);
    peer.assertNoOutput();
  }

  // ---- the size of the first batch, which is 1.5 times the expected difference plus 16 ----

  /** Answers a comparison, and makes the session begin the next comparison. */
  private void answerAndCompareAgain(long xid, long found, FakeScope... scopes) {
    peer.sendDiff(xid, true, found);
    peer.advance(10_000);
    peer.takeOutputs();
    peer.sendDigest(scopes);
  }

  @Test
  void firstBatch_afterComparisons_followsTheMovingAverageOfTheDifferences() {
    requestSketch();
    answerAndCompareAgain(1, 200, theirs);
    peer.assertOutputs("SCOPE_SKETCH 3 symbols=316");
    answerAndCompareAgain(3, 600, theirs);
    peer.assertOutputs("SCOPE_SKETCH 5 symbols=466");
    answerAndCompareAgain(5, 0, theirs);
    peer.assertOutputs("SCOPE_SKETCH 7 symbols=466");

    ours.put(1, 2);
    peer.sendDiff(7, true, 0);
    assertThat(peer.replica.agreements.get(ours.id()).average()).isEqualTo(300);
  }

  @Test
  void firstBatch_twoScopesInOneStream_dividesTheDifferenceBetweenTheScopes() {
    peer.replica.join("notes").putAll(201, 320, 1);
    FakeScope theirNotes = new FakeScope("notes").putAll(201, 320, 2);
    ours.putAll(1, 120, 1);
    theirs.putAll(1, 120, 2);
    peer.isSessionDialler = false;
    peer.start();
    peer.sendHello(List.of(), theirs, theirNotes);
    peer.assertOutputs("HELLO", "SCOPE_SKETCH 2 symbols=64");
    answerAndCompareAgain(2, 200, theirs);
    peer.assertOutputs("SCOPE_SKETCH 4 symbols=166");
  }

  @Test
  void firstBatch_localChangesSinceAgreement_countTwiceUntilTheyAreCompared() {
    peer.connectInSync(120);
    Symbols agreed = ours.symbols(0, 256);
    double changed = ours.putAll(1, 30, 2).symbols(0, 256).minus(agreed).estimate();
    peer.sendDigest(theirs);
    peer.assertOutputs("SCOPE_SKETCH 1 symbols=" + (int) Math.ceil(1.5 * 2 * changed + 16));
    answerAndCompareAgain(1, 60, theirs);
    peer.assertOutputs("SCOPE_SKETCH 3 symbols=106");
  }

  @Test
  void agreement_ofLargeScope_isStoredOnceForEachDigest() {
    peer.connectInSync(100);
    assertThat(peer.replica.agreements).isEmpty();
    ours.put(101, 1);
    peer.sendDigest(theirs.put(101, 1));
    assertThat(peer.replica.agreements.remove(ours.id()))
        .isEqualTo(new ScopeAgreement(ours.digest(), 0, ours.symbols(0, 256)));
    peer.sendDigest(theirs);
    assertThat(peer.replica.agreements).isEmpty();
  }
}
