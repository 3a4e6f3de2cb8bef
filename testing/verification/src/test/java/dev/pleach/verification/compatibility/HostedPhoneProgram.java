package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.replica.SyncResult;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a phone and its host in two folders, for {@link PeerProcess}. The phone has the database
 * {@code db}, whose note {@code sent} is on the host, and whose note {@code unsent} is not. The
 * phone starts offline.
 */
final class HostedPhoneProgram {
  static final String ANY_PORT = "/ip4/127.0.0.1/tcp/0";

  private final Pleach host;
  private final Pleach phone;
  private final Database database;
  private volatile String recoveryLink = "";

  private HostedPhoneProgram(Pleach host, Pleach phone) {
    this.host = host;
    this.phone = phone;
    database =
        phone.privateDatabase(
            "db", DatabaseOptions.defaults().withRecoveryLink(link -> recoveryLink = link));
    database.createCollection("notes").insertOne(Document.of("_id", "sent"));
    database.hostAt(hostAddress(), "token");
    phone.setOnline(false);
    database.collection("notes").insertOne(Document.of("_id", "unsent"));
  }

  static Pleach open(Path folder, String listen) {
    return Pleach.open(folder, options -> options.listen(listen).findsPeers(false));
  }

  static Pleach openHost(Path folder, String listen) {
    Pleach host = open(folder, listen);
    host.hostFor(
        new HostTerms((_, _) -> CompletableFuture.completedFuture(Optional.of("Ann")), 1 << 24, 9));
    return host;
  }

  /** Takes the folders of the host and of the phone, and executes commands until the input ends. */
  public static void main(String[] arguments) {
    PrintStream responses = new PrintStream(System.out, true, UTF_8);
    Scanner commands = new Scanner(System.in, UTF_8);
    try (Pleach host = openHost(Path.of(arguments[0]), ANY_PORT);
        Pleach phone = open(Path.of(arguments[1]), ANY_PORT)) {
      HostedPhoneProgram program = new HostedPhoneProgram(host, phone);
      while (commands.hasNextLine()) {
        responses.println(program.execute(commands.nextLine().strip()));
      }
    }
  }

  private String hostAddress() {
    return host.replica().listenAddresses().getFirst().text();
  }

  private Object execute(String command) {
    return switch (command) {
      case "hostAddress" -> hostAddress();
      case "recoveryLink" -> recoveryLink;
      case "closeHost", "closePhone" -> {
        (command.equals("closeHost") ? host : phone).close();
        yield "";
      }
      case "sync" -> {
        phone.setOnline(true);
        SyncResult result = database.sync(Duration.ofSeconds(3));
        yield result.outcome() + ", saved: " + database.syncState().isSaved();
      }
      case "problems" ->
          phone.replica().ongoingProblems().stream().map(one -> one.problem().message()).toList();
      default -> throw new IllegalArgumentException("unknown command: " + command);
    };
  }
}
