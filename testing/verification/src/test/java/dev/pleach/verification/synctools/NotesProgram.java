package dev.pleach.verification.synctools;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.dag.Digest;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.Update;
import dev.pleach.port.PeerId;
import dev.pleach.replica.StorageSync;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.stream.Collectors;

/**
 * Runs the application of the guide without any network, for {@link Device}. Each input line is a
 * command with its arguments, and gets one line as the response. Problems go to the standard error.
 */
final class NotesProgram {
  private static final String NOTES = "notes";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Pleach pleach;
  private final StorageSync storage;

  private NotesProgram(Pleach pleach, String address) {
    this.pleach = pleach;
    pleach.watchProblems(
        problem -> System.err.println("PROBLEM " + problem.kind() + " " + problem.message()));
    this.storage = pleach.syncThrough(address);
  }

  /** Syncs through the address in the only argument, and executes commands until the input ends. */
  public static void main(String[] arguments) {
    Scanner commands = new Scanner(System.in, UTF_8);
    try (Pleach pleach = Pleach.open(Path.of("data"), options -> options.offline())) {
      NotesProgram program = new NotesProgram(pleach, arguments[0]);
      while (commands.hasNextLine()) {
        String response;
        try {
          response = String.valueOf(program.execute(commands.nextLine().split("\t", -1)));
        } catch (IOException | RuntimeException e) {
          response = Device.FAILURE + e;
        }
        System.out.println(response.replace('\n', ' '));
      }
    }
  }

  private Object execute(String[] words) throws IOException {
    String id = words.length > 1 ? words[1] : "";
    switch (words[0]) {
      case "join" -> pleach.join(id).setName(NOTES);
      case "recover" -> pleach.join(Invite.parse(id), "replacement").setName(NOTES);
      case "revoke" -> database().members().revoke(id);
      case "removeDevice" -> database().members().removeDevice(PeerId.parse(id));
      case "insert" -> notes().insertOne(Document.of("_id", id, "text", words[2]));
      case "set" -> notes().updateOne(Filter.eq("_id", id), Update.set("text", words[2]));
      case "type" ->
          notes().updateOne(Filter.eq("_id", id), Update.editText("text", 0, 0, words[2] + " "));
      case "erase" -> notes().eraseById(id);
      case "addPhoto" ->
          notes().insertOne(Document.of("_id", id, "photo", pleach.attachments().put(Path.of(id))));
      default -> {
        return query(words[0], id);
      }
    }
    return "";
  }

  private Object query(String command, String argument) throws IOException {
    return switch (command) {
      case "create" -> create();
      case "inviteOwnDevice" ->
          database().members().inviteOwnDevice(Optional.of(Duration.ofDays(7))).link();
      case "invite" ->
          database().members().invite(InviteTerms.of(Role.WRITE).withName(argument)).link();
      case "peerId" -> pleach.replica().peerId();
      case "sync" -> pleach.sync(TIMEOUT).outcome();
      case "label" -> label(database().syncState());
      case "reason" -> database().syncState().reason().map(Enum::name).orElse("");
      case "joinFailure" -> database().members().joinFailure().orElse("");
      case "isCurrent" -> database().syncState().isCurrent();
      case "findings" -> storage.status().findings();
      case "notes" ->
          notes().find().toList().stream().map(Document::toJson).collect(Collectors.joining("\t"));
      case "photoHash" -> photoHash(argument);
      default -> throw new IllegalArgumentException("unknown command: " + command);
    };
  }

  /** Returns the recovery link. */
  private String create() {
    List<String> links = new ArrayList<>();
    pleach
        .privateDatabase(NOTES, DatabaseOptions.defaults().withRecoveryLink(links::add))
        .createCollection(NOTES);
    return links.get(0);
  }

  private static String label(SyncState state) {
    if (state.isLoading()) {
      return "Loading";
    }
    if (state.isSaved()) {
      return "Saved";
    }
    return state.isInFolder() ? "In the sync folder" : "Saving";
  }

  private String photoHash(String id) throws IOException {
    Document note = notes().findById(id).orElseThrow();
    try (InputStream photo = pleach.attachments().open(note.attachment("photo").orElseThrow())) {
      return Digest.sha256(photo.readAllBytes()).hex();
    }
  }

  private Database database() {
    return pleach.findDatabase(NOTES).orElseThrow();
  }

  private Collection notes() {
    return database().collection(NOTES);
  }
}
