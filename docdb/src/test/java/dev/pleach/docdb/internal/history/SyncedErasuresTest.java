package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.NodePair;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses real threads, because the simulator runs all background steps before its time advances. */
@Tag("long")
class SyncedErasuresTest {
  @Test
  void sync_afterManyErasuresAndAnInsert_returnsWhenQueriesShowBoth() {
    try (NodePair pair = new NodePair()) {
      Collection alice = pair.aliceCollection();
      alice.insertMany(IntStream.range(0, 2_000).mapToObj(n -> Document.of("_id", n)).toList());
      pair.sync();
      alice.erase(Filter.all());
      Document inserted = Document.of("_id", 1_999, "isNew", true);
      alice.insertOne(inserted);
      pair.connectPermanently();

      assertThat(pair.bob().pleach().sync(Duration.ofMinutes(1)).isComplete()).isTrue();

      assertThat(pair.bobCollection().find().limit(2).toList()).containsExactly(inserted);
    }
  }
}
