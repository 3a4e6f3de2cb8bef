package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.CraftedSignatures.Case;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Compares single and batch verification with Bouncy Castle behind the prechecks of {@link
 * ReferenceVerifier}, on generated edge cases.
 */
class GeneratedSignaturesTest {
  @Property(tries = 60)
  void verify_validCase_isAcceptedByEveryVerifier(@ForAll Random random) {
    SignatureGenerator generator = new SignatureGenerator(random);

    assertResult(true, List.of(generator.ordinary(), generator.mixedOrderR()), generator, random);
  }

  @Property(tries = 60)
  @Tag("long")
  void verify_invalidCase_isRejectedByEveryVerifier(@ForAll Random random) {
    SignatureGenerator generator = new SignatureGenerator(random);

    assertResult(false, generator.invalidCases(), generator, random);
  }

  private static void assertResult(
      boolean expected, List<Case> cases, SignatureGenerator generator, Random random) {
    for (Case signed : cases) {
      assertThat(ReferenceVerifier.verifyByLibrary(signed))
          .as("reference: %s", signed.name())
          .isEqualTo(expected);
      assertThat(verify(signed)).as("single: %s", signed.name()).isEqualTo(expected);
    }

    // A batch precomputes the multiples of its key, which enables FrequentKeyVerifier.
    List<Case> valid = Stream.generate(generator::ordinary).limit(random.nextInt(1, 40)).toList();
    assertThat(verifyAll(valid)).isTrue();

    for (Case signed : cases) {
      assertThat(verify(signed)).as("frequent key: %s", signed.name()).isEqualTo(expected);
      if (signed.signature().length == Signature.BYTES) {
        List<Case> batch = new ArrayList<>(valid);
        batch.removeIf(other -> !Arrays.equals(other.key(), signed.key()));
        batch.add(random.nextInt(batch.size() + 1), signed);
        assertThat(verifyAll(batch)).as("batch: %s", signed.name()).isEqualTo(expected);
      }
    }
  }

  private static boolean verify(Case signed) {
    return StrictEd25519.verify(PublicKey.of(signed.key()), signed.message(), signed.signature());
  }

  private static boolean verifyAll(List<Case> batch) {
    return BatchVerifier.verifyAll(
        PublicKey.of(batch.get(0).key()),
        batch.stream().map(Case::message).toList(),
        batch.stream().map(signed -> Signature.of(signed.signature())).toList());
  }
}
