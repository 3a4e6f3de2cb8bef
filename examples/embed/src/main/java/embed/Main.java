package embed;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WatchStart;
import dev.pleach.port.KeyStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Syncs two peers in one process. Alice writes a document, and Bob is notified of it. */
public final class Main {
  public static void main(String[] args) throws Exception {
    InMemNetwork network = InMemNetwork.create();
    try (Pleach alice = open(network);
        Pleach bob = open(network)) {
      Database database = alice.privateDatabase("garden");
      database.createCollection("todos").insertOne(Document.of("title", "water the hedge"));

      Invite invite = database.members().invite(InviteTerms.of(Role.WRITE));
      Collection todos = bob.join(invite).awaitCollection("todos", Duration.ofSeconds(30));
      CompletableFuture<Document> arrived = new CompletableFuture<>();
      todos.watch(
          Filter.all(), WatchStart.EXISTING, event -> event.after().ifPresent(arrived::complete));
      System.out.println("Bob has " + arrived.get(30, TimeUnit.SECONDS).toJson());
    }
  }

  private static Pleach open(InMemNetwork network) {
    KeyStore keys = InMemKeyStore.create();
    return Pleach.open(
        PleachOptions.builder(InMemStore.create(), keys)
            .transport(network.transport(keys.peerKey()))
            .build());
  }
}
