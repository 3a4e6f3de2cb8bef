package dev.pleach.replica.internal.feature.attachment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.IndexRow;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Compares the rows with the layout in docs/spec/store-format.md. */
class ReferenceRowTest {
  private static final String DOCUMENT = "0d".repeat(32);
  private static final String ATTACHMENT = "0a".repeat(32);
  private static final String ROOT = "07".repeat(32);

  @Test
  void toIndexRowAndRead_eachKindOfReference_useTheSpecifiedBytes() {
    assertLayout(false, Optional.empty(), "00");
    assertLayout(true, Optional.empty(), "01");
    assertLayout(true, Optional.of(Digest.of(bytes(ROOT))), "01" + ROOT);
  }

  private static void assertLayout(boolean isCurrent, Optional<Digest> root, String value) {
    var reference =
        new ReferenceRow(
            DocumentId.of(bytes(DOCUMENT)), Digest.of(bytes(ATTACHMENT)), isCurrent, root);

    IndexRow row = reference.toIndexRow();

    assertThat(row.index()).isEqualTo("chunk-named");
    assertThat(row.key()).isEqualTo(bytes(DOCUMENT + ATTACHMENT));
    assertThat(row.value().orElseThrow()).isEqualTo(bytes(value));
    assertThat(ReferenceRow.read(bytes(DOCUMENT + ATTACHMENT), bytes(value))).isEqualTo(reference);
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }
}
