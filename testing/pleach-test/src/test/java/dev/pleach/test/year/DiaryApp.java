package dev.pleach.test.year;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import dev.pleach.port.PeerAddress;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/** A private diary with photos, for a user who has one phone and an account on a host. */
final class DiaryApp extends App {
  private static final String NAME = "diary";
  private static final String ENTRIES = "entries";

  record Entry(String id, String text, List<Attachment> photos) {}

  DiaryApp(Pleach pleach) {
    super(pleach);
    pleach.findDatabase(NAME).ifPresent(this::use);
  }

  void create(DatabaseOptions options, String host) {
    use(pleach.privateDatabase(NAME, options));
    database().createCollection(ENTRIES);
    database().hostAt(host, Host.TOKEN);
  }

  /** Joins with the recovery link, at the host whose address the application contains. */
  void enterRecoveryLink(String link, PeerAddress host) {
    Invite paper = Invite.parse(link);
    Invite atHost =
        new Invite(paper.database(), List.of(host)).withSecret(paper.secret().orElseThrow());
    use(pleach.join(atHost, "replacement").setName(NAME));
  }

  byte[] backUp() {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try {
      database().backup(archive);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return archive.toByteArray();
  }

  void restore(byte[] archive, String host) {
    try {
      use(pleach.restore(new ByteArrayInputStream(archive)).databases().getFirst());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    database().hostAt(host, Host.TOKEN);
  }

  @Override
  boolean openScreens() {
    return hasDatabase() && database().collectionNames().contains(ENTRIES);
  }

  private TypedCollection<Entry> entries() {
    return database().collection(ENTRIES, Entry.class);
  }

  Optional<Entry> find(String id) {
    return entries().findById(id);
  }

  long count() {
    return database().collection(ENTRIES).countDocuments();
  }

  void add(String id, String text, Optional<Photo> photo) {
    entries()
        .insertOne(
            new Entry(id, text, photo.map(Photo::bytes).map(this::storePhoto).stream().toList()));
  }

  void removePhotos(String id) {
    entries().updateOne(Filter.eq("_id", id), Update.set("photos", List.of()));
  }

  List<Attachment> photosOfAllVersions(String id) {
    return PhotoVersions.of(database().collection(ENTRIES), id);
  }

  void edit(String id, String text) {
    entries().updateOne(Filter.eq("_id", id), Update.set("text", text));
  }
}
