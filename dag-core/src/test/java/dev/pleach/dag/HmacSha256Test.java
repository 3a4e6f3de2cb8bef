package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.util.Random;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

/** Compares {@link Hashing#hmacSha256} with the JDK's implementation. */
class HmacSha256Test {
  @Test
  void hmacSha256_keysAroundTheBlockSize_equalsTheJdk() throws GeneralSecurityException {
    Random random = new Random(1);
    for (int length = 1; length <= 130; length++) {
      byte[] key = bytes(random, length);
      byte[] first = bytes(random, length - 1);
      byte[] second = bytes(random, random.nextInt(200));
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      mac.update(first);

      assertThat(Hashing.hmacSha256(key, first, second)).isEqualTo(mac.doFinal(second));
    }
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
