package admission;

import dev.pleach.docdb.Document;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;

/** Simulates an identity provider. A real application reaches its provider over the web. */
final class Provider {
  private static final int TOKEN_LIFETIME_SECONDS = 300;

  private Provider() {}

  static String token(PrivateKey key, String issuer, String client, String account, String nonce)
      throws GeneralSecurityException {
    return token(
        key,
        Document.of("alg", "RS256"),
        Document.of("iss", issuer)
            .with("aud", client)
            .with("sub", account)
            .with("nonce", nonce)
            .with("exp", Instant.now().getEpochSecond() + TOKEN_LIFETIME_SECONDS));
  }

  static String token(PrivateKey key, Document header, Document claims)
      throws GeneralSecurityException {
    String signed = base64Url(utf8(header.toJson())) + "." + base64Url(utf8(claims.toJson()));
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(key);
    signature.update(utf8(signed));
    return signed + "." + base64Url(signature.sign());
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String base64Url(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
