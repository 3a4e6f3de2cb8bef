package files;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WatchStart;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.transport.MessageTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Syncs two peers, each with its own store, through a shared folder. Alice writes a note, and Bob
 * reads that note and all earlier notes.
 */
public final class Main {
  private Main() {}

  /** Runs the example. The arguments are a folder for all data, and the words of the note. */
  public static void main(String[] args) throws Exception {
    if (args.length < 2) {
      System.err.println("usage: FOLDER WORDS...");
      System.exit(2);
    }
    String note = String.join(" ", List.of(args).subList(1, args.length));
    writeAndSync(Path.of(args[0]), note).forEach(System.out::println);
  }

  /** Writes a note as Alice, and returns Bob's notes once the new note has reached him. */
  static List<String> writeAndSync(Path folder, String note) throws Exception {
    try (Store store = JournalStore.in(folder.resolve("alice"));
        Pleach alice = open(folder, "alice", store);
        Store other = JournalStore.in(folder.resolve("bob"));
        Pleach bob = open(folder, "bob", other)) {
      Database database = alice.privateDatabase("notes");
      database.createCollection("notes").insertOne(Document.of("text", note));

      // Bob joins in the first run, and reconnects automatically in later runs.
      Database copy =
          bob.databases().stream()
              .filter(joined -> joined.id().equals(database.id()))
              .findFirst()
              .orElseGet(() -> bob.join(database.members().invite(InviteTerms.of(Role.READ))));
      Collection notes = copy.awaitCollection("notes", Duration.ofSeconds(30));
      CountDownLatch arrived = new CountDownLatch(1);
      notes.watch(Filter.eq("text", note), WatchStart.EXISTING, event -> arrived.countDown());
      if (!arrived.await(30, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the note has not reached Bob");
      }
      return notes.find(Filter.all()).toList().stream()
          .map(document -> document.text("text").orElse(""))
          .toList();
    }
  }

  private static Pleach open(Path folder, String name, Store store) throws Exception {
    Path home = Files.createDirectories(folder.resolve(name));
    KeyStore keys = FileKeyStore.in(home);
    FolderCarrier carrier = new FolderCarrier(folder.resolve("inboxes"));
    return Pleach.open(
        PleachOptions.builder(store, keys)
            .transport(key -> MessageTransport.over("folder", key, carrier))
            .build());
  }
}
