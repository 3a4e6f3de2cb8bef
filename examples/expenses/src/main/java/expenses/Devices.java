package expenses;

import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Pleach;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A host and the devices of two members, which would be three computers in a real club. */
record Devices(Pleach host, Pleach alice, Pleach bob) implements AutoCloseable {
  /** Opens the devices. The members listen on no address, so all data passes through the host. */
  static Devices open(Path folder, int port, Consumer<String> showRecoveryLink) {
    String address = "/ip4/127.0.0.1/tcp/" + port;
    Pleach host = Pleach.open(folder.resolve("host"), options -> options.listen(address));
    Pleach alice = Pleach.open(folder.resolve("alice"), options -> options.listen());
    Pleach bob = Pleach.open(folder.resolve("bob"), options -> options.listen());

    String token = UUID.randomUUID().toString();
    host.hostFor(termsFor(token));
    ExpenseBook.create(alice, "Alice", showRecoveryLink).hostAt(address, token);
    return new Devices(host, alice, bob);
  }

  /** Allows the holder of the token to store 1 GB in ten databases. */
  private static HostTerms termsFor(String token) {
    Optional<String> user = Optional.of("club");
    return new HostTerms(
        (peer, sent) ->
            CompletableFuture.completedFuture(sent.equals(token) ? user : Optional.empty()),
        1_000_000_000,
        10);
  }

  @Override
  public void close() {
    bob.close();
    alice.close();
    host.close();
  }
}
