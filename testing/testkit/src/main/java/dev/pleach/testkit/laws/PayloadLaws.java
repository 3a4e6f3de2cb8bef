package dev.pleach.testkit.laws;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.Payload;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.testkit.arbitraries.Payloads;
import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/**
 * Tests law 15 for payload codecs: decoding any bytes returns either ops or a rejection and never
 * throws, and every valid payload has exactly one encoding.
 */
@AddLifecycleHook(SeedReplay.class)
public abstract class PayloadLaws {
  /** Constructor for subclasses. */
  protected PayloadLaws() {}

  /** Decodes the payload of a block that declares the given number of ops. */
  protected Decoded<Payload> decode(byte[] bytes, int opCount) {
    return Payload.decode(bytes, opCount);
  }

  /** Encodes the ops of a payload. */
  protected byte[] encode(Payload payload) {
    return Payload.of(payload.ops()).bytes();
  }

  /** Returns a generator of payloads with all kinds of ops, containers and values. */
  @Provide
  protected Arbitrary<Payload> payloads() {
    return Payloads.payloads();
  }

  /** Law 15: an encoded payload decodes to equal ops. */
  @Property
  void law15_encodedPayload_decodesToEqualOps(@ForAll("payloads") Payload payload) {
    Payload read = decode(payload.bytes(), payload.opCount()).orThrow();
    assertThat(read.ops()).isEqualTo(payload.ops());
    assertThat(encode(read)).isEqualTo(payload.bytes());
  }

  /** Law 15: arbitrary bytes decode to ops or are rejected. */
  @Property
  void law15_arbitraryBytes_areCanonicalOrRejected(
      @ForAll byte[] bytes, @ForAll @IntRange(max = 65_535) int opCount) {
    assertCanonicalIfValid(bytes, opCount);
  }

  /**
   * Law 15: corrupted payloads, which are closer to valid input than arbitrary bytes, also decode
   * to ops or are rejected.
   */
  @Property
  void law15_corruptedBytes_areCanonicalOrRejected(
      @ForAll("payloads") Payload payload, @ForAll long seed) {
    Random random = new Random(seed);
    byte[] bytes = payload.bytes();
    for (int i = 0; i < 8 && bytes.length > 0; i++) {
      byte[] corrupted = bytes.clone();
      corrupted[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      assertCanonicalIfValid(corrupted, payload.opCount());
      assertCanonicalIfValid(
          Arrays.copyOf(bytes, random.nextInt(bytes.length + 2)), payload.opCount());
    }
  }

  private void assertCanonicalIfValid(byte[] bytes, int opCount) {
    decode(bytes, opCount)
        .value()
        .ifPresent(
            payload -> {
              assertThat(encode(payload)).isEqualTo(bytes);
              assertThat(payload.opCount()).isEqualTo(opCount);
            });
  }
}
