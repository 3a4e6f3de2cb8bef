package dev.pleach.replica.internal.feature.purge;

import dev.pleach.port.Entropy;
import java.nio.ByteBuffer;
import java.time.Duration;

/** Draws the delays that keep devices from doing the same background work at the same time. */
final class RandomDelays {
  private RandomDelays() {}

  static Duration upTo(Duration max, Entropy entropy) {
    byte[] random = new byte[Integer.BYTES];
    entropy.fill(random);
    return Duration.ofMillis(
        Integer.toUnsignedLong(ByteBuffer.wrap(random).getInt()) % max.toMillis());
  }
}
