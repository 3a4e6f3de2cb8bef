package dev.pleach.simulator;

import dev.pleach.port.Entropy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Generates deterministic pseudorandom numbers from a seed, with the same results on every runtime.
 * The algorithm is SplitMix64 (Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators,
 * OOPSLA 2014), computed entirely in 64-bit integers.
 *
 * <p>A split stream depends only on the seed and the name, not on the numbers generated earlier.
 * Using a separate stream for each purpose therefore prevents one additional random number from
 * changing all later behaviour.
 *
 * <p>Not thread-safe, and not suitable for generating secrets.
 */
public final class SeededRandom implements Entropy {
  private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final long seed;
  private long state;

  private SeededRandom(long seed) {
    this.seed = seed;
    this.state = seed;
  }

  /** Creates the stream for a seed. Any number is a valid seed. */
  public static SeededRandom of(long seed) {
    return new SeededRandom(mix(seed + GOLDEN_GAMMA));
  }

  /**
   * Returns the stream with the given name, positioned at its start. Equal names give equal
   * streams.
   */
  public SeededRandom split(String name) {
    long hash = FNV_OFFSET;
    for (byte unit : name.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (unit & 0xff)) * FNV_PRIME;
    }
    return new SeededRandom(mix(seed ^ mix(hash)));
  }

  /** Returns the stream with the given number, positioned at its start. */
  public SeededRandom split(long number) {
    return split(Long.toString(number));
  }

  /** Returns the next 64 random bits. */
  public long nextLong() {
    state += GOLDEN_GAMMA;
    return mix(state);
  }

  /** Returns a number from 0 (inclusive) to the bound (exclusive). */
  public int nextInt(int bound) {
    if (bound < 1) {
      throw new IllegalArgumentException("a bound must be positive, got " + bound);
    }
    // Reducing 63 bits modulo an int gives a bias below 2^-32, which no simulation can detect.
    return (int) ((nextLong() >>> 1) % bound);
  }

  /** Returns a number from {@code min} to {@code max}, both inclusive. */
  public int between(int min, int max) {
    return min + nextInt(max - min + 1);
  }

  /** Returns a duration from {@code min} to {@code max}, both inclusive. */
  public Duration between(Duration min, Duration max) {
    return min.plusNanos((long) (nextDouble() * max.minus(min).toNanos()));
  }

  /** Returns a number from 0 (inclusive) to 1 (exclusive). */
  public double nextDouble() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  /**
   * Returns true with the given probability. Consumes no random number if the probability is 0 or
   * less.
   */
  public boolean chance(double probability) {
    return probability > 0 && nextDouble() < probability;
  }

  /** Returns one of the values, chosen uniformly at random. */
  public <T> T pick(List<T> values) {
    return values.get(nextInt(values.size()));
  }

  @Override
  public void fill(byte[] bytes) {
    long word = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (i % Long.BYTES == 0) {
        word = nextLong();
      }
      bytes[i] = (byte) (word >>> (8 * (i % Long.BYTES)));
    }
  }

  private static long mix(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
