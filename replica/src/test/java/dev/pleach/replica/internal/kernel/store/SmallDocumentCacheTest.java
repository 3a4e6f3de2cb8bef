package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SmallDocumentCacheTest {
  private static final long HEAP_BYTES = 4L << 30;

  @Test
  void bytesMaxFor_spareHeap_coversAllDocuments() {
    assertThat(SmallDocumentCache.bytesMaxFor(150_000, HEAP_BYTES))
        .isBetween(150_000 * 2_000L, HEAP_BYTES / 8);
  }

  @Test
  void bytesMaxFor_commitNeedsTheHeap_staysSmall() {
    assertThat(SmallDocumentCache.bytesMaxFor(450_000, HEAP_BYTES)).isEqualTo(HEAP_BYTES / 32);
  }
}
