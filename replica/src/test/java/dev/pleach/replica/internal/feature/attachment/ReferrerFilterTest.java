package dev.pleach.replica.internal.feature.attachment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReferrerFilterTest {
  private static DocumentId document(int number) {
    return DocumentId.of(ByteBuffer.allocate(32).putInt(number).array());
  }

  private static IndexRow reference(DocumentId document) {
    return IndexRow.put(
        ReferenceRow.TABLE, RowKeys.concat(document.bytes(), new byte[32]), new byte[] {1});
  }

  @Test
  void mayContain_documentWithoutReference_isFalseOnlyAfterTheLastPage() {
    List<DocumentId> stored =
        IntStream.rangeClosed(0, ReferrerFilter.ROWS_PER_PAGE)
            .mapToObj(ReferrerFilterTest::document)
            .toList();
    DocumentId other = document(stored.size());
    Store store = InMemStore.create();
    store.commit(
        new Batch(
            List.of(),
            List.of(),
            stored.stream().map(ReferrerFilterTest::reference).toList(),
            List.of()));
    ReferrerFilter filter = new ReferrerFilter(new ChunkRefCounts(store, () -> 0));

    filter.loadNextPage();
    assertThat(filter.mayContain(other)).isTrue();

    filter.loadNextPage();
    assertThat(stored).allMatch(filter::mayContain);
    assertThat(filter.mayContain(other)).isFalse();

    filter.add(other);
    assertThat(filter.mayContain(other)).isTrue();
  }
}
