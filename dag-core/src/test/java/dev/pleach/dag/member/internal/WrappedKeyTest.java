package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.junit.jupiter.api.Test;

/** Tests how {@link WrappedKey} wraps and unwraps content keys with HPKE. */
class WrappedKeyTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final DatabaseId DATABASE = DatabaseId.of(TestDevice.digest("database"));
  private static final ContentKey KEY = new ContentKey(TestDevice.digest("a key"));

  /**
   * Uses the test vector of RFC 9180, A.2.1, which proves interoperability with other
   * implementations.
   */
  @Test
  void wrap_matchesRfcTestVector() {
    byte[] ciphertext =
        WrappedKey.wrap(
            WrappedKey.hpke(),
            HEX.parseHex("4310ee97d88cc1f088a5576c77ab0cf5c3ac797f3d95139c6c84b5429c59662a"),
            HEX.parseHex("4f6465206f6e2061204772656369616e2055726e"),
            HEX.parseHex("436f756e742d30"),
            HEX.parseHex("4265617574792069732074727574682c20747275746820626561757479"),
            HEX.parseHex("909a9b35d3dc4713a5e72a4da274b55d3d3821a37e5d099e74a647db583a904b"));
    assertThat(HEX.formatHex(ciphertext))
        .isEqualTo(
            "1afa08d3dec047a643885163f1180476fa7ddb54c6a8029ea33f95796bf2ac4a"
                + "1c5250d8034ec2b784ba2cfd69dbdb8af406cfe3ff938e131f0def8c8b60b4db"
                + "21993c62ce81883d2dd1b51a28");
  }

  @Test
  void unwrap_succeedsOnlyForRecipientsInTheSameDatabase() {
    AgreementKey ann = AgreementKey.ofSeed(TestDevice.digest("ann"));
    AgreementKey ben = AgreementKey.ofSeed(TestDevice.digest("ben"));
    AgreementKey eve = AgreementKey.ofSeed(TestDevice.digest("eve"));
    WrappedKey wrapped =
        WrappedKey.wrap(DATABASE, KEY, List.of(ann.point(), ben.point()), new Random(1)::nextBytes);
    assertThat(wrapped.unwrap(DATABASE, ann).orElseThrow().secret()).isEqualTo(KEY.secret());
    assertThat(wrapped.unwrap(DATABASE, ben).orElseThrow().id()).isEqualTo(KEY.id());
    assertThat(wrapped.unwrap(DATABASE, eve)).isEmpty();
    assertThat(wrapped.unwrap(DeviceCertificate.NO_DATABASE, ann)).isEmpty();
    byte[] other = wrapped.bytes();
    other[3] ^= 1;
    assertThat(WrappedKey.of(other).unwrap(DATABASE, ann)).isEmpty();
  }

  /**
   * Libsodium rejects the same points. With any scalar, key agreement with such a point results in
   * zero.
   */
  @Test
  void isUsable_pointOfSmallOrder_returnsFalse() {
    String zeros = "00".repeat(31);
    String ones = "ff".repeat(30) + "7f";
    for (String point :
        List.of(
            "00" + zeros,
            "01" + zeros,
            "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
            "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
            "ec" + ones,
            "ed" + ones,
            "ee" + ones)) {
      byte[] bytes = HEX.parseHex(point);
      assertThat(AgreementKey.isUsable(bytes)).isFalse();
      assertThat(agrees(bytes)).isFalse();
      bytes[31] |= (byte) 0x80;
      assertThat(AgreementKey.isUsable(bytes)).isFalse();
      bytes[1] ^= 2;
      assertThat(AgreementKey.isUsable(bytes)).isTrue();
      assertThat(agrees(bytes)).isTrue();
    }
  }

  private static boolean agrees(byte[] point) {
    byte[] scalar = AgreementKey.ofSeed(TestDevice.digest("ann")).scalar();
    return X25519.calculateAgreement(scalar, 0, point, 0, new byte[32], 0);
  }
}
