package admission;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Validates OpenID Connect ID tokens, which prove that a user owns a web account (OpenID Connect
 * Core 1.0, section 3.1.3.7).
 *
 * @param issuer the provider's issuer identifier
 * @param client this application's client id at the provider
 * @param key the provider's RSA key, from its {@code jwks_uri}
 * @param clock the clock for the expiry check
 */
public record IdTokens(String issuer, String client, PublicKey key, Clock clock) {
  /**
   * Validates a token and returns its account.
   *
   * @param nonce the nonce that this application sent when it requested the token
   * @throws SecurityException if the token is invalid; the message gives the reason
   */
  public String account(String token, String nonce) {
    String[] parts = token.strip().split("\\.", -1);
    require(parts.length == 3, "the string is not an ID token");
    require(
        json(parts[0]).text("alg").equals(Optional.of("RS256")),
        "the token is not signed with RS256");
    require(isSigned(parts), "the token is not signed by the provider");
    Document claims = json(parts[1]);
    require(
        claims.text("iss").equals(Optional.of(issuer)), "the token was issued by another provider");
    require(isForUs(claims), "the token was issued for another application");
    require(claims.text("nonce").equals(Optional.of(nonce)), "the token has the wrong nonce");
    require(claims.number("exp").orElse(0) > clock.millis() / 1000.0, "the token has expired");
    String subject = claims.text("sub").orElse("");
    require(!subject.isEmpty(), "the token has no subject");
    return issuer + "#" + subject; // Other providers may use the same subject.
  }

  private boolean isForUs(Document claims) {
    List<Value> audiences = claims.list("aud").orElseGet(() -> claims.get("aud").stream().toList());
    // Another audience could replay the token here.
    return audiences.equals(List.of(Value.of(client)));
  }

  private boolean isSigned(String[] parts) {
    try {
      Signature check = Signature.getInstance("SHA256withRSA");
      check.initVerify(key);
      check.update((parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII));
      return check.verify(bytes(parts[2]));
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static Document json(String part) {
    try {
      return Document.parse(new String(bytes(part), StandardCharsets.UTF_8));
    } catch (RuntimeException e) {
      throw new SecurityException("the string is not an ID token", e);
    }
  }

  private static byte[] bytes(String part) {
    try {
      return Base64.getUrlDecoder().decode(part);
    } catch (IllegalArgumentException e) {
      throw new SecurityException("the string is not an ID token", e);
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new SecurityException(message);
    }
  }
}
