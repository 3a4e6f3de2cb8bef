package admission;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.KeyStore;
import dev.pleach.replica.NotAllowedException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;

/**
 * Admits two users to a private database. Bob authenticates with a web account and may write. Carol
 * authenticates with her wallet and may read.
 */
public final class Main {
  private static final String ISSUER = "https://accounts.example";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  public static void main(String[] args) throws Exception {
    KeyPair provider = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    byte[] seed = new byte[32];
    new SecureRandom().nextBytes(seed);
    SigningKey wallet = SigningKey.ofSeed(seed);
    String carolsAccount = Wallets.did(wallet.publicKey());

    InMemNetwork network = InMemNetwork.create();
    try (Pleach alice = open(network);
        Pleach bob = open(network);
        Pleach carol = open(network)) {
      Database garden = alice.createPrivateDatabase("Alice");
      garden.createCollection("plans");
      InviteIssuer invites =
          new InviteIssuer(garden, Map.of(ISSUER + "#bob", Role.WRITE, carolsAccount, Role.READ));

      IdTokens tokens = new IdTokens(ISSUER, "garden", provider.getPublic(), Clock.systemUTC());
      String token = Provider.token(provider.getPrivate(), ISSUER, "garden", "bob", "nonce 1");
      Collection bobsPlans = join(bob, invites.admit(tokens.account(token, "nonce 1")));
      bobsPlans.insertOne(Document.of("_id", "gate"));
      System.out.println("Bob proved his account and wrote a document");

      Wallets wallets = new Wallets("garden");
      String challenge = wallets.challenge();
      byte[] response = wallet.sign(challenge.getBytes(StandardCharsets.UTF_8)).bytes();
      Collection carolsPlans =
          join(carol, invites.admit(wallets.account(carolsAccount, challenge, response)));
      try {
        carolsPlans.insertOne(Document.of("_id", "pond"));
        throw new AssertionError("Carol could write although she may only read");
      } catch (NotAllowedException e) {
        System.out.println("Carol proved her key, and may read: " + e.getMessage());
      }
    }
  }

  private static Collection join(Pleach device, Invite invite) {
    return device.join(invite).awaitCollection("plans", TIMEOUT);
  }

  private static Pleach open(InMemNetwork network) {
    KeyStore keys = InMemKeyStore.create();
    return Pleach.open(
        PleachOptions.builder(InMemStore.create(), keys)
            .transport(network.transport(keys.peerKey()))
            .build());
  }
}
