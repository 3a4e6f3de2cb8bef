package dev.pleach.dag.sync.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sketch.internal.Sketch;
import dev.pleach.dag.sketch.internal.SketchItem;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sync.internal.Flow;
import dev.pleach.dag.sync.internal.LinkMonitor;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PeerSession;
import dev.pleach.dag.sync.internal.TestReplica;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which side begins a scope comparison, by which method, and when. */
class ComparisonStartTest {
  private final ScriptedPeer peer = new ScriptedPeer();
  private final FakeScope ours = peer.ours;
  private final FakeScope theirs = peer.theirs;

  @ParameterizedTest
  @CsvSource({
    "true, 2, 3, SCOPE_LIST 1 items=2 last",
    "false, 2, 3, SCOPE_LIST 2 items=2 last",
    "false, 3, 3, SCOPE_LIST 2 items=3 last",
    "false, 100, 101, SCOPE_LIST 2 items=100 last",
    "false, 101, 101, SCOPE_SKETCH 2 symbols=64",
    "false, 120, 160, SCOPE_SKETCH 2 symbols=64",
    "false, 160, 120, SCOPE_SKETCH 2 symbols=64",
    "false, 120, 161, SCOPE_LIST 2 items=120 last"
  })
  void hello_sessionHasToBegin_beginsAtOnce(
      boolean isDialler, int ourCount, int theirCount, String expected) {
    peer.isSessionDialler = isDialler;
    ours.putAll(1, ourCount, 1);
    theirs.putAll(1, theirCount, 2);
    peer.connect();
    peer.assertOutputs(expected);
  }

  @ParameterizedTest
  @CsvSource({"true, 3, 2", "false, 3, 2", "true, 3, 3", "true, 120, 160", "false, 161, 120"})
  void hello_peerHasToBegin_onlyRepeatsTheClaim(boolean isDialler, int ourCount, int theirCount) {
    peer.isSessionDialler = isDialler;
    ours.putAll(1, ourCount, 1);
    theirs.putAll(1, theirCount, 2);
    peer.connect();
    peer.assertOutputsAfter(1_000, "DIGEST");
    peer.assertOutputsAfter(2_000, "DIGEST");
    peer.assertOutputsAfter(3_000, "DIGEST");
    peer.assertOutputsAfter(3_000, "DIGEST");
  }

  @Test
  void hello_subscriberWithMoreDocuments_lists() {
    peer.replica.isSubscriber = true;
    ours.putAll(1, 2, 1);
    theirs.put(1, 1);
    peer.connect();
    peer.assertOutputs("SCOPE_LIST 1 items=2 last");
  }

  @Test
  void hello_scopeChangedSinceOwnHello_sendsTheNewClaim() {
    theirs.putAll(1, 3, 1);
    peer.start();
    ours.put(1, 1);
    peer.sendHello(List.of(), theirs);
    peer.assertOutputs("HELLO", "DIGEST");
  }

  @Test
  void hello_scopeBecameEqualSinceOwnHello_sendsTheNewClaim() {
    theirs.put(1, 1);
    peer.start();
    ours.put(1, 1);
    peer.sendHello(List.of(), theirs);
    peer.assertOutputs("HELLO", "in sync", "DIGEST");
  }

  @Test
  void hello_announcedSketchIsLost_sendsTheClaimInsteadOfASketch() {
    peer.random = 1_900 * ScriptedPeer.MILLI; // The usual repetition of the claim takes 2.9 s.
    peer.isSessionDialler = false;
    ours.putAll(1, 101, 1);
    theirs.putAll(1, 101, 2);
    peer.start();
    peer.sendHello(List.of(theirs), theirs);
    peer.assertOutputs("HELLO");
    peer.assertOutputsAfter(2_000, "DIGEST");
  }

  @Test
  void start_scopeChangedSinceAgreement_sendsSketchBeforeThePeersHello() {
    peer.replica.rememberAgreement(ours.putAll(1, 100, 1), 0);
    ours.put(101, 1);
    peer.start();
    peer.assertOutputs("HELLO following=1", "SCOPE_SKETCH 1 symbols=64");

    peer.sendHello(List.of(), theirs.putAll(1, 100, 1));
    peer.assertNoOutput();
    peer.sendDiff(1, true, 1, 101);
    peer.assertOutputs("PACK doc=101 blocks=1");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a listener, false, BOTH, 101, 2",
    "a one-way scope, true, OUT, 101, 2",
    "a small scope, true, BOTH, 100, 2",
    "an unchanged scope, true, BOTH, 101, 1"
  })
  void start_otherCases_sendsNoSketchWithHello(
      String name, boolean isDialler, Flow flow, int count, int blocks) {
    peer.isSessionDialler = isDialler;
    peer.replica.flow = flow;
    peer.replica.rememberAgreement(ours.putAll(1, count, 1), 0);
    ours.put(1, blocks);
    peer.start();
    assertThat(peer.takeOutputs()).as(name).containsExactly("HELLO");
  }

  @Test
  void start_65ChangedScopes_sendsSketchOf64() {
    for (int i = 0; i < 65; i++) {
      FakeScope scope = peer.replica.join("scope " + i);
      peer.replica.rememberAgreement(scope, 0);
      scope.putAll(1, 101, 1);
    }
    peer.start();
    assertThat(peer.takeOutputs()).hasSize(2).contains("HELLO following=64");
  }

  @ParameterizedTest
  @CsvSource({
    "3, 3, SCOPE_LIST 1 items=3 last",
    "3, 4, SCOPE_LIST 1 items=3 last",
    "120, 101, SCOPE_SKETCH 1 symbols=64"
  })
  void digest_differs_receiverBegins(int ourCount, int theirCount, String expected) {
    peer.connectInSync(ourCount);
    theirs.put(1, 2);
    peer.sendDigestWithCount(theirs, theirCount);
    peer.assertOutputs(expected);
    peer.sendDigestWithCount(theirs, theirCount);
    peer.assertNoOutput();
  }

  @Test
  void digest_peerHasFewerDocuments_answersEachDigestAndRepeatsTheClaim() {
    peer.connectInSync(3);
    ours.put(4, 1);
    peer.sendDigest(theirs);
    peer.sendDigest(theirs);
    peer.assertOutputs("DIGEST", "DIGEST");
    peer.assertOutputsAfter(1_000, "DIGEST");
  }

  @Test
  void digest_equalAfterDifference_stopsRepeatingTheClaim() {
    ours.putAll(1, 2, 1);
    theirs.put(1, 1);
    peer.connect();
    peer.sendDigest(theirs.put(2, 1));
    peer.assertOutputs("in sync");
    peer.advance(10_000);
    peer.assertNoOutput();
  }

  @Test
  void digest_65LargeScopesDiffer_sendsStreamsOf64And1() {
    FakeScope[] scopes = new FakeScope[65];
    for (int i = 0; i < scopes.length; i++) {
      peer.replica.join("scope " + i).putAll(1, 101, 1);
      scopes[i] = new FakeScope("scope " + i).putAll(1, 101, 2);
    }
    peer.connect();
    peer.sendDigest(scopes);
    assertThat(peer.received(Message.ScopeSketch.class))
        .extracting(sketch -> sketch.scopeTags().size())
        .containsExactlyInAnyOrder(64, 1);
  }

  @ParameterizedTest
  @CsvSource({"3, SCOPE_LIST 3 items=3 last", "101, SCOPE_SKETCH 3 symbols=64"})
  void digest_soonAfterOwnComparison_waitsOneSecond(int count, String expected) {
    peer.connectInSync(count);
    peer.sendDigest(theirs.put(1, 2));
    peer.sendDiff(1, true, 0);
    peer.takeOutputs();
    peer.advance(999);
    peer.sendDigest(theirs);
    peer.assertOutputsAfter(1, "DIGEST");
    peer.sendDigest(theirs);
    peer.assertOutputs(expected);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void digest_soonAfterAnsweredComparison_sendsTheClaimWhenTheDelayEnds(boolean isSketch) {
    peer.connectInSync(3);
    if (isSketch) {
      peer.sendSketch(2, 0, 64);
    } else {
      peer.sendList(2);
    }
    peer.takeOutputs();
    peer.sendDigest(theirs.put(1, 2));
    peer.assertOutputs("SCOPE_LIST 1 items=3 last"); // Equal digests have reset the delay.
    peer.sendDiff(1, true, 0);

    ours.erased.add(4);
    theirs.put(1, 1).put(4, 1);
    if (isSketch) {
      peer.sendSketch(4, 0, 64);
    } else {
      peer.sendList(4);
    }
    peer.advance(1_500); // The second comparison without equality has doubled the delay to 2 s.
    peer.takeOutputs();
    peer.sendDigest(theirs);
    peer.assertOutputsAfter(500, "DIGEST");
  }

  @Test
  void digest_unknownForm_isMalformed() {
    peer.connectInSync(1);
    peer.send(new Message.ScopeDigests(5, List.of()));
    peer.assertOutputs("fault GRAVE GARBAGE", "ERR GARBAGE");
  }

  @Test
  void digest_sumOfKnownClaims_repeatsTheClaims() {
    peer.connectInSync(1);
    Message.ScopeClaim sum = new Message.ScopeClaim(peer.tag(theirs), 1, theirs.digest());
    peer.send(new Message.ScopeDigests(Message.FORM_SUM, List.of(sum)));
    peer.assertOutputs("in sync");
  }

  @Test
  void digest_sketchOfEqualClaims_reportsTheScopeInSync() {
    peer.connectInSync(1);
    Sketch sketch =
        new Sketch(SketchKind.DOCUMENTS, SketchKey.of(ScriptedPeer.NONCE.bytes()), 0, 64);
    sketch.add(SketchItem.of(peer.tag(theirs).high(), peer.claim(theirs, 1).digest().high()));
    Message.ClaimSketch claims = new Message.ClaimSketch(1, sketch.symbols().bytes(1));
    peer.send(new Message.ScopeDigests(Message.FORM_SKETCH, List.of(), Optional.of(claims)));
    peer.assertOutputs("in sync");
  }

  @Test
  void digest_afterLivePush_isDeferredUpToFourTimes() {
    peer.connectInSync(3);
    ours.put(1, 2);
    SignedBlock block = SignedBlock.sign(FakeScope.block(2).block(), TestReplica.keyOf("alice"));
    peer.input((session, now) -> session.appended(FakeScope.documentId(1), List.of(block), now));
    peer.assertOutputs("PUSH");
    theirs.put(2, 2);
    for (int i = 0; i < 4; i++) {
      peer.advance(400);
      peer.sendDigest(theirs);
    }
    assertThat(peer.takeOutputs()).containsOnly("DIGEST");
    peer.sendDigest(theirs);
    peer.assertOutputs("SCOPE_LIST 1 items=3 last");
  }

  @Test
  void digest_duringTransfer_waitsForTheAnswerToAProbe() {
    LinkMonitor link = receiveDigestDuringTransfer();
    peer.advance(500);
    peer.assertNoOutput();
    long probe = link.pollProbe().orElseThrow();
    peer.input((session, now) -> link.onProbeAnswered(probe, now));
    peer.advance(1);
    peer.assertOutputs("SCOPE_LIST 1 items=3 last");
  }

  @Test
  void digest_transferMakesScopesEqual_needsNoProbe() {
    LinkMonitor link = receiveDigestDuringTransfer();
    ours.put(1, 2);
    peer.sendDigest(theirs);
    peer.advance(500);
    peer.assertOutputs("in sync", "DIGEST");
    assertThat(link.pollProbe()).isEmpty();
  }

  private LinkMonitor receiveDigestDuringTransfer() {
    peer.connectInSync(3);
    LinkMonitor link = peer.session().linkMonitor();
    link.probeWhile(() -> true);
    peer.input((session, now) -> link.recordReceived(new byte[100_000], now));
    peer.sendDigest(theirs.put(1, 2));
    return link;
  }

  @Test
  void digest_subscriberWithMoreDocuments_lists() {
    peer.replica.isSubscriber = true;
    peer.connectInSync(3);
    ours.put(4, 1);
    peer.sendDigest(theirs);
    peer.assertOutputs("SCOPE_LIST 1 items=4 last");
  }

  @Test
  void digest_subsetWithFewerDocuments_answersAtMostEvery100Milliseconds() {
    ours.isSubset = true;
    peer.connectInSync(3);
    peer.sendDigest(theirs.put(4, 1));
    peer.assertOutputs("DIGEST");
    peer.assertOutputsAfter(1_000, "DIGEST");
    peer.sendDigest(theirs);
    peer.sendDigest(theirs);
    peer.assertOutputs("DIGEST");
    peer.assertOutputsAfter(100, "DIGEST");
  }

  @Test
  void compare_equalAndDifferingScope_reportsOneAndClaimsTheOther() {
    peer.connectInSync(3);
    peer.input(PeerSession::compare);
    peer.assertOutputs("in sync");
    ours.put(4, 1);
    peer.input(PeerSession::compare);
    peer.assertOutputs("DIGEST");
  }

  @Test
  void refresh_viewListsOtherDocuments_sendsAndRepeatsTheClaim() {
    peer.connectInSync(3);
    ours.put(1, 2);
    peer.input((session, now) -> session.refresh(ours.id(), now));
    peer.assertOutputs("DIGEST");
    peer.assertOutputsAfter(1_000, "DIGEST");
  }

  @Test
  void refresh_viewBecameEqual_sendsTheClaim() {
    ours.putAll(1, 3, 1);
    theirs.putAll(1, 3, 2);
    peer.connect();
    ours.putAll(1, 3, 2);
    peer.input((session, now) -> session.refresh(ours.id(), now));
    peer.assertOutputs("DIGEST", "in sync");
  }

  @Test
  void refresh_flowIsAllowedAgain_beginsComparison() {
    peer.replica.flowLimit = Flow.NONE;
    theirs.put(1, 1);
    peer.connect();
    peer.takeOutputs();
    peer.replica.flowLimit = Flow.BOTH;
    peer.input((session, now) -> session.refresh(ours.id(), now));
    peer.assertOutputs("SCOPE_LIST 1 last");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_scopeThatThePeerHasClaimed_sendsClaimAndList(boolean namesScope) {
    peer.connectInSync(1);
    peer.sendDigest(new FakeScope("notes").put(9, 1));
    notifyChange(peer.replica.join("notes"), namesScope);
    peer.assertOutputs("DIGEST", "SCOPE_LIST 1 last");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leave_duringComparisonAndExchange_resetsBoth(boolean namesScope) {
    peer.connectInSync(3);
    theirs.put(1, 2);
    peer.sendListPart(2, 0, false, 1);
    peer.assertOutputs("DOC_OPEN doc=1");

    notifyChange(new FakeScope("notes"), namesScope);
    peer.assertNoOutput();

    peer.replica.leave(ours);
    notifyChange(ours, namesScope);
    peer.assertOutputs("RESET 1 NO_DOC", "RESET 2 DENIED");
    peer.assertIdle();
  }

  private void notifyChange(FakeScope scope, boolean namesScope) {
    if (namesScope) {
      peer.input((session, now) -> session.scopeChanged(scope.id(), now));
    } else {
      peer.input(PeerSession::scopesChanged);
    }
  }

  @Test
  void comparisonEnds_scopeChangedMeanwhile_sendsTheNewClaim() {
    peer.connectInSync(3);
    peer.sendDigest(theirs.put(1, 2));
    peer.takeOutputs();
    ours.put(2, 2);
    peer.sendDiff(1, true, 0);
    peer.assertOutputs("DIGEST");
  }

  @Test
  void comparisonEnds_pushedBlocksMadeScopesEqual_confirmsTheBlocksWithTheClaim() {
    peer.connectInSync(3);
    peer.sendDigest(theirs.put(1, 2));
    peer.takeOutputs();
    byte[] author = TestReplica.keyOf("bob").publicKey().bytes();
    byte[] firstBlock = {2, 1, 1, 0}; // a compact record with a payload of one byte
    byte[] body = ByteBuffer.allocate(37).put((byte) 1).put(author).put(firstBlock).array();
    Optional<DocumentId> document = Optional.of(FakeScope.documentId(1));
    peer.send(new Message.Pack(0, document, Optional.empty(), 0, true, 1, 0, body, new byte[0]));
    peer.sendDiff(1, true, 0);
    ours.put(1, 2);
    peer.completeDelivery();
    peer.assertOutputs("in sync", "DIGEST");
  }

  @Test
  void audit_every64thRound_sendsSketchUnderFreshKey() {
    peer.options = peer.options.withDigestIntervalNanos(2_000 * ScriptedPeer.MILLI);
    peer.connectInSync(3);
    for (int xid : new int[] {1, 3}) {
      peer.advance(63_000);
      assertThat(peer.takeOutputs()).hasSize(63).containsOnly("DIGEST");
      peer.assertOutputsAfter(1_000, "DIGEST", "SCOPE_SKETCH " + xid + " symbols=64 fresh");
      peer.sendDiff(xid, true, 0);
      peer.assertOutputs("in sync");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"IN", "NONE"})
  void audit_leaderOrNoFlow_sendsNoSketch(Flow flow) {
    peer.options = peer.options.withDigestIntervalNanos(2_000 * ScriptedPeer.MILLI);
    peer.replica.flow = flow;
    peer.connectInSync(3);
    peer.advance(65_000);
    assertThat(peer.takeOutputs()).containsOnly("DIGEST");
  }

  @Test
  void audit_duringComparison_waitsForTheNextRound() {
    peer.options = peer.options.withDigestIntervalNanos(2_000 * ScriptedPeer.MILLI);
    peer.connectInSync(3);
    peer.advance(63_000);
    peer.takeOutputs();
    peer.sendListPart(2, 0, false, 1);
    peer.advance(1_000);
    peer.sendListPart(2, 1, true, 2, 3);
    peer.assertOutputs("SCOPE_DIFF 2 last", "in sync");
    peer.assertOutputsAfter(1_000, "DIGEST", "SCOPE_SKETCH 1 symbols=64 fresh");
  }
}
