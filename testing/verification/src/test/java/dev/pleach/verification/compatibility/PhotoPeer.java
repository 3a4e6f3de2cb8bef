package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.replica.RemovalReason;
import java.io.IOException;
import java.nio.file.Path;

/** Runs {@link PhotoProgram} in a {@link PeerProcess}. Not thread-safe. */
final class PhotoPeer implements AutoCloseable {
  /** A document with a photo. The JSON identifies the photo after the document is deleted. */
  record Photo(String collection, String id, String json) {}

  private final String name;
  private final PeerProcess process;

  /** Starts a peer that stores its data in a folder. Skips the test if the build is missing. */
  PhotoPeer(Build build, Path folder, PhotoProgram.Storage storage) throws IOException {
    name = folder.getFileName() + " (" + build + ")";
    process = new PeerProcess(build, PhotoProgram.class, folder, storage.name());
  }

  /** Runs a command of {@link PhotoProgram}, and returns its response. */
  String request(String command, String... arguments) throws IOException {
    return process.request(command, arguments);
  }

  /** Creates a database with one collection, and returns the address of the database. */
  String createDatabase(boolean isPrivate, String collection) throws IOException {
    String address = request(isPrivate ? "createPrivate" : "createPublic");
    request("createCollection", collection);
    return address;
  }

  /** Joins the database of another peer as a writer, and waits until a collection exists. */
  void join(PhotoPeer inviter, String collection) throws IOException {
    request("join", inviter.request("invite"));
    request("awaitCollection", collection);
  }

  /** Starts to host databases, and returns the address of this peer. */
  String host() throws IOException {
    request("host");
    return request("address");
  }

  /** Connects to a peer whose port has changed in a restart. */
  void connectTo(PhotoPeer other) throws IOException {
    request("addReplicator", other.request("address"));
  }

  Photo addPhoto(String collection, String id) throws IOException {
    return new Photo(collection, id, request("addPhoto", collection, id));
  }

  /** Returns true if the bytes of a photo are on this peer's disk. */
  boolean stores(Photo photo) throws IOException {
    return Boolean.parseBoolean(request("stores", photo.json()));
  }

  /** Waits for the document of a photo, reads the photo, and compares its bytes. */
  void open(Photo photo) throws IOException {
    awaitDocument(photo.collection(), photo.id());
    assertThat(request("open", photo.collection(), photo.id()))
        .as("%s reads the bytes of %s", name, photo.id())
        .isEqualTo("true");
  }

  void awaitDocument(String collection, String id) {
    awaitResponse("true", "contains", collection, id);
  }

  /** Runs the garbage collection until the bytes of a photo are deleted. */
  void awaitDeleted(Photo photo) {
    await(name + " deletes " + photo.id())
        .until(
            () -> {
              request("collect");
              return !stores(photo);
            });
  }

  /** Syncs until the work is saved. */
  void awaitSaved() {
    await(name + " has saved its work")
        .untilAsserted(
            () -> {
              request("sync");
              assertThat(request("syncState")).contains("isSaved=true");
            });
  }

  void awaitPendingRemoval(RemovalReason reason) {
    awaitResponse("reason=" + reason + "]", "pendingRemovals");
  }

  void awaitNoPendingRemoval() {
    awaitResponse("[]", "pendingRemovals");
  }

  /** Repeats a command until its response contains a text. */
  void awaitResponse(String text, String command, String... arguments) {
    await(command + " of " + name)
        .untilAsserted(() -> assertThat(request(command, arguments)).contains(text));
  }

  @Override
  public void close() {
    process.close();
  }
}
