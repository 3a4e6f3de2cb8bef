package admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.Document;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the validation of ID tokens and of wallet signatures. */
class AdmissionTest {
  private static final Instant NOW = Instant.parse("2030-05-06T12:00:00Z");
  private static final Document RS256 = Document.of("alg", "RS256");

  private final KeyPair provider = newKey();
  private final IdTokens tokens =
      new IdTokens(
          "https://a.example", "us", provider.getPublic(), Clock.fixed(NOW, ZoneOffset.UTC));

  private static KeyPair newKey() {
    try {
      return KeyPairGenerator.getInstance("RSA").generateKeyPair();
    } catch (java.security.NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Document claims() {
    return Document.of("iss", "https://a.example")
        .with("aud", "us")
        .with("sub", "bob")
        .with("nonce", "n")
        .with("exp", NOW.getEpochSecond() + 1);
  }

  private String token(Document claims) throws Exception {
    return Provider.token(provider.getPrivate(), RS256, claims);
  }

  @Test
  void idToken_valid_returnsTheAccount() throws Exception {
    assertEquals("https://a.example#bob", tokens.account(token(claims()), "n"));
    Document list = claims().with("aud", List.of("us"));
    assertEquals("https://a.example#bob", tokens.account(token(list) + "\n", "n"));
  }

  @Test
  void idToken_invalid_isRejected() throws Exception {
    String none = Provider.token(provider.getPrivate(), Document.of("alg", "none"), claims());
    String[] valid = token(claims()).split("\\.");
    String[] other = token(claims().with("sub", "alice")).split("\\.");
    for (String wrong :
        List.of(
            token(claims().with("iss", "https://b.example")),
            token(claims().with("aud", "them")),
            token(claims().with("aud", List.of("us", "them"))),
            token(claims().with("nonce", "m")),
            token(claims().with("exp", NOW.getEpochSecond())),
            token(claims().without("exp")),
            token(claims().without("sub")),
            Provider.token(newKey().getPrivate(), RS256, claims()),
            none,
            valid[0] + "." + other[1] + "." + valid[2],
            valid[0] + "." + valid[1] + ".",
            "nonsense",
            "")) {
      assertThrows(SecurityException.class, () -> tokens.account(wrong, "n"), wrong);
    }
  }

  @Test
  void walletChallenge_signed_isAcceptedOnlyOnce() {
    SigningKey key = SigningKey.ofSeed(new byte[32]);
    String did = Wallets.did(key.publicKey());
    Wallets wallets = new Wallets("garden");
    String challenge = wallets.challenge();
    byte[] response = key.sign(challenge.getBytes(StandardCharsets.UTF_8)).bytes();
    assertEquals(did, wallets.account(did, challenge, response));
    assertThrows(SecurityException.class, () -> wallets.account(did, challenge, response));
    assertThrows(
        SecurityException.class, () -> wallets.account(did, wallets.challenge(), response));
    for (String wrong : List.of("", "did:key:z", "did:key:z6Mk", "did:web:example.org")) {
      assertThrows(
          SecurityException.class, () -> wallets.account(wrong, wallets.challenge(), response));
    }
  }
}
