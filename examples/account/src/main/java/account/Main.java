package account;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.Entropy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Signs a second phone in with one link, loses both phones, and recovers with the paper. */
public final class Main {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Main() {}

  public static void main(String[] args) throws IOException {
    Path folder = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "devices");
    try (Pleach server = Pleach.open(folder.resolve("server"));
        Pleach ann = Pleach.open(folder.resolve("ann"));
        Pleach replacement = Pleach.open(folder.resolve("replacement"))) {
      // This host accepts every token. A real host checks the token.
      server.hostFor(
          new HostTerms(
              (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
              100_000_000,
              100));
      Database club = ann.privateDatabase("club");
      String host = server.replica().listenAddresses().get(0).text();
      club.hostAt(host, "ann");
      String invite = club.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")).link();
      List<String> paper = new ArrayList<>();

      try (Pleach first = Pleach.open(folder.resolve("first"));
          Pleach second = Pleach.open(folder.resolve("second"))) {
        Account phone = open(first, host);
        Account newPhone = open(second, host);

        phone.signUp("Bob", paper::add);
        phone.create("diary").createCollection("notes").insertOne(Document.of("text", "hello"));
        phone.join(invite, "club");
        String link = phone.link();
        requireComplete(phone.sync(TIMEOUT));

        requireComplete(newPhone.signIn(link, TIMEOUT));
        printDatabases("The second phone", newPhone);
      }

      Account recovered = open(replacement, host);
      requireComplete(recovered.signIn(paper.get(0), TIMEOUT));
      for (var device : recovered.home().members().self().orElseThrow().devices()) {
        if (!device.isThis()) {
          Report report = recovered.removeDevice(device.peer(), TIMEOUT);
          report.warnings().forEach(System.out::println);
          requireComplete(report);
        }
      }
      printDatabases("The replacement", recovered);
    }
  }

  /** A real application creates the secret once, and keeps it in the key store of the system. */
  private static Account open(Pleach pleach, String host) {
    byte[] deviceSecret = new byte[32];
    Entropy.system().fill(deviceSecret);
    return new Account(pleach, host, "bob", deviceSecret);
  }

  private static void requireComplete(Report report) {
    if (!report.isComplete()) {
      throw new IllegalStateException("the call is incomplete: " + report);
    }
  }

  private static void printDatabases(String device, Account account) {
    List<String> names = account.databases().values().stream().sorted().toList();
    if (!names.equals(List.of("club", "diary"))) {
      throw new IllegalStateException(device + " has only " + names);
    }
    System.out.println(device + " has " + names + ".");
  }
}
