package dev.pleach.docdb.internal.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how {@link InsertParts} splits an insert into batches by document count and by size. */
class InsertPartsTest {
  private final InsertParts<String> parts = new InsertParts<>();

  private void add(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      parts.add("insert", bytes);
    }
  }

  @Test
  void documents_upToTheLimit_areOnePart() {
    add(InsertParts.DOCUMENTS_MAX, 1);
    assertThat(parts.all()).hasSize(1);
    add(1, 1);
    assertThat(parts.all()).extracting(List::size).containsExactly(InsertParts.DOCUMENTS_MAX, 1);
  }

  @Test
  void bytes_upToTheLimit_areOnePart() {
    add(64, 1 << 20);
    assertThat(parts.all()).hasSize(1);
    add(65, 1 << 20);
    assertThat(parts.all()).extracting(List::size).containsExactly(64, 64, 1);
  }
}
