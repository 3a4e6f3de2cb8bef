package dev.pleach.mvds.internal;

import dev.pleach.port.Entropy;
import java.nio.ByteBuffer;

/** Generates random fractions from an entropy source. */
public final class RandomFractions {
  private RandomFractions() {}

  /** Returns a random number from 0 (inclusive) to 1 (exclusive). */
  public static double next(Entropy entropy) {
    byte[] random = new byte[Integer.BYTES];
    entropy.fill(random);
    return Integer.toUnsignedLong(ByteBuffer.wrap(random).getInt()) / (double) (1L << 32);
  }
}
