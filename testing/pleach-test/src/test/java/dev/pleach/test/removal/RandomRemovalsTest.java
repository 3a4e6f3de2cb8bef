package dev.pleach.test.removal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks each {@link Law} in the histories of a few fixed seeds. */
@Tag("long")
class RandomRemovalsTest {
  @ParameterizedTest
  @ValueSource(longs = {6, 26, 58})
  void history_ofAFixedSeed_violatesNoLaw(long seed) {
    assertThat(History.draw(seed).findFailure()).isEmpty();
  }
}
