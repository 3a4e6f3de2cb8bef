package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pleach.dag.CraftedSignatures.Case;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Size;

/** Tests {@link StrictEd25519} with crafted edge cases, and tests signing keys and signatures. */
class StrictEd25519Test {
  @Example
  void verify_craftedCases_matchReferenceRuleAndGoldenFile() {
    List<String> actual = new ArrayList<>();
    for (Case crafted : CraftedSignatures.all()) {
      boolean isValid = verify(crafted.key(), crafted.message(), crafted.signature());
      assertThat(isValid)
          .as(crafted.name())
          .isEqualTo(ReferenceVerifier.verifyByArithmetic(crafted));
      assertThat(isValid).as(crafted.name()).isEqualTo(ReferenceVerifier.verifyByLibrary(crafted));
      actual.add(line(crafted, isValid));
    }
    Goldens.assertSame("ed25519-crafted.txt", actual);
  }

  @Example
  void verify_craftedCases_acceptsOnlyHonestAndTorsionInR() {
    List<String> accepted =
        CraftedSignatures.all().stream()
            .filter(c -> verify(c.key(), c.message(), c.signature()))
            .map(Case::name)
            .toList();
    assertThat(accepted)
        .hasSize(11)
        .allMatch(n -> n.startsWith("honest-") || n.startsWith("torsion-in-r-"));
  }

  /** Verifies with each key often enough that its multiples are eventually precomputed. */
  @Example
  @Tag("long")
  void verify_repeatedWithSameKey_givesSameResult() {
    for (Case crafted : CraftedSignatures.all()) {
      boolean first = verify(crafted.key(), crafted.message(), crafted.signature());
      for (int i = 0; i < 10; i++) {
        boolean next = verify(crafted.key(), crafted.message(), crafted.signature());
        assertThat(next).as(crafted.name()).isEqualTo(first);
      }
    }
  }

  @Example
  void verify_flippedBitInSignatureKeyOrMessage_fails() {
    SigningKey key = SigningKey.ofSeed(new byte[32]);
    byte[] message = "blk1 and more".getBytes(StandardCharsets.US_ASCII);
    byte[] signature = key.sign(message).bytes();
    byte[] point = key.publicKey().bytes();
    for (int bit = 0; bit < 8 * signature.length; bit++) {
      assertThat(verify(point, message, flipped(signature, bit))).as("bit %d", bit).isFalse();
    }
    for (int bit = 0; bit < 8 * point.length; bit++) {
      assertThat(verify(flipped(point, bit), message, signature)).as("bit %d", bit).isFalse();
    }
    for (int bit = 0; bit < 8 * message.length; bit++) {
      assertThat(verify(point, flipped(message, bit), signature)).as("bit %d", bit).isFalse();
    }
    assertThat(verify(point, message, signature)).isTrue();
  }

  @Property(tries = 50)
  void sign_anyMessage_passesVerificationAndReferenceRule(
      @ForAll @Size(32) byte[] seed, @ForAll @Size(max = 200) byte[] message) {
    SigningKey key = SigningKey.ofSeed(seed);
    Signature signature = key.sign(message);
    assertThat(StrictEd25519.verify(key.publicKey(), message, signature.bytes())).isTrue();
    assertThat(key.publicKey().verifies(message, signature)).isTrue();
    assertThat(key.sign(message)).isEqualTo(signature).hasSameHashCodeAs(signature);
    assertThat(
            ReferenceVerifier.verifyByArithmetic(
                new Case("", key.publicKey().bytes(), message, signature.bytes())))
        .isTrue();
  }

  @Property(tries = 300)
  void verify_randomBytes_fails(
      @ForAll @Size(32) byte[] key, @ForAll @Size(max = 70) byte[] signature) {
    assertThat(verify(key, new byte[4], signature)).isFalse();
  }

  @Example
  void signature_hasExactly64Bytes() {
    for (int length : new int[] {0, 63, 65}) {
      assertThatIllegalArgumentException().isThrownBy(() -> Signature.of(new byte[length]));
    }
    byte[] bytes = new byte[64];
    bytes[0] = 0x1f;
    Signature signature = Signature.of(bytes);
    bytes[1] = 1;
    signature.bytes()[2] = 1;
    assertThat(signature.bytes()).isEqualTo(Signature.of(signature.bytes()).bytes()).endsWith(0);
    assertThat(signature).hasToString("Signature(1f00000000000000)").isNotEqualTo("text");
  }

  @Example
  void seed_has32BytesAndIsNeverPrinted() {
    for (int length : new int[] {0, 31, 33}) {
      assertThatIllegalArgumentException().isThrownBy(() -> SigningKey.ofSeed(new byte[length]));
    }
    byte[] seed = new byte[32];
    Arrays.fill(seed, (byte) 0x5a);
    SigningKey key = SigningKey.ofSeed(seed);
    seed[0] = 0;
    key.seed()[1] = 0;
    assertThat(key.seed()).containsOnly(0x5a);
    assertThat(key.toString()).doesNotContainIgnoringCase("5a5a");
  }

  private static String line(Case crafted, boolean isValid) {
    HexFormat hex = HexFormat.of();
    return String.join(
        " ",
        isValid ? "valid" : "invalid",
        crafted.name(),
        hex.formatHex(crafted.key()),
        hex.formatHex(crafted.message()),
        "[" + hex.formatHex(crafted.signature()) + "]");
  }

  private static boolean verify(byte[] key, byte[] message, byte[] signature) {
    return StrictEd25519.verify(PublicKey.of(key), message, signature);
  }

  private static byte[] flipped(byte[] bytes, int bit) {
    byte[] flipped = bytes.clone();
    flipped[bit / 8] ^= (byte) (1 << (bit % 8));
    return flipped;
  }
}
