package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pleach.dag.CraftedSignatures.Case;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Size;

/**
 * Tests signature verification with the precomputed point multiples of {@link FrequentKeyVerifier}.
 */
class FrequentKeyVerifierTest {
  @Property(tries = 100)
  void multiplyAndSubtract_matchesReferenceArithmetic(
      @ForAll @Size(32) byte[] secret, @ForAll @Size(32) byte[] one, @ForAll @Size(32) byte[] two) {
    BigInteger factor = number(one);
    BigInteger other = number(two);
    CurvePoint point = CurvePoint.BASE.times(number(secret).add(BigInteger.ONE));
    byte[] sum =
        multiples(CurvePoint.BASE)
            .multiplyAndSubtract(
                CurvePoint.littleEndian(factor), multiples(point), CurvePoint.littleEndian(other))
            .encode();
    BigInteger negated = CurvePoint.L.subtract(other.mod(CurvePoint.L));
    assertThat(sum).isEqualTo(CurvePoint.BASE.times(factor).plus(point.times(negated)).encode());
  }

  @Example
  void pointMultiples_pointNotOnCurve_isRejected() {
    BigInteger y = BigInteger.TWO;
    while (CurvePoint.isOnCurve(y)) {
      y = y.add(BigInteger.ONE);
    }
    byte[] invalidPoint = CurvePoint.littleEndian(y);
    assertThatIllegalArgumentException().isThrownBy(() -> PointMultiples.of(invalidPoint));
  }

  @Example
  @Tag("long")
  void tryVerify_frequentKey_acceptsOnlyHonestSignatures() {
    List<Case> crafted = CraftedSignatures.all();
    Case honest = crafted.get(0);
    for (int i = 0; i < 100; i++) {
      FrequentKeyVerifier.tryVerify(
          PublicKey.of(honest.key()), honest.message(), honest.signature());
    }
    List<String> confirmed =
        crafted.stream()
            .filter(one -> Arrays.equals(one.key(), honest.key()))
            .filter(one -> one.signature().length == Signature.BYTES)
            .filter(one -> !one.name().startsWith("s-")) // the caller validates S first
            .filter(
                one ->
                    FrequentKeyVerifier.tryVerify(
                        PublicKey.of(one.key()), one.message(), one.signature()))
            .map(Case::name)
            .toList();
    assertThat(confirmed).containsExactly("honest-0", "honest-1", "honest-2", "honest-3");
  }

  /** Uses more keys than the cache can store. */
  @Example
  @Tag("long")
  void verify_keysEvictEachOther_resultsStayCorrect() {
    List<SigningKey> keys =
        IntStream.range(0, 140)
            .mapToObj(i -> SigningKey.ofSeed(CurvePoint.littleEndian(BigInteger.valueOf(i))))
            .toList();
    for (int round = 0; round < 8; round++) {
      byte[] message = {(byte) round};
      for (SigningKey key : keys) {
        byte[] signature = key.sign(message).bytes();
        assertThat(StrictEd25519.verify(key.publicKey(), message, signature)).isTrue();
        signature[0] ^= 1;
        assertThat(StrictEd25519.verify(key.publicKey(), message, signature)).isFalse();
      }
    }
  }

  private static PointMultiples multiples(CurvePoint point) {
    return PointMultiples.of(point.encode());
  }

  /** Returns a scalar below 2^253. */
  private static BigInteger number(byte[] bytes) {
    return CurvePoint.fromLittleEndian(bytes).clearBit(255).clearBit(254).clearBit(253);
  }
}
