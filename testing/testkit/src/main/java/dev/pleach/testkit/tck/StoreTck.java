package dev.pleach.testkit.tck;

import static dev.pleach.testkit.tck.Samples.ascii;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Tests an implementation of {@link Store} against the rules in docs/spec/ports.md. An implementor
 * writes a subclass:
 *
 * <pre>{@code
 * class MyStoreTest extends StoreTck {
 *   @Override
 *   protected Store open(Path place) {
 *     return MyStore.open(place);
 *   }
 * }
 * }</pre>
 *
 * <p>Tests whose names start with {@code required} apply to every store. Tests whose names start
 * with {@code durable} apply only if {@link #isDurable()} returns true. The specification lists
 * what a suite in a single process cannot test: S1 and S2 under a crash, and S6.
 */
public abstract class StoreTck extends StoreReadRules {
  private static final int THREADS = 4;
  private static final int KILLS = 3;
  private static final int COMMITS_PER_KILL = 10;

  /** Constructor for the subclass of an implementor. */
  protected StoreTck() {}

  /**
   * Returns true if acknowledged data persists when the store is reopened. Override this method if
   * the data does not persist.
   */
  protected boolean isDurable() {
    return true;
  }

  /**
   * The child process creates its own instance of the subclass. If that instance cannot open the
   * store, this test is skipped.
   */
  @Test
  @DisplayName(
      "S1: A batch is atomic: after a crash at any moment it is stored completely or"
          + " not at all")
  void durable_s1_1_processIsKilled_batchesAreDurableAndAtomic() {
    assumeTrue(isDurable(), "S1 is skipped: the store is not durable");
    int committed = 0;
    for (int kill = 0; kill < KILLS; kill++) {
      store.close();
      committed = CrashTestWriter.run(getClass(), location, committed + COMMITS_PER_KILL);
      store = open(location);
      CrashTestWriter.verify(store, committed);
    }
  }

  @Test
  @DisplayName("S2: When commit returns Committed, the batch survives")
  void durable_s2_1_closedAndReopened_retainsAllData() {
    assumeTrue(isDurable(), "S2 is skipped: the store is not durable");
    List<SignedBlock> chain = Samples.chain(1, Samples.document(1), 20, 100);
    Frontier before = Frontier.EMPTY;
    for (SignedBlock block : chain) {
      commitSuccessfully(Samples.update(block, before));
      before = Samples.frontier(block);
    }
    commitSuccessfully(Samples.rows(IndexRow.put("x", ascii("k"), ascii("v"))));
    commitSuccessfully(Batch.ofStates(List.of(StateRecord.put("name", ascii("value")))));
    for (int i = 0; i < 3; i++) {
      store.close();
      store = open(location);
      chain.forEach(block -> assertStoresBlock("block, after the store was opened again,", block));
      ContractAssertions.assertEqual(
          "heads after the store was opened again",
          before,
          store.heads().heads(Samples.document(1)));
      assertRow("x", ascii("k"), Optional.of(ascii("v")));
      assertState("name", Optional.of(ascii("value")));
    }
  }

  @Test
  @DisplayName(
      "S3: If any expected frontier differs from the current frontier, no part of the"
          + " batch is written")
  void required_s3_1_staleExpectedHeads_writesNothingAndReportsActualHeads() {
    List<SignedBlock> chain = Samples.chain(1, Samples.document(1), 2, 100);
    commitSuccessfully(Samples.update(chain.get(0), Frontier.EMPTY));
    Batch stale =
        new Batch(
            List.of(chain.get(1)),
            Samples.update(chain.get(1), Frontier.EMPTY).headMoves(),
            List.of(IndexRow.put("x", ascii("k"), ascii("v"))),
            List.of(StateRecord.put("name", ascii("value"))),
            List.of(chain.get(0).block().cid()));
    assertHeadsMoved(stale, Samples.document(1), Samples.frontier(chain.get(0)));
    ContractAssertions.assertEqual(
        "contains() for a block that the rejected batch drops",
        true,
        store.blocks().contains(chain.get(0).block().cid()));
    ContractAssertions.assertEqual(
        "contains() for a block of the rejected batch",
        false,
        store.blocks().contains(chain.get(1).block().cid()));
    assertRow("x", ascii("k"), Optional.empty());
    assertState("name", Optional.empty());
  }

  @Test
  @DisplayName(
      "S3: If any expected frontier differs from the current frontier, no part of the"
          + " batch is written")
  void required_s3_2_oneOfSeveralHeadUpdatesIsStale_noneIsApplied() {
    List<SignedBlock> blocks = List.of(Samples.block(1), Samples.block(2), Samples.block(3));
    List<HeadMove> moves = new ArrayList<>();
    blocks.forEach(b -> moves.addAll(Samples.update(b, Frontier.EMPTY).headMoves()));
    DocumentId stale = blocks.get(1).block().document();
    moves.set(1, new HeadMove(stale, Samples.frontier(blocks.get(0)), Frontier.EMPTY));
    assertHeadsMoved(new Batch(blocks, moves, List.of(), List.of()), stale, Frontier.EMPTY);
    assertNoDocument();
    store
        .blocks()
        .forEach(
            block ->
                ContractAssertions.assertTrue(
                    false, block.cid() + " of the rejected batch is stored"));
  }

  private void assertHeadsMoved(Batch stale, DocumentId document, Frontier actual) {
    CommitResult expected = new CommitResult.HeadsMoved(document, actual);
    ContractAssertions.assertEqual(
        "the result of a commit with stale heads", expected, store.commit(stale));
  }

  @Test
  @DisplayName("S3: HeadsMoved reports the first document with stale heads and its current heads")
  void required_s3_6_severalHeadUpdatesAreStale_firstIsReported() {
    SignedBlock block = Samples.block(9);
    List<HeadMove> moves = new ArrayList<>();
    for (int i = 5; i > 0; i--) { // not in the order of the ids
      moves.add(new HeadMove(Samples.document(i), Samples.frontier(block), Frontier.EMPTY));
    }
    assertHeadsMoved(
        Samples.heads(moves.toArray(HeadMove[]::new)), Samples.document(5), Frontier.EMPTY);
  }

  @Test
  @DisplayName("S3: The expected frontier of a document without heads is the empty frontier")
  void required_s3_3_absentDocument_requiresEmptyExpectedFrontier() {
    SignedBlock block = Samples.block(1);
    DocumentId document = block.block().document();
    assertHeadsMoved(
        Samples.update(block, Samples.frontier(Samples.block(2))), document, Frontier.EMPTY);
    commitSuccessfully(Samples.update(block, Frontier.EMPTY));
    assertHeadsMoved(Samples.update(block, Frontier.EMPTY), document, Samples.frontier(block));
  }

  @Test
  @DisplayName("S3: Heads change only by compare-and-set")
  void required_s3_4_concurrentHeadUpdates_noUpdateIsLost() {
    DocumentId document = Samples.document(9);
    ParallelRunner.run(
        THREADS,
        number -> {
          Frontier expected = Frontier.EMPTY;
          for (int i = 0; i < 50; i++) {
            Frontier next = Samples.frontier(Samples.block(1_000 + 100 * number + i));
            expected = updateHeadsWithRetry(document, expected, next);
          }
        });
    int moves = rows("moves").size();
    ContractAssertions.assertEqual(
        "the number of frontiers that were replaced", THREADS * 50, moves);
  }

  /**
   * Retries a head update until it succeeds. Each update adds a row whose key is the replaced
   * frontier, so two updates of the same frontier would share one row.
   */
  private Frontier updateHeadsWithRetry(DocumentId document, Frontier first, Frontier next) {
    Frontier expected = first;
    for (int attempt = 0; attempt < 100_000; attempt++) {
      CommitResult result =
          store.commit(
              new Batch(
                  List.of(),
                  List.of(new HeadMove(document, expected, next)),
                  List.of(IndexRow.put("moves", expected.digests(), next.digests())),
                  List.of()));
      if (result instanceof CommitResult.HeadsMoved conflict) {
        expected = conflict.actual();
      } else {
        return next;
      }
    }
    throw new AssertionError(
        "100,000 head updates were rejected, although each expected the heads that"
            + " commit had reported");
  }

  private List<String> rows(String index) {
    List<String> values = new ArrayList<>();
    forEachRow(index, (_, value) -> values.add(new String(value, StandardCharsets.ISO_8859_1)));
    return values;
  }

  @Test
  @DisplayName(
      "S4: A batch is visible to every read that begins after commit returned, on any thread")
  void required_s4_1_committedBatch_isVisibleToAllReadsAndThreads() {
    SignedBlock block = Samples.block(1);
    Batch update = Samples.update(block, Frontier.EMPTY);
    commitSuccessfully(
        new Batch(
            update.blocks(),
            update.headMoves(),
            List.of(IndexRow.put("x", ascii("k"), ascii("v"))),
            List.of(StateRecord.put("name", ascii("value")))));
    ParallelRunner.run(
        1,
        _ -> {
          ContractAssertions.assertEqual(
              "contains() for a committed block",
              true,
              store.blocks().contains(block.block().cid()));
          assertStoresBlock("committed block", block);
          ContractAssertions.assertEqual(
              "the heads", Samples.frontier(block), store.heads().heads(block.block().document()));
          assertRow("x", ascii("k"), Optional.of(ascii("v")));
          assertState("name", Optional.of(ascii("value")));
        });
  }

  @Test
  @DisplayName("S4: No read sees only part of a batch")
  void required_s4_2_readDuringCommits_seesNoPartialBatch() {
    AtomicBoolean done = new AtomicBoolean();
    ParallelRunner.run(
        3,
        number -> {
          if (number == 0) {
            try {
              commitEqualRows(300);
            } finally {
              done.set(true);
            }
          } else {
            while (!done.get()) {
              assertRowsAreEqual();
            }
          }
        });
  }

  private void commitEqualRows(int times) {
    for (int i = 0; i < times; i++) {
      List<IndexRow> rows = new ArrayList<>();
      List<StateRecord> states = new ArrayList<>();
      for (int k = 0; k < 8; k++) {
        rows.add(IndexRow.put("x", new byte[] {(byte) k}, ascii("" + i)));
        states.add(StateRecord.put("s" + k, ascii("" + i)));
      }
      commitSuccessfully(new Batch(List.of(), List.of(), rows, states));
    }
  }

  private void assertRowsAreEqual() {
    List<String> rows = rows("x");
    List<String> states = new ArrayList<>();
    store
        .states()
        .forEach("s", (_, value) -> states.add(new String(value, StandardCharsets.US_ASCII)));
    for (List<String> seen : List.of(rows, states)) {
      ContractAssertions.assertTrue(
          seen.stream().distinct().count() <= 1,
          "a scan saw parts of several batches, which write equal values: " + seen);
    }
  }

  @Test
  @DisplayName("S4: A scan sees a consistent snapshot")
  void required_s4_3_committedDuringAScan_theScanDoesNotSeeIt() {
    commitEqualRows(1);
    SignedBlock first = Samples.block(1);
    SignedBlock second = Samples.block(2);
    commitSuccessfully(Samples.update(first, Frontier.EMPTY));
    commitSuccessfully(Samples.update(second, Frontier.EMPTY));
    List<String> rows = new ArrayList<>();
    forEachRow(
        "x",
        (_, value) -> {
          commitEqualRows(2);
          return rows.add(new String(value, StandardCharsets.US_ASCII));
        });
    ContractAssertions.assertEqual(
        "a scan of rows that its visitor replaces", Collections.nCopies(8, "0"), rows);
    List<Frontier> heads = new ArrayList<>();
    store
        .heads()
        .forEach(
            (_, frontier) -> {
              heads.add(frontier);
              if (heads.size() == 1) {
                commitSuccessfully(
                    Samples.heads(move(first, Frontier.EMPTY), move(second, Frontier.EMPTY)));
              }
            });
    ContractAssertions.assertEqual(
        "the number of documents visited, whose visitor removes them,", 2, heads.size());
  }

  private static HeadMove move(SignedBlock from, Frontier next) {
    return new HeadMove(from.block().document(), Samples.frontier(from), next);
  }

  @Test
  @DisplayName("S5: Writing a block again is harmless")
  void required_s5_1_writtenAgain_nothingChanges() {
    SignedBlock block = Samples.block(1);
    commitSuccessfully(Samples.blocks(block, block));
    commitSuccessfully(Samples.blocks(block));
    assertStoresBlock("block that was written again", block);
    AtomicInteger count = new AtomicInteger();
    store.blocks().forEach(_ -> count.incrementAndGet());
    ContractAssertions.assertEqual(
        "the number of visits to a block that was written again", 1, count.get());
  }

  @Test
  @DisplayName("S5: A signature that arrives later is added to the stored block")
  void required_s5_2_signatureArrivesLater_isAdded() {
    SignedBlock block = Samples.block(1);
    commitSuccessfully(Samples.blocks(Samples.unsigned(block)));
    assertStoresBlock("block without signature", Samples.unsigned(block));
    commitSuccessfully(Samples.blocks(block));
    assertStoresBlock("block whose signature arrived later", block);
  }

  @Test
  @DisplayName("S5: Writing a block without a signature does not remove its stored signature")
  void required_s5_3_blockRewrittenWithoutSignature_retainsSignature() {
    SignedBlock block = Samples.block(1);
    commitSuccessfully(Samples.blocks(block));
    commitSuccessfully(Samples.blocks(Samples.unsigned(block)));
    assertStoresBlock("block that was rewritten without signature", block);
    SignedBlock other = Samples.block(2);
    commitSuccessfully(Samples.blocks(other, Samples.unsigned(other)));
    assertStoresBlock("block that was rewritten without signature in the same batch", other);
  }

  @Test
  @DisplayName("S11: A visitor may call any store method, including commit")
  void required_s11_1_visitors_mayReadAndCommit() {
    SignedBlock block = Samples.block(1);
    commitSuccessfully(Samples.update(block, Frontier.EMPTY));
    commitSuccessfully(Samples.rows(IndexRow.put("x", ascii("k"), ascii("v"))));
    commitSuccessfully(Batch.ofStates(List.of(StateRecord.put("name", ascii("value")))));
    AtomicInteger visits = new AtomicInteger();
    Runnable use =
        () -> {
          assertStoresBlock("block, read by a visitor,", block);
          commitSuccessfully(
              Samples.rows(IndexRow.put("y", new byte[] {visits.byteValue()}, ascii("v"))));
          visits.incrementAndGet();
        };
    store.blocks().forEach(_ -> use.run());
    store.heads().forEach((_, _) -> use.run());
    store.states().forEach("", (_, _) -> use.run());
    forEachRow(
        "x",
        (_, _) -> {
          use.run();
          return true;
        });
    ContractAssertions.assertEqual("the number of visits", 4, visits.get());
  }

  @Test
  @DisplayName("S12: close may be repeated")
  void required_s12_1_secondClose_hasNoEffect() {
    store.close();
    store.close();
  }

  @Test
  @DisplayName("S12: After close, every call throws StoreException")
  void required_s12_2_afterClose_everyCallThrowsStoreException() {
    SignedBlock block = Samples.block(1);
    commitSuccessfully(Samples.update(block, Frontier.EMPTY));
    store.close();
    Cid cid = block.block().cid();
    Map<String, Runnable> calls =
        Map.of(
            "commit", () -> store.commit(Samples.blocks(Samples.block(2))),
            "blocks().get", () -> store.blocks().get(cid),
            "blocks().contains", () -> store.blocks().contains(cid),
            "blocks().forEach", () -> store.blocks().forEach(_ -> {}),
            "heads().heads", () -> store.heads().heads(block.block().document()),
            "heads().forEach", () -> store.heads().forEach((_, _) -> {}),
            "indexes().get", () -> store.indexes().get("x", ascii("k")),
            "indexes().scan", () -> rows("x"),
            "states().get", () -> store.states().get("name"),
            "states().forEach", () -> store.states().forEach("", (_, _) -> {}));
    calls.forEach(
        (call, run) ->
            ContractAssertions.assertThrows(call + " after close", StoreException.class, run));
  }

  @Test
  @DisplayName("S12: Calls that run concurrently with close complete or throw StoreException")
  void required_s12_3_closeDuringCalls_callsCompleteOrThrowStoreException() {
    AtomicInteger commits = new AtomicInteger();
    AtomicBoolean closing = new AtomicBoolean();
    ParallelRunner.run(
        THREADS + 1,
        number -> {
          if (number == THREADS) {
            while (commits.get() < 40) {
              Thread.onSpinWait();
            }
            closing.set(true);
            store.close();
          } else {
            workUntilClosed(number, commits, closing);
          }
        });
  }

  private void workUntilClosed(int number, AtomicInteger commits, AtomicBoolean closing) {
    try {
      for (int i = 0; i < 1_000_000; i++) {
        byte[] key = {(byte) number, (byte) i};
        commitSuccessfully(Samples.rows(IndexRow.put("x", key, key)));
        commits.incrementAndGet();
        rows("x");
      }
      throw new AssertionError("a million commits, and the store is still not closed");
    } catch (StoreException e) {
      ContractAssertions.assertTrue(closing.get(), "a call threw before close was called: " + e);
    }
  }

  @Test
  @DisplayName("S13: All methods may be called by several threads at once")
  void required_s13_1_concurrentCommits_allAcknowledgedDataIsStored() {
    ParallelRunner.run(
        THREADS,
        number -> {
          Frontier before = Frontier.EMPTY;
          for (SignedBlock block : Samples.chain(number, Samples.document(number), 50, 200)) {
            commitSuccessfully(Samples.update(block, before));
            before = Samples.frontier(block);
            assertStoresBlock("block that was just committed", block);
          }
        });
    for (int number = 0; number < THREADS; number++) {
      List<SignedBlock> chain = Samples.chain(number, Samples.document(number), 50, 200);
      chain.forEach(
          block -> assertStoresBlock("block that one of several threads committed", block));
      ContractAssertions.assertEqual(
          "heads that one of several threads updated",
          Samples.frontier(chain.get(49)),
          store.heads().heads(Samples.document(number)));
    }
  }

  @Test
  @DisplayName(
      "S14: The store may delete the blocks that a batch drops, and retains all other data")
  void required_s14_1_droppedBlocks_canBeRewrittenAndOtherDataRemains() {
    List<SignedBlock> chain = Samples.chain(1, Samples.document(1), 20, 100);
    Frontier before = Frontier.EMPTY;
    for (SignedBlock block : chain) {
      commitSuccessfully(Samples.update(block, before));
      before = Samples.frontier(block);
    }
    List<Cid> dropped = chain.stream().limit(10).map(one -> one.block().cid()).toList();
    IndexRow replacement = IndexRow.put("x", ascii("k"), ascii("what they held"));
    commitSuccessfully(new Batch(List.of(), List.of(), List.of(replacement), List.of(), dropped));
    chain.subList(10, 20).forEach(block -> assertStoresBlock("block that was not dropped", block));
    assertRow("x", ascii("k"), Optional.of(ascii("what they held")));
    ContractAssertions.assertEqual(
        "heads, after blocks were dropped", before, store.heads().heads(Samples.document(1)));
    commitSuccessfully(Samples.blocks(chain.get(0)));
    assertStoresBlock("block that was dropped and written again", chain.get(0));
  }

  @Test
  @DisplayName(
      "S15: compact does not change the result of any read, even during concurrent commits")
  void required_s15_1_compactDuringCommits_doesNotChangeReadResults() {
    commitSuccessfully(Samples.rows(IndexRow.put("x", ascii("k"), ascii("v"))));
    commitSuccessfully(Samples.rows(IndexRow.delete("x", ascii("k"))));
    List<SignedBlock> chain = Samples.chain(1, Samples.document(1), 20, 100);
    ParallelRunner.run(
        2,
        number -> {
          if (number == 0) {
            store.compact();
            return;
          }
          Frontier before = Frontier.EMPTY;
          for (SignedBlock block : chain) {
            commitSuccessfully(Samples.update(block, before));
            before = Samples.frontier(block);
          }
        });
    store.compact();
    chain.forEach(block -> assertStoresBlock("block, after compact,", block));
    ContractAssertions.assertEqual(
        "heads after compact",
        Samples.frontier(chain.get(19)),
        store.heads().heads(Samples.document(1)));
    assertRow("x", ascii("k"), Optional.empty());
  }
}
