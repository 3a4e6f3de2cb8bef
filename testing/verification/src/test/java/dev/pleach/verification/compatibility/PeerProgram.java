package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.port.PeerId;
import dev.pleach.replica.PeerStatus;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Runs a peer with one database and one collection, for {@link PeerProcess}. Each input line is a
 * command with its arguments, separated by tabs, and gets one line as the response. An exception
 * ends the program.
 *
 * <p>This file is compiled against each {@link Build}, so the file may use only the JDK and the
 * public API of the earlier build.
 */
final class PeerProgram {
  private static final String COLLECTION = "items";
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(60);

  private final Pleach pleach;

  private PeerProgram(Pleach pleach) {
    this.pleach = pleach;
  }

  /**
   * Opens the folder in the first argument, and executes commands until the input ends. The second
   * argument is the number of days by which the clock is ahead.
   */
  public static void main(String[] arguments) {
    PrintStream responses = new PrintStream(System.out, true, UTF_8);
    Scanner commands = new Scanner(System.in, UTF_8).useDelimiter("\n");
    long offsetMillis = Duration.ofDays(Long.parseLong(arguments[1])).toMillis();
    try (Pleach pleach =
        Pleach.open(
            Path.of(arguments[0]),
            options ->
                options
                    .listen("/ip4/127.0.0.1/tcp/0")
                    .findsPeers(false)
                    .clocks(System::nanoTime, () -> System.currentTimeMillis() + offsetMillis))) {
      PeerProgram program = new PeerProgram(pleach);
      while (commands.hasNext()) {
        List<String> words = List.of(commands.next().split("\t"));
        responses.println(program.execute(words.get(0), words.subList(1, words.size())));
      }
    }
  }

  private Object execute(String command, List<String> arguments) {
    return switch (command) {
      case "createPublic" -> pleach.createDatabase().createCollection(COLLECTION).name();
      case "createPrivate" ->
          pleach.createPrivateDatabase("owner").createCollection(COLLECTION).name();
      case "invite" -> inviteWriter();
      case "join" -> pleach.join(arguments.get(0)).awaitCollection(COLLECTION, JOIN_TIMEOUT).name();
      case "setOnline" -> {
        pleach.setOnline(Boolean.parseBoolean(arguments.get(0)));
        yield "";
      }
      case "insert" -> {
        collection().insertMany(arguments.stream().map(Document::parse).toList());
        yield "";
      }
      case "update" ->
          collection()
              .updateOne(byId(arguments.get(0)), Document.parse(arguments.get(1)))
              .matchedCount();
      case "delete" -> collection().deleteOne(byId(arguments.get(0))).deletedCount();
      case "deleteAndUndo" -> {
        try (UndoManager undo = database().undoManager()) {
          collection().deleteOne(byId(arguments.get(0)));
          yield undo.undo();
        }
      }
      case "sync" ->
          pleach.sync(JOIN_TIMEOUT).outcome() + " " + database().collectionState(COLLECTION);
      case "evict" -> database().evictCollection(COLLECTION, UnsentChanges.KEEP);
      case "pendingRemovals" -> pleach.pendingRemovals().size();
      case "upsert" ->
          collection()
              .updateOne(
                  byId(arguments.get(0)), Document.parse(arguments.get(1)), UpdateOptions.upsert())
              .commits()
              .get(0);
      case "revert" -> database().revert(List.of(Cid.parse(arguments.get(0)))).outcome();
      case "erase" -> collection().eraseById(arguments.get(0));
      case "grantTo" -> {
        database().members().grant(arguments.get(0), Role.valueOf(arguments.get(1)), List.of());
        yield "";
      }
      case "role" ->
          database().members().self().flatMap(self -> self.role()).map(Role::name).orElse("");
      case "addReplicators" -> addReplicators(Invite.parse(arguments.get(0)));
      case "inviteAdmin" ->
          database().members().invite(InviteTerms.of(Role.ADMIN).withName(arguments.get(0))).link();
      case "purge" -> collection().purgeHistory(Document.EMPTY);
      case "subscribe" -> {
        database().subscriptions(COLLECTION).subscribe("mine", Document.of("mine", true));
        yield database().subscriptions(COLLECTION).awaitComplete(JOIN_TIMEOUT);
      }
      case "grant" -> {
        database()
            .members()
            .grant(
                database().members().list().get(1).id(), Role.valueOf(arguments.get(0)), List.of());
        yield "";
      }
      case "acceptWrites" -> acceptWrites();
      case "syncState" -> syncState();
      case "setRules" -> setRules(Document.parse(arguments.get(0)));
      case "documents" -> documents();
      default -> executeNetworkCommand(command, arguments);
    };
  }

  private Object executeNetworkCommand(String command, List<String> arguments) {
    return switch (command) {
      case "host" -> {
        pleach.hostFor(
            new HostTerms(
                (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
                1 << 24,
                1));
        yield pleach.replica().listenAddresses().get(0).text();
      }
      case "createOthers" -> {
        for (int i = Integer.parseInt(arguments.get(0)); i > 0; i--) {
          pleach.createPrivateDatabase("other");
        }
        yield "";
      }
      case "insertAndAwaitPeer" ->
          database()
              .awaitPeers(
                  collection().insertOne(Document.parse(arguments.get(0))), 1, JOIN_TIMEOUT);
      case "hostAt" -> database().hostAt(arguments.get(0), "user");
      case "stopHostingAt" -> {
        database().stopHostingAt(arguments.get(0), "user", UnsentChanges.KEEP);
        yield "";
      }
      case "syncThrough" -> pleach.syncThrough("folder:" + arguments.get(0)).status().address();
      case "share" -> database().invite().link();
      case "awaitCollection" -> database().awaitCollection(COLLECTION, JOIN_TIMEOUT).name();
      case "startJoin" -> pleach.join(arguments.get(0)).id();
      case "syncAndGetJoinFailure" -> {
        pleach.sync(Duration.ofSeconds(1));
        yield database().members().joinFailure().orElse("");
      }
      case "inviteOwnDevice" -> database().members().inviteOwnDevice(Optional.empty()).link();
      case "peerId" -> pleach.replica().peerId();
      case "removeDevice" -> {
        database().members().removeDevice(PeerId.parse(arguments.get(0)));
        yield "";
      }
      case "activeDevices" -> activeDevices();
      case "createRecoverable" -> createRecoverable();
      default -> executeSubscriberCommand(command, arguments);
    };
  }

  private Object executeSubscriberCommand(String command, List<String> arguments) {
    return switch (command) {
      case "joinAndSubscribe" -> {
        pleach.join(Invite.parse(arguments.get(0)), "phone", List.of());
        subscriptions().subscribe("mine", Document.of("mine", true));
        yield "";
      }
      case "coverage" -> subscriptions().coverage();
      case "awaitComplete" -> subscriptions().awaitComplete(JOIN_TIMEOUT);
      case "fetch" -> subscriptions().fetch(arguments.get(0), JOIN_TIMEOUT).coverage();
      case "syncResult" -> pleach.sync(JOIN_TIMEOUT);
      case "peerCount" -> peers().size();
      case "blocksIn" -> peers().stream().mapToLong(PeerStatus::blocksIn).sum();
      default -> throw new IllegalArgumentException("unknown command: " + command);
    };
  }

  private List<PeerStatus> peers() {
    return pleach.replica().status().toCompletableFuture().join().peers();
  }

  private Subscriptions subscriptions() {
    return database().subscriptions(COLLECTION);
  }

  private String activeDevices() {
    return database().members().list().stream()
        .flatMap(member -> member.devices().stream())
        .filter(device -> !device.isOut())
        .map(device -> device.peer().toString())
        .collect(Collectors.joining("\t"));
  }

  /** Returns the recovery link. Uses reflection, because the earliest build lacks the method. */
  private String createRecoverable() {
    try {
      Object created =
          Pleach.class.getMethod("createRecoverableDatabase", String.class).invoke(pleach, "owner");
      database().createCollection(COLLECTION);
      return ((Invite) created.getClass().getMethod("recoveryInvite").invoke(created)).link();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Uses reflection, because only the current build has the method. */
  private Object syncState() {
    try {
      return Database.class.getMethod("syncState").invoke(database());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private String acceptWrites() {
    Members members = database().members();
    try {
      Members.class
          .getMethod("acceptWrites", String.class)
          .invoke(members, members.list().get(1).id());
      return "";
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Uses reflection, because only the current build has rules. */
  private String setRules(Document rules) {
    try {
      Class<?> type = Class.forName("dev.pleach.replica.CollectionRules");
      Object parsed = type.getMethod("fromValue", Value.class).invoke(null, rules.toValue());
      Database.class
          .getMethod("setRules", String.class, type)
          .invoke(database(), COLLECTION, parsed);
      return "";
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private String addReplicators(Invite invite) {
    invite
        .peers()
        .forEach(peer -> pleach.replica().addReplicator(peer).toCompletableFuture().join());
    return "";
  }

  private String inviteWriter() {
    Database database = database();
    return database.isPrivate()
        ? database.members().invite(InviteTerms.of(Role.WRITE)).link()
        : database.invite().link();
  }

  private String documents() {
    return collection().find().toList().stream()
        .map(Document::toJson)
        .collect(Collectors.joining("\t"));
  }

  private Database database() {
    return pleach.databases().get(0);
  }

  private Collection collection() {
    return database().collection(COLLECTION);
  }

  private static Document byId(String id) {
    return Document.of("_id", id);
  }
}
