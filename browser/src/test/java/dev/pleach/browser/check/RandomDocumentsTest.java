package dev.pleach.browser.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link RandomDocuments} is deterministic. */
@Tag("long")
@Tag("extended")
class RandomDocumentsTest {
  @Test
  void generate_sameSeed_returnsSameDocumentsUnlikeOtherSeed() {
    assertThat(RandomDocuments.generate(1, 5, 50)).isEqualTo(RandomDocuments.generate(1, 5, 50));
    assertThat(RandomDocuments.generate(1, 5, 50)).isNotEqualTo(RandomDocuments.generate(2, 5, 50));
  }
}
