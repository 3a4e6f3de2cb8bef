package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.replica.Histories;
import dev.pleach.replica.LowMemoryOptions;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the eviction policy of {@link DocumentCache}. */
class DocumentCacheTest {
  private static final long SECOND = 1_000_000_000L;

  private long now;

  /** The time that each read of the clock adds, which becomes the load time of a document. */
  private long loadNanos;

  private final DocumentCache documents = newCache(LowMemoryOptions.options());

  private DocumentCache newCache(ReplicaOptions options) {
    return new DocumentCache(
        () -> Histories.author(0),
        bytes -> {},
        () -> now += loadNanos,
        options,
        new HistoryReader(new LocalStore(InMemStore.create(), new ReplicaEvents()), new Scopes()),
        () -> 0,
        Set.of(),
        document -> Set.of());
  }

  private CachedDocument use(String name) {
    CachedDocument used = documents.open(Histories.name(name));
    documents.trim();
    return used;
  }

  @Test
  void reserve_untilItIsReleased_lowersTheSizeLimit() {
    ReplicaOptions options = ReplicaOptions.defaults();
    DocumentCache cache = newCache(options);
    long weight = cache.open(Histories.NAME).weight();
    int remaining = (int) (options.documentsHotBytesMax() / 16 / weight);
    cache.reserve(Long.MAX_VALUE);
    for (int i = 0; i < remaining + 10; i++) {
      cache.openNew(Histories.name("d" + i));
    }
    cache.trimBytes();
    assertThat(cache.size()).isEqualTo(remaining);

    cache.reserve(0);
    cache.openNew(Histories.name("further"));
    cache.trimBytes();
    assertThat(cache.size()).isEqualTo(remaining + 1);
  }

  /**
   * Regression test: a document that exceeded the whole cache was reloaded for each of its changes.
   */
  @Test
  void trim_documentWasSlowToLoad_retainsItUntilItIsIdle() {
    loadNanos = SECOND;
    CachedDocument slow = use("slow");
    loadNanos = 0;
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
