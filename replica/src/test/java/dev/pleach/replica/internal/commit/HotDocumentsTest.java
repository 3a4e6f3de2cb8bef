package dev.pleach.replica.internal.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.replica.Histories;
import dev.pleach.replica.LittleMemory;
import dev.pleach.replica.internal.access.Access;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HotDocumentsTest {
  private static final long SECOND = 1_000_000_000L;

  private long now;

  /** How long each look at the clock takes: so long does a document take to read. */
  private long slowness;

  private final HotDocuments documents =
      new HotDocuments(
          () -> Histories.author(0),
          bytes -> {},
          () -> now += slowness,
          LittleMemory.options(),
          new LocalStore(InMemStore.create(), new ReplicaEvents()).blocks(),
          scope -> Access.OPEN,
          () -> 0,
          Set.of());

  private HotDocument use(String name) {
    HotDocument used = documents.open(Histories.name(name));
    documents.trim();
    return used;
  }

  /** One that is longer than all the room there is was read again for each of its changes. */
  @Test
  void documentThatTookLongToRead_staysAWhileBesideOthers() {
    slowness = SECOND;
    HotDocument slow = use("slow");
    slowness = 0;
    for (int i = 0; i < 10; i++) {
      now += SECOND;
      use("other" + i);
      assertThat(use("slow")).isSameAs(slow);
    }
    now += 4 * SECOND;
    use("other");
    use("another");
    assertThat(use("slow")).isNotSameAs(slow);
  }
}
