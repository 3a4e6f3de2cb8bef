package cart;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.port.KeyStore;
import dev.pleach.replica.DocumentHandle;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Demonstrates a custom data type. Alice and Bob add items to one cart while disconnected, and then
 * sync.
 */
public final class Main {
  public static void main(String[] args) throws Exception {
    byte[] secret = new byte[32]; // Anyone with the secret may read and write.
    new SecureRandom().nextBytes(secret);
    ScopeMembership scope = ScopeMembership.open(ScopeSecret.of(secret));
    InMemNetwork network = InMemNetwork.create();
    try (Replica alice = open(network);
        Replica bob = open(network)) {
      alice.join(scope);
      DocumentHandle<Cart, Cart.Op> cart = alice.document(scope, "weekend", Cart.TYPE);
      cart.edit(now -> new Cart.Op(true, "milk")).toCompletableFuture().join();

      bob.join(scope);
      DocumentHandle<Cart, Cart.Op> bobsCart = bob.document(scope, "weekend", Cart.TYPE);
      bobsCart.edit(now -> new Cart.Op(true, "bread")).toCompletableFuture().join();

      CompletableFuture<Cart> full = new CompletableFuture<>();
      bobsCart.watch(
          now -> {
            if (now.items().size() == 2) {
              full.complete(now);
            }
          });
      bob.addReplicator(alice.listenAddresses().get(0));
      System.out.println("Bob sees " + full.get(30, TimeUnit.SECONDS).items());
    }
  }

  private static Replica open(InMemNetwork network) {
    KeyStore keys = InMemKeyStore.create();
    return Replica.open(
        ReplicaPorts.of(InMemStore.create(), keys, network.transport(keys.peerKey())),
        ReplicaOptions.defaults());
  }
}
