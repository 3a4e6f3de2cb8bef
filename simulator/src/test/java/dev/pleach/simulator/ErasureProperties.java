package dev.pleach.simulator;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whoever erases, and whatever happens meanwhile: all come to the same, nothing erased is left or
 * comes back, and nothing else is lost.
 */
class ErasureProperties {
  @Test
  void someStories_endSo() {
    Long seed = Long.getLong("pleach.simulator.seed");
    (seed == null ? LongStream.range(0, 10) : LongStream.of(seed)).forEach(ErasureStory::tell);
  }

  /** The store had taken a batch that failed, and the device was closed before it found out. */
  @Test
  void removalOfTheAdmin_thatWasWrittenThoughItFailed_reachesAll() {
    ErasureStory.tell(40);
  }

  @Tag("soak")
  @Test
  void manyMoreStories_endSoAsWell() {
    LongStream.range(10, 200).forEach(ErasureStory::tell);
  }
}
