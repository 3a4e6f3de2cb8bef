package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.crdt.LocalDocument;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.Callable;

/**
 * Runs devices that exchange only files and links. Each device has one database with the collection
 * "notes", and is named by its data folder. A {@link PeerProcess} runs the program on the earlier
 * build, and a test calls {@link #execute} for the current build.
 */
final class OfflineProgram implements AutoCloseable {
  private static final String NOTES = "notes";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Map<String, Pleach> devices = new HashMap<>();

  /** Executes commands until the input ends. */
  public static void main(String[] arguments) throws IOException {
    PrintStream responses = new PrintStream(System.out, true, UTF_8);
    Scanner commands = new Scanner(System.in, UTF_8).useDelimiter("\n");
    try (OfflineProgram program = new OfflineProgram()) {
      while (commands.hasNext()) {
        String[] words = commands.next().split("\t", -1);
        responses.println(program.execute(words[0], words[1], words[2]));
      }
    }
  }

  /** Executes a command on the device with a data folder. The device starts if necessary. */
  String execute(String command, String folder, String argument) throws IOException {
    Pleach pleach =
        devices.computeIfAbsent(
            folder,
            _ ->
                Pleach.open(
                    Path.of(folder),
                    options -> options.listen("/ip4/127.0.0.1/tcp/0").findsPeers(false)));
    pleach.setOnline(false);
    if (command.equals("stop")) {
      Objects.requireNonNull(devices.remove(folder)).close();
      return "";
    }
    return String.valueOf(
        command.startsWith("read")
            ? refusalOf(() -> read(pleach, command, argument))
            : execute(pleach, command, argument));
  }

  private static Object execute(Pleach pleach, String command, String argument) throws IOException {
    return switch (command) {
      case "create" -> create(pleach);
      case "createPublic" -> pleach.publicDatabase("db").invite().link();
      case "invite" -> database(pleach).members().inviteOwnDevice(Optional.empty()).link();
      case "syncThrough" -> pleach.syncThrough(argument).status().address();
      case "join" -> pleach.join(argument).address();
      case "sync" -> {
        var result = pleach.sync(TIMEOUT);
        yield result.outcome() + " " + result.unreachable().values();
      }
      case "insert" -> notes(pleach).insertOne(Document.of("_id", argument, "text", "first"));
      case "attach" -> {
        var file = pleach.attachments().put(new ByteArrayInputStream(new byte[9]), "image/png");
        yield notes(pleach).updateOne(Filter.eq("_id", argument), Update.set("file", file));
      }
      case "erase" -> notes(pleach).eraseById(argument);
      case "purge" -> {
        notes(pleach).updateOne(Filter.eq("_id", argument), Update.set("text", "second"));
        yield notes(pleach).purgeHistory(Filter.eq("_id", argument));
      }
      case "ids" ->
          database(pleach).localCollections().contains(NOTES)
              ? notes(pleach).find().toList().stream()
                  .map(note -> note.text("_id").orElseThrow())
                  .sorted()
                  .toList()
              : List.of();
      case "drop" -> {
        database(pleach).dropCollectionEverywhere(NOTES);
        yield "";
      }
      case "createNotes" -> database(pleach).createCollection(NOTES).name();
      case "collections" -> database(pleach).collectionNames();
      case "isSaved" -> database(pleach).syncState().isSaved();
      case "countUnsent" -> {
        var state = database(pleach).syncState();
        yield state.unsentDocuments() + ", " + state.unsentAttachments();
      }
      case "isComplete" -> database(pleach).syncState().isComplete();
      case "isCurrent" -> database(pleach).syncState().isCurrent();
      case "countDatabases" -> pleach.databases().size();
      default -> throw new IllegalArgumentException("unknown command " + command);
    };
  }

  /** Creates a private database, and returns its recovery link. */
  private static String create(Pleach pleach) {
    List<String> links = new ArrayList<>();
    pleach
        .privateDatabase("db", DatabaseOptions.defaults().withRecoveryLink(links::add))
        .createCollection(NOTES);
    return links.get(0);
  }

  private static Object read(Pleach pleach, String command, String file) throws IOException {
    byte[] bytes = Files.readAllBytes(Path.of(file));
    Random random = new Random(1);
    return switch (command) {
      case "readLink" -> pleach.join(new String(bytes, UTF_8));
      case "readBackup" -> pleach.restore(Path.of(file));
      case "readImport" -> database(pleach).createCollection(NOTES).importDocument(bytes);
      case "readLoad" -> LocalDocument.load(bytes, random::nextBytes);
      case "readTrusted" -> LocalDocument.loadTrusted(bytes, random::nextBytes);
      case "readApply" ->
          LocalDocument.create(database(pleach).id(), NOTES, "note", random::nextBytes)
              .applyAll(List.of(bytes));
      default -> throw new IllegalArgumentException("unknown command " + command);
    };
  }

  /** Returns "accepted", or the message with which a reader has refused its input. */
  private static String refusalOf(Callable<Object> reader) throws IOException {
    try {
      reader.call();
      return "accepted";
    } catch (IllegalArgumentException e) {
      return "refused: " + e.getMessage();
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  private static Database database(Pleach pleach) {
    return pleach.databases().get(0);
  }

  private static Collection notes(Pleach pleach) {
    return database(pleach).collection(NOTES);
  }

  @Override
  public void close() {
    devices.values().forEach(Pleach::close);
  }
}
