package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.upgrade.SmallDocumentConverter;
import dev.pleach.testkit.asserting.FaultyStore;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests that the form in which documents are stored changes the result of no read. */
@Tag("long")
class LogicalStoreProperties {
  @Property(tries = 200)
  void commit_anyBatches_readsEqualThoseOfAnExpandedStore(@ForAll long seed) {
    RandomCommits commits = new RandomCommits(seed, 5);
    Store stored = InMemStore.create();
    LogicalStore store = LogicalStore.of(stored);
    for (int i = 0; i < 40; i++) {
      assertThat(store.commit(commits.next())).isInstanceOf(CommitResult.Committed.class);
      store = i % 7 == 0 ? LogicalStore.of(stored) : store;
      commits.assertSameContents(store);
    }
    commits.assertSameContents(LogicalStore.of(stored));
  }

  @Property(tries = 10)
  void conversion_crashAtAnyWrite_losesNothingAndFinishes(@ForAll long seed) {
    RandomCommits commits = new RandomCommits(seed, 2 * SmallDocumentConverter.DOCUMENTS_PER_STEP);
    Store stored = InMemStore.create();
    for (int i = 0; i < 400; i++) {
      stored.commit(commits.next());
    }
    int expandedBefore = RandomCommits.countRows(stored, "doc");
    String progress = SmallDocumentConverter.PROGRESS;
    stored.commit(Batch.ofStates(List.of(StateRecord.put(progress, new byte[0]))));
    while (stored.states().get(progress).isPresent()) {
      for (var moment :
          List.of(FaultyStore.Moment.BEFORE_WRITING, FaultyStore.Moment.AFTER_WRITING)) {
        assertThatThrownBy(converter(FaultyStore.failingAt(1, moment, stored))::step)
            .isInstanceOf(StoreException.class);
        LogicalStore restarted = LogicalStore.of(stored);
        for (int i = 0; i < 10; i++) {
          restarted.commit(commits.next());
        }
        commits.assertSameContents(restarted);
      }
    }
    assertThat(RandomCommits.countRows(stored, "doc")).isLessThan(expandedBefore / 3);
  }

  private static SmallDocumentConverter converter(Store stored) {
    return new SmallDocumentConverter(LogicalStore.of(stored), scope -> RandomCommits.VIEWS);
  }
}
