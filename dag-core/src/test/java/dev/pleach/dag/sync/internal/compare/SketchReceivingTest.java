package dev.pleach.dag.sync.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.Flow;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.Sum128;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the side that receives and decodes a SCOPE_SKETCH. */
class SketchReceivingTest {
  private static final byte[] MALFORMED = {1, 2, 3};

  private final ScriptedPeer peer = new ScriptedPeer();
  private final FakeScope ours = peer.ours;
  private final FakeScope theirs = peer.theirs;

  /** Connects to a peer that has added documents, and that announces a sketch in its HELLO. */
  private void connectAndAddAtPeer(int common, int added) {
    ours.putAll(1, common, 1);
    theirs.putAll(1, common + added, 1);
    peer.start();
    peer.sendHello(List.of(theirs), theirs);
    peer.assertOutputs("HELLO");
  }

  /** Asserts the request that follows the first symbols, and returns the requested total. */
  private int assertRequestAfter(int received) {
    double estimate = theirs.symbols(0, received).minus(ours.symbols(0, received)).estimate();
    int total = (int) Math.ceil(2 * estimate);
    int bytes = (total - received) * (SketchKind.DOCUMENTS.symbolBytes() + 1);
    peer.assertOutputs(
        "SCOPE_MORE 2 from=" + received + " count=" + (total - received),
        "CREDIT 0 bytes=" + bytes,
        "CREDIT 2 bytes=" + bytes);
    return total;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sketch_eachKindOfDifferenceInTwoScopes_startsTheMatchingTransfer(boolean hasFreshKey) {
    ours.putAll(1, 3, 1).put(2, 4).put(4, 2);
    theirs.putAll(1, 3, 1).put(3, 2).put(5, 1);
    peer.replica.join("notes").put(11, 1).put(12, 2);
    FakeScope theirNotes = new FakeScope("notes").put(12, 1).put(13, 1);
    peer.start();
    peer.sendHello(List.of(theirs, theirNotes), theirs, theirNotes);
    Optional<Sum128> key = ScriptedPeer.FRESH_KEY.filter(any -> hasFreshKey);
    peer.sendSketch(2, List.of(theirs, theirNotes), key, 0, 64);
    peer.assertOutputs(
        "HELLO",
        "PACK doc=2 blocks=3",
        "DOC_OPEN doc=3",
        "PACK doc=4 blocks=2",
        "PACK doc=11 blocks=1",
        "PACK doc=12 blocks=1",
        "SCOPE_DIFF 2 unknown=[5, 13] found=10 last");
  }

  @Test
  void sketch_sharedDoc8_pushesTheDifferingDocument() {
    ours.putCollision(1, 3);
    theirs.putCollision(1, 2);
    connectAndAddAtPeer(3, 0);
    peer.sendSketch(2, 0, 64);
    // The document with three blocks is pushed. The push queue stores only the doc8, so the session
    // also opens the other document, whose history does not contain the state of the peer.
    peer.assertOutputs("SCOPE_DIFF 2 found=2 last", "PACK doc=1 blocks=1", "DOC_OPEN doc=1");
  }

  @Test
  void sketch_tooFewSymbols_requestsMoreAndComputesItsOwnSymbolsOnce() {
    connectAndAddAtPeer(600, 100);
    peer.sendSketch(2, 0, 64);
    int total = assertRequestAfter(64);
    ours.computedSymbols.clear();
    peer.sendSketch(2, 64, 10);
    peer.sendSketch(2, 64, 10); // A repeated message and an early message are ignored.
    peer.sendSketch(2, 84, 10);
    peer.assertNoOutput();
    peer.sendSketch(2, 74, total - 74);
    peer.assertOutputs("SCOPE_DIFF 2 unknown=[601..700] found=100 last");
    assertThat(ours.computedSymbols).containsExactly(total - 64);
    peer.assertIdle();

    peer.sendSketch(2, 0, 64);
    peer.assertOutputs("SCOPE_DIFF 2 last");
  }

  @Test
  void sketch_requestedSymbolsAreStillTooFew_requestsMoreAgain() {
    connectAndAddAtPeer(900, 100);
    peer.sendSketch(2, 0, 64);
    assertThat(ours.computedSymbols).containsExactly(64);
    int total = assertRequestAfter(64);
    ours.putAll(2_001, 2_100, 1);
    peer.sendSketch(2, 64, total - 64);
    assertRequestAfter(total);
  }

  @Test
  void sketch_localDocumentsChangeBetweenBatches_decodesAgainstTheCurrentDocuments() {
    connectAndAddAtPeer(600, 100);
    peer.sendSketch(2, 0, 64);
    int total = assertRequestAfter(64);
    ours.putAll(601, 699, 1);
    peer.sendSketch(2, 64, total - 64);
    peer.assertOutputs("SCOPE_DIFF 2 unknown=[700] found=1 last", "DIGEST");
  }

  @Test
  void sketch_restartedByThePeer_decodesTheNewSymbols() {
    connectAndAddAtPeer(600, 100);
    peer.sendSketch(2, 0, 64);
    theirs.put(701, 1);
    peer.sendSketch(2, 0, 64);
    peer.takeOutputs();
    theirs.put(702, 1);
    peer.sendSketch(2, 0, (int) (64 + peer.received(Message.ScopeMore.class).get(1).count()));
    peer.assertOutputs("SCOPE_DIFF 2 unknown=[601..702] found=102 last");
    peer.assertIdle();
  }

  @Test
  void sketch_requestedSymbolsAreMissing_endsFourSecondsAfterTheLastSymbols() {
    connectAndAddAtPeer(600, 100);
    peer.sendSketch(2, 0, 64);
    peer.advance(3_000);
    peer.sendSketch(2, 64, 1);
    peer.advance(3_999);
    assertThat(peer.session().isIdle()).isFalse();
    peer.advance(1);
    peer.assertIdle();
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "0, 1"})
  void sketch_unrequestedSymbolsOrAnotherCount_isGarbage(int extraSymbols, int extraDocuments) {
    connectAndAddAtPeer(600, 100);
    peer.sendSketch(2, 0, 64);
    int count = assertRequestAfter(64) - 64 + extraSymbols;
    long documents = 700L + extraDocuments;
    peer.sendSymbols(2, documents, 64, theirs.symbols(64, count).bytes(documents));
    peer.assertOutputs("RESET 2 GARBAGE", "SCOPE_SKETCH 1 symbols=64 fresh");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void sketch_itemContradictsTheLocalDocuments_isGarbage(int sign) {
    peer.connectInSync(3);
    // The first case adds a document twice, and the second case removes a state that nobody has.
    Symbols item = new FakeScope("tasks").put(1, sign > 0 ? 1 : 2).symbols(0, 64);
    Symbols all = theirs.symbols(0, 64);
    peer.sendSymbols(2, 3, 0, (sign > 0 ? all.plus(item) : all.minus(item)).bytes(3));
    peer.assertOutputs("RESET 2 GARBAGE", "SCOPE_SKETCH 1 symbols=64 fresh");
  }

  @ParameterizedTest
  @CsvSource({"1023, SCOPE_MORE 2 count=0", "1024, RESET 2 LIMIT"})
  void sketch_undecodableAtTheLimitOfAnExchange_fails(int symbols, String expected) {
    peer.connectInSync(600);
    theirs.putAll(1, 600, 2);
    peer.sendSketch(2, 0, symbols);
    assertThat(peer.takeOutputs()).contains(expected);
  }

  @Test
  void sketch_undecodableDespiteASmallEstimate_failsAbove1024Symbols() {
    peer.connectInSync(120);
    Symbols item = new FakeScope("tasks").put(121, 1).symbols(0, 1_025);
    Symbols symbols = theirs.symbols(0, 1_025).plus(item).plus(item);
    peer.sendSymbols(2, 10_000, 0, symbols.bytes(10_000));
    peer.assertOutputs("RESET 2 LIMIT", "SCOPE_SKETCH 1 symbols=64 fresh");
  }

  @Test
  void sketch_largeDifferenceFromFewerThan32Symbols_requestsMoreSymbols() {
    connectAndAddAtPeer(120, 100);
    peer.sendSketch(2, 0, 31);
    assertRequestAfter(31);
  }

  @Test
  void sketch_largeDifferenceAndFewerDocuments_sendsItsOwnList() {
    connectAndAddAtPeer(120, 100);
    peer.sendSketch(2, 0, 32);
    peer.assertOutputs("RESET 2 SUPERSEDED", "SCOPE_LIST 1 items=120 last");
    peer.sendDiff(1, true, 0);
    peer.assertIdle();
  }

  @ParameterizedTest
  @CsvSource({"BOTH, 120", "IN, 130"})
  void sketch_largeDifferenceAtEqualCountOrAtLeader_requestsTheList(Flow flow, int theirCount) {
    peer.replica.flow = flow;
    peer.connectInSync(120);
    theirs.putAll(1, theirCount, 2);
    peer.sendSketch(2, 0, 64);
    peer.assertOutputs("SCOPE_MORE 2 count=0", "in sync");
    peer.assertIdle();
  }

  @Test
  void sketch_failsRepeatedly_triesFreshKeyThenListThenReportsThePeer() {
    connectAndAddAtPeer(120, 1);
    peer.sendSymbols(2, 121, 0, MALFORMED);
    peer.sendReset(1, ErrorCode.BUSY);
    peer.assertOutputs("RESET 2 GARBAGE", "SCOPE_SKETCH 1 symbols=64 fresh");

    peer.advance(60_000); // A fresh key would be allowed again.
    peer.takeOutputs();
    peer.sendSymbols(4, 121, 0, MALFORMED);
    peer.sendReset(3, ErrorCode.BUSY);
    peer.assertOutputs("RESET 4 GARBAGE", "SCOPE_LIST 3 items=120 last");

    peer.advance(20_000);
    peer.takeOutputs();
    peer.sendSymbols(6, 121, 0, MALFORMED);
    peer.sendDigest(theirs);
    peer.assertOutputs("RESET 6 GARBAGE", "fault MINOR GARBAGE");
    peer.assertIdle();

    peer.sendSymbols(8, 121, 0, MALFORMED);
    peer.assertOutputs("RESET 8 GARBAGE", "SCOPE_SKETCH 5 symbols=64 fresh");
  }

  @Test
  void sketch_failsWhileNoFreshKeyIsAllowed_lists() {
    peer.connectInSync(120);
    peer.sendSymbols(2, 120, 0, MALFORMED);
    peer.sendDiff(1, true, 0);
    peer.takeOutputs();
    peer.sendSymbols(4, 120, 0, MALFORMED);
    peer.assertOutputs("RESET 4 GARBAGE", "SCOPE_LIST 3 items=120 last");
  }

  @Test
  void sketch_freshKey_isAcceptedOnceIn30Seconds() {
    peer.connectInSync(3);
    peer.sendSketch(2, List.of(theirs), ScriptedPeer.FRESH_KEY, 0, 64);
    peer.assertOutputs("SCOPE_DIFF 2 last", "in sync");
    peer.advance(29_999);
    peer.sendSketch(4, List.of(theirs), ScriptedPeer.FRESH_KEY, 0, 64);
    peer.assertOutputs("RESET 4 BUSY");
    peer.advance(1);
    peer.sendSketch(6, List.of(theirs), ScriptedPeer.FRESH_KEY, 0, 64);
    peer.assertOutputs("SCOPE_DIFF 6 last", "in sync");
  }

  @Test
  void sketch_firstMessageHasNoSymbols_requestedSymbolsAreNoRestart() {
    peer.connectInSync(3);
    peer.sendSketch(2, List.of(theirs), ScriptedPeer.FRESH_KEY, 0, 0);
    peer.takeOutputs();
    peer.sendSketch(2, List.of(theirs), ScriptedPeer.FRESH_KEY, 0, 16);
    peer.assertOutputs("SCOPE_DIFF 2 last", "in sync");
  }

  @Test
  void sketch_unknownEpoch_isSupportedOnlyUnderAFreshKey() {
    peer.connectInSync(3);
    PackedItems tags = peer.tags(List.of(theirs));
    Optional<Sum128> key = ScriptedPeer.FRESH_KEY;
    byte[] symbols = ScriptedPeer.symbolsOf(List.of(theirs), key, 0, 64).bytes(3);
    peer.send(new Message.ScopeSketch(2, tags, List.of(7L), Optional.empty(), 3, 0, symbols));
    peer.send(new Message.ScopeSketch(4, tags, List.of(7L), key, 3, 0, symbols));
    peer.assertOutputs("RESET 2 UNSUPPORTED", "SCOPE_DIFF 4 last", "in sync");
  }

  @Test
  void sketch_wrongXidStartOrTags_isNotCompared() {
    peer.connectInSync(3);
    peer.sendSketch(1, 0, 64);
    peer.sendSketch(2, 64, 16);
    peer.sendSketch(4, List.of(theirs, new FakeScope("notes")), Optional.empty(), 0, 64);
    peer.sendSketch(6, List.of(theirs, theirs), Optional.empty(), 0, 64);
    peer.assertOutputs("RESET 4 DENIED", "RESET 6 DENIED");
    peer.assertIdle();
  }

  @ParameterizedTest(name = "the session compares {0} documents")
  @ValueSource(ints = {3, 120})
  void sketch_crossesOwnComparisonAndOwnKeyIsSmaller_isSuperseded(int documents) {
    peer.connectInSync(documents);
    peer.sendDigest(theirs.put(200, 1));
    peer.takeOutputs();
    peer.sendSketch(2, 0, 64);
    peer.assertOutputs("RESET 2 SUPERSEDED");
  }

  @ParameterizedTest(name = "the session compares {0} documents")
  @ValueSource(ints = {3, 120})
  void sketch_crossesOwnComparisonAndOwnKeyIsGreater_isAnswered(int documents) {
    peer.isSessionKeySmaller = false;
    peer.connectInSync(documents);
    peer.sendDigest(theirs.put(200, 1));
    peer.takeOutputs();
    peer.sendSketch(2, 0, 64);
    peer.assertOutputs("SCOPE_DIFF 2 unknown=[200] found=1 last");
    peer.assertIdle();
  }

  @Test
  void sketch_duringThePeersList_isIgnored() {
    peer.connectInSync(3);
    peer.sendListPart(4, 0, false, 1);
    peer.sendSketch(2, 0, 64);
    peer.sendListPart(4, 1, true, 2, 3);
    peer.assertOutputs("SCOPE_DIFF 4 last", "in sync");
  }

  @Test
  void sketch_decoded_updatesTheAverageOfEachScopeThatDiffers() {
    FakeScope ourNotes = peer.replica.join("notes").putAll(201, 320, 1);
    peer.replica.rememberAgreement(ourNotes, 100);
    ours.putAll(1, 120, 1);
    theirs.putAll(1, 160, 1);
    peer.start();
    peer.sendHello(List.of(theirs), theirs, ourNotes);
    peer.sendSketch(2, List.of(ourNotes, theirs), Optional.empty(), 0, 128);
    peer.advance(1_000);
    peer.takeOutputs();
    peer.sendDigest(theirs, new FakeScope("notes").putAll(201, 320, 2));
    peer.assertOutputs("SCOPE_SKETCH 1 symbols=226"); // 1.5 * (100 + 40) + 16
  }
}
