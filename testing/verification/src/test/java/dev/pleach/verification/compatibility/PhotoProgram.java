package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.PeerAddress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a peer with one database whose documents have photos, for {@link PhotoPeer}. The input and
 * the output have the same format as those of {@link PeerProgram}.
 *
 * <p>This file is compiled against {@link Build#RECENT} and {@link Build#CURRENT}, so the file may
 * use only the JDK and the public API of the recent build.
 */
final class PhotoProgram {
  /** The ways in which a peer stores attachments. */
  enum Storage {
    ON_DEMAND,
    /** Downloads all attachments, as the host of a public database must. */
    KEEPS_ALL,
    /** Has room for two photos. */
    LIMITED
  }

  private static final int PHOTO_BYTES = 100_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String TOKEN = "user";

  private final Pleach pleach;

  private PhotoProgram(Pleach pleach) {
    this.pleach = pleach;
  }

  /**
   * Opens the folder in the first argument, and executes commands until the input ends. The second
   * argument names a {@link Storage}.
   */
  public static void main(String[] arguments) throws IOException {
    PrintStream responses = new PrintStream(System.out, true, UTF_8);
    Scanner commands = new Scanner(System.in, UTF_8).useDelimiter("\n");
    Storage storage = Storage.valueOf(arguments[1]);
    try (Pleach pleach =
        Pleach.open(
            Path.of(arguments[0]),
            options -> {
              options.listen("/ip4/127.0.0.1/tcp/0").findsPeers(false);
              options.keepsAttachments(storage == Storage.KEEPS_ALL);
              if (storage == Storage.LIMITED) {
                options.roomBytesMax(PHOTO_BYTES * 5L / 2);
              }
            })) {
      PhotoProgram program = new PhotoProgram(pleach);
      while (commands.hasNext()) {
        List<String> words = List.of(commands.next().split("\t"));
        responses.println(program.execute(words.get(0), words.subList(1, words.size())));
      }
    }
  }

  private Object execute(String command, List<String> arguments) throws IOException {
    String first = arguments.isEmpty() ? "" : arguments.get(0);
    return switch (command) {
      case "createPublic" -> pleach.createDatabase().address();
      case "createPrivate" -> pleach.createPrivateDatabase("owner").address();
      case "createCollection" -> database().createCollection(first).name();
      case "awaitCollection" -> database().awaitCollection(first, TIMEOUT).name();
      case "select" -> run(() -> database().setSyncedCollections(arguments));
      case "drop" -> run(() -> database().dropCollectionEverywhere(first));
      case "insert" -> collection(first).insertOne(Document.of("_id", arguments.get(1)));
      case "contains" -> collection(first).findById(arguments.get(1)).isPresent();
      case "addPhoto" -> addPhoto(first, arguments.get(1));
      case "stores" -> pleach.attachments().isLocal(attachmentOf(Document.parse(first)));
      case "open" -> hasPhotoBytes(first, arguments.get(1));
      case "collect" -> run(() -> pleach.attachments().collectAsync().toCompletableFuture().join());
      case "evict" -> database().evictCollection(first, UnsentChanges.KEEP);
      case "deleteDatabase" -> pleach.deleteDatabase(database().id(), UnsentChanges.KEEP);
      case "pendingRemovals" -> pleach.pendingRemovals();
      case "backUp" -> database().backup(Path.of(first)).warnings();
      case "restore" -> pleach.restore(Path.of(first)).databases().size();
      default -> executeNetworkCommand(command, first);
    };
  }

  private Object executeNetworkCommand(String command, String first) {
    return switch (command) {
      case "invite" ->
          database().isPrivate()
              ? database().members().invite(InviteTerms.of(Role.WRITE)).link()
              : database().invite().link();
      case "join" -> pleach.join(first).address();
      case "joinWithoutPeers" -> pleach.joinDatabase(DatabaseId.parse(first)).address();
      case "address" -> pleach.replica().listenAddresses().get(0).text();
      case "addReplicator" ->
          run(
              () ->
                  pleach
                      .replica()
                      .addReplicator(new PeerAddress(first))
                      .toCompletableFuture()
                      .join());
      case "setOnline" -> run(() -> pleach.setOnline(Boolean.parseBoolean(first)));
      case "sync" -> pleach.sync(TIMEOUT).outcome();
      case "syncState" -> database().syncState();
      case "syncThrough" -> pleach.syncThrough("folder:" + first).status().address();
      case "host" -> run(this::host);
      case "hostAt" -> database().hostAt(first, TOKEN);
      case "hostedDatabases" ->
          pleach.hostedUsers().stream().mapToInt(user -> user.databases()).sum();
      case "stopHostingAt" -> run(() -> database().stopHostingAt(first, TOKEN, UnsentChanges.KEEP));
      default -> throw new IllegalArgumentException("unknown command: " + command);
    };
  }

  private void host() {
    pleach.hostFor(
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1 << 24, 1));
  }

  /** Inserts a document with a photo, and returns the document as JSON. */
  private String addPhoto(String collection, String id) throws IOException {
    Attachment photo =
        pleach.attachments().put(new ByteArrayInputStream(photoBytes(id)), "image/jpeg");
    Document document = Document.of("_id", id, "photo", photo);
    collection(collection).insertOne(document);
    return document.toJson();
  }

  private boolean hasPhotoBytes(String collection, String id) throws IOException {
    Attachment photo = attachmentOf(collection(collection).findById(id).orElseThrow());
    try (InputStream in = pleach.attachments().open(photo)) {
      return Arrays.equals(in.readAllBytes(), photoBytes(id));
    }
  }

  private static Attachment attachmentOf(Document document) {
    return document.attachment("photo").orElseThrow();
  }

  private static byte[] photoBytes(String id) {
    byte[] bytes = new byte[PHOTO_BYTES];
    new Random(id.hashCode()).nextBytes(bytes);
    return bytes;
  }

  private static String run(Runnable action) {
    action.run();
    return "";
  }

  private Database database() {
    return pleach.databases().get(0);
  }

  private Collection collection(String name) {
    return database().collection(name);
  }
}
