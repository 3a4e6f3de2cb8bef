package dev.pleach.browser.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link RandomDocuments} is deterministic. */
@Tag("long")
class RandomDocumentsTest {
  @Test
  void oneSeed_givesTheSameDocuments_andAnotherOthers() {
    assertThat(RandomDocuments.make(1, 5, 50)).isEqualTo(RandomDocuments.make(1, 5, 50));
    assertThat(RandomDocuments.make(1, 5, 50)).isNotEqualTo(RandomDocuments.make(2, 5, 50));
  }
}
