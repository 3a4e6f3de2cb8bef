package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.CraftedSignatures.Case;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Tests that a batch has the result of {@link StrictEd25519} for each of its signatures. */
class BatchVerifierTest {
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);

  @Example
  @Tag("long")
  void verifyAll_craftedCase_givesTheResultOfSingleVerification() {
    List<Case> cases =
        CraftedSignatures.all().stream()
            .filter(crafted -> crafted.signature().length == Signature.BYTES)
            .toList();
    List<Case> valid = cases.stream().filter(BatchVerifierTest::verifySingly).toList();
    for (Case crafted : cases) {
      List<Case> batch = new ArrayList<>(valid);
      batch.removeIf(other -> !Arrays.equals(other.key(), crafted.key()));
      batch.add(batch.size() / 2, crafted);

      assertThat(verifyAll(List.of(crafted))).as(crafted.name()).isEqualTo(verifySingly(crafted));
      assertThat(verifyAll(batch)).as(crafted.name()).isEqualTo(verifySingly(crafted));
    }
  }

  @Example
  void verifyAll_validSignatures_passesWithEveryDigitWidth() {
    List<Case> all = signed(KEY, 1_024);
    for (int count = 1; count <= all.size(); count *= 2) {
      assertThat(verifyAll(all.subList(0, count))).as("%d signatures", count).isTrue();
    }
  }

  @Property(tries = 200)
  @Tag("long")
  void verifyAll_oneFlippedBit_fails(
      @ForAll @Size(32) byte[] seed,
      @ForAll @IntRange(min = 1, max = 150) int count,
      @ForAll Random random) {
    List<Case> batch = signed(SigningKey.ofSeed(seed), count);
    assertThat(verifyAll(batch)).isTrue();

    Case chosen = batch.get(random.nextInt(count));
    byte[] bytes = random.nextInt(4) == 0 ? chosen.message() : chosen.signature();
    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));

    assertThat(verifyAll(batch)).isFalse();
  }

  /** With equal factors, the two errors would cancel each other. */
  @Example
  void verifyAll_twoOppositeErrors_fails() {
    List<Case> batch = signed(KEY, 40);
    addToS(batch.get(3), BigInteger.ONE);
    addToS(batch.get(4), BigInteger.ONE.negate());

    assertThat(verifyAll(batch)).isFalse();
  }

  @Example
  void verifiesAll_emptyOrUnequalLists_passesOrThrows() {
    assertThat(KEY.publicKey().verifiesAll(List.of(), List.of())).isTrue();
    assertThatThrownBy(() -> KEY.publicKey().verifiesAll(List.of(new byte[1]), List.of()))
        .hasMessage("got 1 messages, but 0 signatures");
  }

  private static void addToS(Case signed, BigInteger error) {
    BigInteger s = Scalars.decode(Arrays.copyOfRange(signed.signature(), 32, 64));
    System.arraycopy(Scalars.reduce(s.add(error)), 0, signed.signature(), 32, 32);
  }

  private static List<Case> signed(SigningKey key, int count) {
    List<Case> cases = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] message = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
      cases.add(new Case("", key.publicKey().bytes(), message, key.sign(message).bytes()));
    }
    return cases;
  }

  private static boolean verifySingly(Case one) {
    return StrictEd25519.verify(PublicKey.of(one.key()), one.message(), one.signature());
  }

  private static boolean verifyAll(List<Case> batch) {
    return BatchVerifier.verifyAll(
        PublicKey.of(batch.get(0).key()),
        batch.stream().map(Case::message).toList(),
        batch.stream().map(one -> Signature.of(one.signature())).toList());
  }
}
