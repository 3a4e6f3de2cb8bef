package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.Update;
import dev.pleach.replica.NotAllowedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the bin for deleted documents in docs/how-to/history-and-undo.md. */
@Tag("long")
class BinRecipeTest {
  private static final Document SEEDS = Document.of("_id", "seeds", "title", "Buy seeds");
  private static final Document HEDGE =
      Document.of("_id", "hedge", "title", "Cut the hedge", "tags", List.of("may"));
  private static final Document RENAMED_HEDGE =
      Document.of("_id", "hedge", "title", "Cut the beech hedge", "tags", List.of("may"));

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice alice = network.device("alice");
  private final TestDevice bob = network.device("bob");

  record DeletedNote(Value id, String title, Cid delete) {}

  private record Bin(Database database, Collection notes) {
    List<DeletedNote> list() {
      List<DeletedNote> bin = new ArrayList<>();
      for (Value id : notes.deletedIds(Filter.all())) {
        List<Revision> history = notes.history(id).stream().filter(Revision::counts).toList();
        Revision delete = history.get(history.size() - 1);
        String title =
            notes.at(id, delete.parents()).flatMap(note -> note.text("title")).orElse("");
        bin.add(new DeletedNote(id, title, delete.commit()));
      }
      return bin;
    }

    void restore(DeletedNote note) {
      database.revert(List.of(note.delete()));
    }

    void empty() {
      notes.eraseByIds(notes.deletedIds(Filter.all()));
    }
  }

  @BeforeEach
  void shareTwoNotes() {
    Database database = alice.pleach().privateDatabase("notes");
    database.members().addRecoveryLink(_ -> {});

    database.createCollection("notes").insertMany(List.of(HEDGE, SEEDS));
    bob.pleach()
        .join(database.members().invite(InviteTerms.of(Role.WRITE)).link())
        .setName("notes");
    network.settle();
  }

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void list_renamedAndDeletedNote_hasTheLastTitleOnBothDevices() {
    rename(bob, "Cut the beech hedge");
    deleteHedge(bob);
    network.settle();

    assertThat(titlesInBin(alice)).containsExactly("Cut the beech hedge");
    assertThat(titlesInBin(bob)).containsExactly("Cut the beech hedge");
  }

  @Test
  void restore_onAnotherDeviceAfterARestart_restoresTheNoteOnBothDevices() {
    deleteHedge(alice);
    network.settle();
    bob.restart();

    restore(bob, "Cut the hedge");

    assertNotesAndEmptyBins(HEDGE, SEEDS);
  }

  @Test
  void restore_oneNoteOfADeleteMany_leavesTheOtherNoteInTheBin() {
    notes(alice).deleteMany(Filter.all());

    restore(alice, "Buy seeds");

    assertThat(notes(alice).find().toList()).containsExactly(SEEDS);
    assertThat(titlesInBin(alice)).containsExactly("Cut the hedge");
  }

  @Test
  void restore_noteThatWasRestoredAndDeletedAgain_restoresTheNote() {
    for (TestDevice device : List.of(alice, alice, bob)) {
      deleteHedge(alice);
      network.settle();

      restore(device, "Cut the hedge");

      assertNotesAndEmptyBins(HEDGE, SEEDS);
    }
  }

  @Test
  void restore_bothDevicesHaveDeletedTheNoteOffline_restoresTheNote() {
    network.disconnectAll();
    deleteHedge(alice);
    deleteHedge(bob);
    network.heal();
    network.settle();

    restore(bob, "Cut the hedge");

    assertNotesAndEmptyBins(HEDGE, SEEDS);
  }

  @Test
  void restore_onBothDevicesOffline_doublesNoContent() {
    deleteHedge(alice);
    network.settle();
    network.disconnectAll();

    restore(alice, "Cut the hedge");
    restore(bob, "Cut the hedge");
    network.heal();

    assertNotesAndEmptyBins(HEDGE, SEEDS);
  }

  @Test
  void restore_deletedInATransactionWithAnotherNote_throws() {
    bin(alice).database().runInTransaction(tx -> tx.collection("notes").deleteMany(Filter.all()));

    assertThatThrownBy(() -> restore(alice, "Buy seeds"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(titlesInBin(alice)).containsExactlyInAnyOrder("Cut the hedge", "Buy seeds");
  }

  @Test
  void restore_purgedBeforeItsDelete_restoresTheNote() {
    rename(alice, "Cut the beech hedge");
    notes(alice).purgeHistory(Filter.all());
    deleteHedge(alice);
    network.settle();

    restore(bob, "Cut the beech hedge");

    assertNotesAndEmptyBins(RENAMED_HEDGE, SEEDS);
  }

  @Test
  void restore_laterEditsOfARemovedMemberAreRevoked_restoresTheNote() {
    Database database = bin(alice).database();
    TestDevice laptop = network.device("laptop");
    laptop
        .pleach()
        .join(database.members().inviteOwnDevice(Optional.empty()).link())
        .setName("notes");
    network.settle();
    network.partition(alice);
    deleteHedge(alice);
    database.members().removeDevice(bob.peerId());
    rename(bob, "First");
    rename(bob, "Second");
    network.settle();
    network.heal();
    network.settle();

    restore(laptop, "Cut the hedge");

    assertThat(notes(laptop).find().toList()).containsExactly(HEDGE, SEEDS);
  }

  @Test
  void list_anotherDeviceHasEditedTheNoteOffline_omitsTheNote() {
    network.disconnectAll();
    deleteHedge(alice);
    rename(bob, "Cut the beech hedge");
    network.heal();

    assertNotesAndEmptyBins(RENAMED_HEDGE, SEEDS);
  }

  @Test
  void empty_byTheOwner_erasesOnlyTheDeletedNoteOnBothDevices() {
    deleteHedge(bob);
    network.settle();

    bin(alice).empty();

    assertNotesAndEmptyBins(SEEDS);
    assertThat(notes(bob).history("hedge")).isEmpty();
  }

  @Test
  void empty_anotherDeviceHasRestoredTheNoteOffline_erasesTheNote() {
    deleteHedge(alice);
    network.settle();
    network.disconnectAll();
    restore(bob, "Cut the hedge");

    bin(alice).empty();
    network.heal();

    assertNotesAndEmptyBins(SEEDS);
  }

  @Test
  void empty_byAWriter_throws() {
    deleteHedge(bob);

    assertThatThrownBy(bin(bob)::empty).isInstanceOf(NotAllowedException.class);
    assertThat(titlesInBin(bob)).containsExactly("Cut the hedge");
  }

  private void assertNotesAndEmptyBins(Document... expected) {
    network.settle();
    for (TestDevice device : List.of(alice, bob)) {
      assertThat(notes(device).find().toList()).containsExactly(expected);
      assertThat(titlesInBin(device)).isEmpty();
    }
  }

  private static void deleteHedge(TestDevice device) {
    notes(device).deleteOne(Filter.eq("_id", "hedge"));
  }

  private static void rename(TestDevice device, String title) {
    notes(device).updateOne(Filter.eq("_id", "hedge"), Update.set("title", title));
  }

  private static void restore(TestDevice device, String title) {
    Bin bin = bin(device);
    bin.restore(
        bin.list().stream().filter(note -> note.title().equals(title)).findAny().orElseThrow());
  }

  private static List<String> titlesInBin(TestDevice device) {
    return bin(device).list().stream().map(DeletedNote::title).toList();
  }

  private static Collection notes(TestDevice device) {
    return bin(device).notes();
  }

  private static Bin bin(TestDevice device) {
    Database database = device.pleach().findDatabase("notes").orElseThrow();
    return new Bin(database, database.collection("notes"));
  }
}
