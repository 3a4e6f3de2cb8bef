package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.Store;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the store suite detects faults that appear when the process is killed. Each store is
 * created again in the child process.
 */
@Tag("integration")
@Tag("extended")
class FaultyStoresAfterKillTest {
  static final class NonDurableSuite extends StoreTck {
    @Override
    protected Store open(Path place) {
      return new CorrectStore();
    }
  }

  static final class NonAtomicSuite extends StoreTck {
    @Override
    protected Store open(Path place) {
      return new NonAtomicStore(RocksStores.open(RocksStoreOptions.of(place)));
    }
  }

  @Test
  void nonDurableStore_failsWithTheMissingUpdate() {
    assertThat(SuiteRun.of(NonDurableSuite.class, "s1").failures())
        .singleElement(STRING)
        .startsWith("S2: When commit returns Committed, the batch survives a crash of the process")
        .contains("update 1 of ");
  }

  @Test
  void nonAtomicStore_failsWithThePartialUpdate() {
    assertThat(SuiteRun.of(NonAtomicSuite.class, "s1").failures())
        .singleElement(STRING)
        .startsWith(
            "S1: A batch is atomic: after a crash at any moment it is stored completely or not at all")
        .endsWith("half of update 7 is stored");
  }

  /**
   * A store that halts its process in the seventh commit, after writing the blocks and before
   * writing the rest.
   */
  private static final class NonAtomicStore extends CorrectStore {
    private int commits;

    NonAtomicStore(Store inner) {
      super(inner);
    }

    @Override
    public CommitResult commit(Batch batch) {
      inner.commit(new Batch(batch.blocks(), List.of(), List.of(), List.of()));
      if (++commits == 7) {
        Runtime.getRuntime().halt(128 + 9);
      }
      return inner.commit(batch);
    }
  }
}
