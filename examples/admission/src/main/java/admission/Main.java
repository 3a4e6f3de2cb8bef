package admission;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Watch;
import dev.pleach.port.KeyStore;
import dev.pleach.replica.NotAllowedException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Admits two users to a private database. Bob authenticates with a web account and may write. Carol
 * authenticates with her wallet and may read. Bob then signs in on a tablet and passes the tablet
 * to Carol. Finally, his account is disabled.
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
        Pleach carol = open(network);
        Pleach tablet = open(network)) {
      // A real application shows the recovery link to the owner.
      DatabaseOptions options =
          DatabaseOptions.defaults().withMemberName("Alice").withRecoveryLink(link -> {});
      Database garden = alice.privateDatabase("garden", options);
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

      String secondToken =
          Provider.token(provider.getPrivate(), ISSUER, "garden", "bob", "nonce 2");
      String bobsAccount = tokens.account(secondToken, "nonce 2");
      Members onTablet = signIn(tablet, invites.admit(bobsAccount));
      System.out.println("Bob has " + onTablet.self().orElseThrow().devices().size() + " devices");

      if (!onTablet.signOutAfterSync(TIMEOUT).wasSynced()) {
        throw new AssertionError("the tablet has signed out without sending its writes");
      }
      challenge = wallets.challenge();
      response = wallet.sign(challenge.getBytes(StandardCharsets.UTF_8)).bytes();
      onTablet = signIn(tablet, invites.admit(wallets.account(carolsAccount, challenge, response)));
      System.out.println(
          "Bob signed out, and the tablet has Carol's role: "
              + onTablet.self().flatMap(Member::role).orElseThrow().word());

      invites.disable(bobsAccount);
      Members onPhone = bob.database(garden.id()).members();
      await(onPhone, () -> onPhone.self().flatMap(Member::role).isEmpty());
      System.out.println("Bob's account is disabled, and his first device has no role");
    }
  }

  private static Members signIn(Pleach device, Invite invite) throws InterruptedException {
    Members members = device.join(invite).members();
    await(
        members,
        () ->
            members.self().stream()
                    .flatMap(self -> self.devices().stream())
                    .anyMatch(one -> one.isThis() && !one.isOut())
                && members.joinFailure().isEmpty());
    return members;
  }

  /** Waits until a condition about the members is true. */
  private static void await(Members members, BooleanSupplier condition)
      throws InterruptedException {
    Semaphore changes = new Semaphore(0);
    Watch watch = members.watch(changes::release);
    try (watch) {
      while (!condition.getAsBoolean()) {
        if (!changes.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
          throw new IllegalStateException(
              members.joinFailure().orElse("the members did not change"));
        }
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
