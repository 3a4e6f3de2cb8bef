package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoredBlock;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.StampedLock;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the contract suite for stores detects deliberately faulty stores. Each store must fail
 * the test of the rule that it violates, with a message that describes the fault.
 */
@Tag("long")
class FaultyStoresTest {
  private static Supplier<Store> factory = CorrectStore::new;

  /** The suite under test. It treats the store as durable, as an implementer's suite would. */
  static final class Suite extends StoreTck {
    @Override
    protected Store open(Path place) {
      return factory.get();
    }
  }

  static Stream<Arguments> faultyStores() {
    return Stream.of(
        faulty("s2_1", CorrectStore::new, "after the store was opened again, is missing"),
        faulty("s3_1", DoesNotCompareHeads::new, "commit with stale heads should be HeadsMoved"),
        faulty("s3_1", StoresRejectedBlocks::new, "contains() for a block of the rejected batch"),
        faulty("s3_1", StoresRejectedRows::new, "a row of index 'x' should be absent and is 'v'"),
        faulty("s3_2", StoresRejectedBlocks::new, " of the rejected batch is stored"),
        faulty(
            "s3_2", ComparesOnlyFirstDocument::new, "commit with stale heads should be HeadsMoved"),
        faulty("s3_3", DoesNotCompareHeads::new, "commit with stale heads should be HeadsMoved"),
        faulty("s3_4", ComparesTooEarly::new, "frontiers that were replaced should be 200 and is "),
        faulty("s3_5", ListsEmptyHeads::new, " is visited, with "),
        faulty(
            "s3_6", ReportsLastStaleDocument::new, "commit with stale heads should be HeadsMoved"),
        faulty("s4_1", LagsOneCommit::new, "contains() for a committed block should be true"),
        faulty("s4_2", WritesRowByRow::new, "a scan saw parts of several batches"),
        faulty("s4_3", ScansWithoutSnapshot::new, "a scan of rows that its visitor replaces"),
        faulty("s5_1", ListsTwice::new, "block that was written again should be 1 and is 2"),
        faulty("s5_2", FirstBlockWins::new, "block whose signature arrived later should be "),
        faulty("s5_3", LastBlockWins::new, "block that was rewritten without signature should be "),
        faulty(
            "s11_1", RejectsCommitDuringVisit::new, "StoreException: planted: a visit is going on"),
        faulty("s12_1", ThrowsOnSecondClose::new, "StoreException: planted: closed twice"),
        faulty("s12_2", IgnoresClose::new, "after close should throw StoreException and does not"),
        faulty(
            "s12_3",
            ThrowsWrongTypeAfterClose::new,
            "the adapter threw java.lang.IllegalStateException"),
        faulty("s13_1", LosesConcurrentCommit::new, " is missing"));
  }

  static Arguments faulty(String rule, Supplier<Store> store, String expectedMessage) {
    return Arguments.of(rule, expectedMessage, store);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource({"faultyStores", "dev.pleach.verification.contracts.FaultyReads#all"})
  void faultyStore_failsTheViolatedRule(
      String rule, String expectedMessage, Supplier<Store> store) {
    factory = store;
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .startsWith(rule.toUpperCase(Locale.ROOT).replaceAll("_.*", ": "))
        .contains(expectedMessage);
  }

  /** Waits eight seconds for a call that never returns. */
  @Test
  @Tag("extended")
  void deadlockingStore_failsWithTheBlockedMethod() {
    factory = LocksVisitorsOut::new;
    assertThat(SuiteRun.of(Suite.class, "s11_1").failures())
        .singleElement(STRING)
        .startsWith("S11: A visitor may call any store method, including commit: ")
        .contains("LocksVisitorsOut.commit, which waits at ", "has not returned for ");
  }

  @Test
  void correctStore_passesAllRules() {
    factory = CorrectStore::new;
    Stream.concat(faultyStores(), FaultyReads.all())
        .map(store -> (String) store.get()[0])
        .filter(rule -> !rule.equals("s2_1")) // An in-memory store is not durable.
        .distinct()
        .forEach(rule -> assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty());
  }

  static Batch withHeads(Batch batch, List<HeadMove> moves) {
    return new Batch(batch.blocks(), moves, batch.indexRows(), batch.states());
  }

  private static final class DoesNotCompareHeads extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      return inner.commit(
          withHeads(
              batch,
              batch.headMoves().stream()
                  .map(
                      move ->
                          new HeadMove(
                              move.document(), inner.heads().heads(move.document()), move.next()))
                  .toList()));
    }
  }

  private static final class StoresRejectedBlocks extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      inner.commit(new Batch(batch.blocks(), List.of(), List.of(), List.of()));
      return inner.commit(batch);
    }
  }

  private static final class ComparesOnlyFirstDocument extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      List<HeadMove> first = batch.headMoves().subList(0, Math.min(1, batch.headMoves().size()));
      return inner.commit(withHeads(batch, first));
    }
  }

  private static final class LagsOneCommit extends CorrectStore {
    private Batch last = Batch.ofStates(List.of());

    @Override
    public CommitResult commit(Batch batch) {
      inner.commit(last);
      last = batch;
      return new CommitResult.Committed();
    }
  }

  /**
   * A store that pauses once between two rows of its second batch, until a scan has read the rows.
   */
  private static final class WritesRowByRow extends CorrectStore {
    private final CountDownLatch read = new CountDownLatch(1);
    private volatile boolean isHalfWritten;
    private int batches;

    @Override
    public CommitResult commit(Batch batch) {
      batches++;
      for (IndexRow row : batch.indexRows()) {
        inner.commit(new Batch(List.of(), List.of(), List.of(row), List.of()));
        isHalfWritten = batches == 2;
        if (isHalfWritten) {
          await(read);
        }
      }
      return inner.commit(batch);
    }

    @Override
    void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      boolean seesPartialBatch = isHalfWritten;
      inner.indexes().scan(index, prefix, from, visitor);
      if (seesPartialBatch) {
        read.countDown();
      }
    }
  }

  private static final class ListsTwice extends CorrectStore {
    @Override
    void blocks(Consumer<? super StoredBlock> visitor) {
      inner.blocks().forEach(visitor);
      inner.blocks().forEach(visitor);
    }
  }

  private static class StoresOneVersion extends CorrectStore {
    final Map<Cid, SignedBlock> versions = new HashMap<>();

    @Override
    Optional<SignedBlock> block(Cid cid) {
      return Optional.ofNullable(versions.get(cid));
    }
  }

  private static final class FirstBlockWins extends StoresOneVersion {
    @Override
    public CommitResult commit(Batch batch) {
      batch.blocks().forEach(block -> versions.putIfAbsent(block.block().cid(), block));
      return inner.commit(batch);
    }
  }

  private static final class LastBlockWins extends StoresOneVersion {
    @Override
    public CommitResult commit(Batch batch) {
      batch.blocks().forEach(block -> versions.put(block.block().cid(), block));
      return inner.commit(batch);
    }
  }

  private static final class ListsEmptyHeads extends CorrectStore {
    private final Map<DocumentId, Frontier> all = new TreeMap<>();

    @Override
    public CommitResult commit(Batch batch) {
      batch.headMoves().forEach(move -> all.put(move.document(), move.next()));
      return inner.commit(batch);
    }

    @Override
    void heads(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
      all.forEach(visitor);
    }
  }

  private static final class RejectsCommitDuringVisit extends CorrectStore {
    private boolean isVisited;

    @Override
    public CommitResult commit(Batch batch) {
      if (isVisited) {
        throw new StoreException("planted: a visit is going on");
      }
      return inner.commit(batch);
    }

    @Override
    void blocks(Consumer<? super StoredBlock> visitor) {
      isVisited = true;
      inner.blocks().forEach(visitor);
      isVisited = false;
    }
  }

  private static final class ThrowsOnSecondClose extends CorrectStore {
    private boolean closed;

    @Override
    public void close() {
      if (closed) {
        throw new StoreException("planted: closed twice");
      }
      closed = true;
    }
  }

  private static final class IgnoresClose extends CorrectStore {
    @Override
    public void close() {}
  }

  private static final class StoresRejectedRows extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      inner.commit(new Batch(List.of(), List.of(), batch.indexRows(), List.of()));
      return inner.commit(batch);
    }
  }

  /** A store that compares the heads, lets other threads commit, and only then writes. */
  private static final class ComparesTooEarly extends CorrectStore {
    private final AtomicInteger startedCommits = new AtomicInteger();
    private final CountDownLatch others = new CountDownLatch(1);

    @Override
    public CommitResult commit(Batch batch) {
      if (startedCommits.getAndIncrement() > 0) {
        CommitResult result = inner.commit(batch);
        others.countDown();
        return result;
      }
      await(others);
      HeadMove move = batch.headMoves().get(0);
      CommitResult result;
      do { // Overwrites the heads even if they have changed.
        Frontier now = inner.heads().heads(move.document());
        HeadMove forcedMove = new HeadMove(move.document(), now, move.next());
        result = inner.commit(withHeads(batch, List.of(forcedMove)));
      } while (result instanceof CommitResult.HeadsMoved);
      return result;
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static final class ReportsLastStaleDocument extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      List<HeadMove> moves = new ArrayList<>(batch.headMoves());
      Collections.reverse(moves);
      return inner.commit(withHeads(batch, moves));
    }
  }

  private static final class ScansWithoutSnapshot extends CorrectStore {
    @Override
    void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      inner
          .indexes()
          .scan(
              index,
              prefix,
              from,
              (key, value) -> visitor.test(key, inner.indexes().get(index, key).orElseThrow()));
    }
  }

  private static final class ThrowsWrongTypeAfterClose extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      try {
        return inner.commit(batch);
      } catch (StoreException e) {
        throw new IllegalStateException("no memory segment", e);
      }
    }

    @Override
    void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      try {
        inner.indexes().scan(index, prefix, from, visitor);
      } catch (StoreException e) {
        throw new IllegalStateException("no memory segment", e);
      }
    }
  }

  /** A store that loses a batch that is committed concurrently with another batch. */
  private static final class LosesConcurrentCommit extends CorrectStore {
    private final AtomicInteger startedCommits = new AtomicInteger();
    private final CountDownLatch others = new CountDownLatch(1);

    @Override
    public CommitResult commit(Batch batch) {
      int number = startedCommits.getAndIncrement();
      if (number == 0) {
        await(others);
      } else if (number == 1) {
        others.countDown();
        return new CommitResult.Committed();
      }
      return inner.commit(batch);
    }
  }

  private static final class LocksVisitorsOut extends CorrectStore {
    private final StampedLock lock = new StampedLock();

    @Override
    public CommitResult commit(Batch batch) {
      long stamp = lock.writeLock();
      try {
        return inner.commit(batch);
      } finally {
        lock.unlockWrite(stamp);
      }
    }

    @Override
    void blocks(Consumer<? super StoredBlock> visitor) {
      long stamp = lock.readLock();
      try {
        inner.blocks().forEach(visitor);
      } finally {
        lock.unlockRead(stamp);
      }
    }
  }
}
