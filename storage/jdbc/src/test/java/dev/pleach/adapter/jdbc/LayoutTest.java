package dev.pleach.adapter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.support.internal.StoreTables;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests the decoding of the values in the {@code heads} table. */
class LayoutTest {
  @Test
  void heads_truncatedValue_throwsCorruptData() {
    DocumentId document = DocumentId.of(new byte[32]);
    byte[] heads = new byte[64];
    heads[32] = 1;
    assertThat(StoreTables.heads(document, heads).heads()).hasSize(2);
    assertThatThrownBy(() -> StoreTables.heads(document, Arrays.copyOf(heads, 50)))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(document.hex());
  }
}
