package dev.pleach.test.year;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Personal notes with texts, photos, undo, search and a bin, which sync through a cloud drive. */
final class NotesApp extends App {
  static final String FOLDER = "folder:/cloud/notes";
  private static final Duration INVITE_LIFETIME = Duration.ofDays(7);
  private static final Duration TIME_IN_BIN = Duration.ofDays(30);

  record Note(String id, String title, String body, List<Attachment> photos) {}

  record BinnedNote(String id, Revision delete) {}

  /** The label that tells the user how far the latest edits have come. */
  enum SaveLabel {
    SAVING,
    IN_FOLDER,
    SAVED
  }

  // Both fields are null until the collection has arrived.
  private TypedCollection<Note> notes;
  private UndoManager undo;

  NotesApp(Pleach pleach) {
    super(pleach);
    pleach.syncThrough(FOLDER);
    pleach.findDatabase("notes").ifPresent(this::use);
  }

  void create(Consumer<String> showRecoveryLink) {
    DatabaseOptions options =
        DatabaseOptions.defaults().withMemberName("me").withRecoveryLink(showRecoveryLink);
    use(pleach.privateDatabase("notes", options));
    database().createCollection("notes");
  }

  String inviteDevice() {
    return database().members().inviteOwnDevice(Optional.of(INVITE_LIFETIME)).link();
  }

  void join(String link, String deviceName) {
    use(pleach.join(Invite.parse(link), deviceName).setName("notes"));
  }

  /** Enters the recovery link on a device that has already joined. */
  void enterRecoveryLink(String link, String deviceName) {
    pleach.join(Invite.parse(link), deviceName);
  }

  @Override
  boolean openScreens() {
    if (notes == null && hasDatabase() && database().collectionNames().contains("notes")) {
      TypedCollection<Note> opened = database().collection("notes", Note.class);
      opened.documents().createIndex(Index.text("title", "body"));
      undo = database().undoManager("notes");
      notes = opened;
    }
    return notes != null;
  }

  SaveLabel saveLabel() {
    if (statusBar().filter(SyncState::isSaved).isPresent()) {
      return SaveLabel.SAVED;
    }
    boolean isInFolder = statusBar().filter(SyncState::isInFolder).isPresent();
    return isInFolder ? SaveLabel.IN_FOLDER : SaveLabel.SAVING;
  }

  Optional<Note> find(String id) {
    return notes.findById(id);
  }

  List<Note> search(String words) {
    return notes.find(Filter.text(words)).toList();
  }

  long count() {
    return notes.documents().countDocuments();
  }

  void add(String id, String title, String body) {
    notes.insertOne(new Note(id, title, body, List.of()));
  }

  void type(Note seen, String body) {
    notes.updateOne(Filter.eq("_id", seen.id()), Update.text("body", seen.body(), body));
  }

  void rename(Note seen, String title) {
    notes.updateOne(seen, new Note(seen.id(), title, seen.body(), seen.photos()));
  }

  void addPhoto(Note seen, byte[] photo) {
    notes.updateOne(Filter.eq("_id", seen.id()), Update.push("photos", storePhoto(photo)));
  }

  void undo() {
    undo.undo();
  }

  void moveToBin(Note seen) {
    notes.deleteById(seen.id());
  }

  List<BinnedNote> bin() {
    List<BinnedNote> bin = new ArrayList<>();
    for (Value value : notes.documents().deletedIds(Filter.all())) {
      String id = ((Value.Text) value).value();
      List<Revision> history = notes.history(id);
      bin.add(new BinnedNote(id, history.get(history.size() - 1)));
    }
    return bin;
  }

  void restore(BinnedNote note) {
    database().revert(List.of(note.delete().commit()));
  }

  /** Returns the ids of the notes that have been in the bin for a month. */
  List<String> expiredIds(Instant now) {
    return bin().stream()
        .filter(note -> note.delete().time().orElse(now).isBefore(now.minus(TIME_IN_BIN)))
        .map(BinnedNote::id)
        .toList();
  }

  void erase(List<String> ids) {
    notes.documents().eraseByIds(ids);
  }
}
