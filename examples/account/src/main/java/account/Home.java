package account;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The collections of the home database, a private database whose only member is the user. Its
 * member list is the list of the user's devices.
 */
record Home(Database database) {
  /** The id of the recipient that stands for the paper. */
  static final String PAPER = "paper";

  private static final List<String> COLLECTIONS =
      List.of("databases", "recipients", "signInLinks", "spareLinks");

  /**
   * A database of the user.
   *
   * @param id the address of the database
   * @param member the user's member id; empty until the other devices can join, and after the
   *     user's removal
   * @param recovery the recovery link, encrypted for the paper; empty in another user's database
   * @param rejoiningDevice the peer id of a device that has accepted a further invite, and has not
   *     joined yet; otherwise empty
   */
  record DatabaseEntry(
      String id, String name, String member, String recovery, String rejoiningDevice) {
    DatabaseId databaseId() {
      return DatabaseId.parse(id);
    }

    boolean isOwned() {
      return !recovery.isEmpty();
    }
  }

  /** The public key of the paper, or of the device whose peer id is the id. */
  record Recipient(String id, String key) {}

  /** An unused sign-in link. The id is the public key that is derived from the link. */
  record SignInLink(String id, Instant expires) {}

  /** A device invite that is encrypted for a key. The id is the id in the member list. */
  record SpareLink(String id, String database, String member, String key, String ciphertext) {}

  Member user() {
    return database.members().self().orElseThrow(() -> new IllegalStateException("not signed in"));
  }

  /** Returns the peer ids of the devices that are signed in. */
  Set<String> devices() {
    return Users.activeDevices(user());
  }

  TypedCollection<DatabaseEntry> entries() {
    return database.collection("databases", DatabaseEntry.class);
  }

  TypedCollection<Recipient> recipients() {
    return database.collection("recipients", Recipient.class);
  }

  TypedCollection<SignInLink> signInLinks() {
    return database.collection("signInLinks", SignInLink.class);
  }

  TypedCollection<SpareLink> spareLinks() {
    return database.collection("spareLinks", SpareLink.class);
  }

  /**
   * Creates all collections before the first sync. A collection that a later call created could be
   * unsaved when its device is lost, and would then stay incomplete on the other devices.
   */
  void createCollections() {
    COLLECTIONS.forEach(database::createCollection);
  }

  boolean hasArrived() {
    return database.collectionNames().containsAll(COLLECTIONS)
        && recipients().findById(PAPER).isPresent();
  }

  /** Returns true if the account's collections are complete, whatever the application has added. */
  boolean isComplete() {
    return database.collectionNames().containsAll(COLLECTIONS)
        && Collections.disjoint(database.syncState().incompleteCollections(), COLLECTIONS);
  }

  /** Stores a public key, and writes nothing if the key is stored already. */
  void publishKey(String id, String key) {
    if (recipients().findById(id).isEmpty()) {
      recipients().insertOne(new Recipient(id, key));
    } else {
      recipients().updateOne(Filter.eq("_id", id), Update.set("key", key));
    }
  }

  /** Returns true if the link was still listed. */
  boolean deleteSignInLink(String key) {
    return signInLinks().deleteById(key).deletedCount() > 0;
  }

  void setRejoiningDevice(String address, String peer) {
    entries().updateOne(Filter.eq("_id", address), Update.set("rejoiningDevice", peer));
  }

  /** Records that the user is a member of a database. Returns true after a change. */
  boolean recordMember(DatabaseEntry entry, String member) {
    return replaceMember(entry, "", member);
  }

  /** Records that a member was removed, so that no device waits. Returns true after a change. */
  boolean forgetMember(DatabaseEntry entry, String member) {
    spareLinks().deleteMany(Filter.eq("member", member));
    return replaceMember(entry, member, "");
  }

  private boolean replaceMember(DatabaseEntry entry, String expected, String member) {
    if (entry.member().equals(expected)) {
      entries().updateOne(Filter.eq("_id", entry.id()), Update.set("member", member));
    }
    return entry.member().equals(expected);
  }
}
