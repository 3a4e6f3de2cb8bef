package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Direction;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that Bob's device reads no write that Cat or the owner make after they have received the
 * end of its access. The device meets every other device, and reads all ciphertext from a folder.
 */
@Tag("long")
class RemovedReadsNothingTest extends HostFixture {
  private static final String FOLDER = "folder:shared";

  /** The way in which Cat syncs with the owner. */
  enum Path {
    DIRECT,
    HOST,
    FOLDER,
    SUBSCRIPTION,
    SELECTION,
    REPLICATOR,
    OWNERS_REPLICATOR,
    PUSH,
    PEER_FILTER
  }

  /** The way in which the access of Bob's device ends. */
  enum End {
    REVOKE,
    REMOVE_DEVICE,
    RELAY,
    LEAVE,
    SIGN_OUT,
    REMOVAL_BY_LAPTOP
  }

  /** A call on Bob's laptop, which belongs to another member of his account than his phone. */
  enum OwnChange {
    REMOVE_DEVICE,
    LEAVE,
    RELAY
  }

  private TestDevice bob;
  private TestDevice laptop;

  @BeforeEach
  void addBob() {
    database(owner).createCollection("other");
    bob = add("bob", Role.WRITE);
    laptop = join(network.device("laptop"), members(owner).inviteDevice("bob", Optional.empty()));
  }

  /** Returns each path and each end at least once. */
  static Stream<Arguments> someCombinations() {
    return Stream.of(Path.values())
        .map(path -> Arguments.of(path, End.values()[path.ordinal() % End.values().length]));
  }

  static Stream<Arguments> allCombinations() {
    return Stream.of(Path.values())
        .flatMap(path -> Stream.of(End.values()).map(end -> Arguments.of(path, end)));
  }

  @ParameterizedTest
  @MethodSource("allCombinations")
  @Tag("extended")
  void endOfAccess_everyCombination_hidesLaterWrites(Path path, End end) {
    endOfAccess_writersHaveSynced_hidesLaterWrites(path, end);
  }

  @ParameterizedTest
  @MethodSource("someCombinations")
  void endOfAccess_writersHaveSynced_hidesLaterWrites(Path path, End end) {
    TestDevice cat = addCat(path);
    network.disconnectAll();
    for (TestDevice device : path == Path.FOLDER ? List.of(owner, bob, cat) : List.of(owner, bob)) {
      device.pleach().syncThrough(FOLDER);
    }
    network.settle();

    endAccess(end);
    network.meet(laptop, owner);
    sync(cat, path);
    insert(cat, "from cat");
    insert(owner, "from owner");
    notes(cat).updateOne(Filter.eq("_id", "first"), Update.set("secret", 1));
    network.meet(cat, bob);
    sync(cat, path);

    assertNotes(owner, "first", "from cat", "from owner");
    heal();
    bob.restart();
    bob.pleach().syncThrough(FOLDER);
    network.settle();
    assertThat(notes(bob).find().toList()).isSubsetOf(Document.of("_id", "first"));
  }

  @ParameterizedTest
  @EnumSource
  void ownChange_noAdminIsOnline_hidesLaterWrites(OwnChange change) {
    TestDevice cat = add("cat", Role.WRITE);
    // The thief also has the secret of this invite.
    Invite openInvite = members(bob).inviteOwnDevice(Optional.empty());
    network.settle();
    network.disconnectAll();
    Stream.of(bob, laptop, cat).forEach(device -> device.pleach().syncThrough(FOLDER));
    network.settle();
    bob.stop();

    switch (change) {
      case REMOVE_DEVICE -> members(laptop).removeDevice(bob.peerId());
      case LEAVE -> members(laptop).revoke("bob");
      case RELAY -> members(laptop).grant("bob", Role.RELAY, List.of());
    }
    network.settle();
    insert(cat, "secret");
    network.settle();

    bob.start();
    bob.pleach().join(openInvite);
    bob.pleach().syncThrough(FOLDER);
    network.settle();
    assertThat(notes(bob).findById("secret")).isEmpty();
    assertThat(notes(laptop).findById("secret").isPresent())
        .isEqualTo(change == OwnChange.REMOVE_DEVICE);
  }

  private TestDevice addCat(Path path) {
    if (path == Path.HOST) {
      hostAt(database(owner), host);
    }
    TestDevice cat = network.device("cat");
    boolean isPartial = path == Path.SUBSCRIPTION || path == Path.SELECTION;
    cat.pleach()
        .join(invite("cat", Role.WRITE), "cat", isPartial ? List.of() : List.of("*"))
        .setName("db");
    network.settle();
    List<String> notes = List.of("notes");
    switch (path) {
      case SUBSCRIPTION -> database(cat).subscriptions("notes").subscribe("all", Filter.all());
      case SELECTION -> database(cat).setSyncedCollections(notes);
      case REPLICATOR -> database(cat).addReplicator(owner.address(), notes);
      case OWNERS_REPLICATOR -> database(owner).addReplicator(cat.address(), notes, Direction.PULL);
      case PUSH -> database(cat).addReplicator(owner.address(), notes, Direction.PUSH);
      case PEER_FILTER ->
          database(owner)
              .subscriptions("notes")
              .setPeerFilter(cat.peerId(), Filter.exists("_id", true));
      default -> {}
    }
    network.settle();
    return cat;
  }

  private void endAccess(End end) {
    switch (end) {
      case REVOKE -> members(owner).revoke("bob");
      case REMOVE_DEVICE -> members(owner).removeDevice(bob.peerId());
      case RELAY -> members(owner).grant("bob", Role.RELAY, List.of());
      case LEAVE -> members(bob).revoke("bob");
      case SIGN_OUT -> members(bob).signOut();
      case REMOVAL_BY_LAPTOP -> members(laptop).removeDevice(bob.peerId());
    }
  }

  private void sync(TestDevice cat, Path path) {
    switch (path) {
      case FOLDER -> network.settle();
      case HOST -> Stream.of(owner, cat, owner).forEach(device -> network.meet(device, host));
      default -> network.meet(cat, owner);
    }
  }
}
