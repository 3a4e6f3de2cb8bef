package dev.pleach.docdb.internal.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how {@link InsertBatches} splits an insert into batches by document count and by size. */
class InsertPartsTest {
  private final InsertBatches<String> parts = new InsertBatches<>();

  private void add(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      parts.add("insert", bytes);
    }
  }

  @Test
  void add_documentLimitExceeded_startsNewBatch() {
    add(InsertBatches.DOCUMENTS_MAX, 1);
    assertThat(parts.all()).hasSize(1);
    add(1, 1);
    assertThat(parts.all()).extracting(List::size).containsExactly(InsertBatches.DOCUMENTS_MAX, 1);
  }

  @Test
  void add_byteLimitExceeded_startsNewBatch() {
    add(64, 1 << 20);
    assertThat(parts.all()).hasSize(1);
    add(65, 1 << 20);
    assertThat(parts.all()).extracting(List::size).containsExactly(64, 64, 1);
  }
}
