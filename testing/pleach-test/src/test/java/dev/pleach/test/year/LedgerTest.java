package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LedgerTest {
  private final Ledger ledger = new Ledger();
  private final Copy ann = new Copy("ann");
  private final Copy bob = new Copy("bob");
  private final Copy cat = new Copy("cat");

  private Operation write(Copy origin, String title) {
    Operation operation = new Operation("rename").in("notes").set("note", "title", title);
    ledger.record(operation, origin, 0);
    return operation;
  }

  private Operation writeAndSeeSaved(Copy origin, String title) {
    Operation operation = write(origin, title);
    operation.couldHaveLeft = true;
    operation.wasShownAsSaved = true;
    return operation;
  }

  private Set<String> titles(Copy copy) {
    return ledger.allowed(copy, "note", "title");
  }

  @Test
  void allowed_afterIndirectSync_requiresTheWrite() {
    write(ann, "first");
    assertThat(titles(ann)).containsExactly("first");
    assertThat(titles(cat)).containsExactlyInAnyOrder(ABSENT, "first");

    ledger.sync(List.of(ann, bob));
    ledger.sync(List.of(bob, cat));
    assertThat(titles(cat)).containsExactly("first");
  }

  @Test
  void allowed_concurrentWrites_allowsBothUntilOverwritten() {
    write(ann, "ann");
    write(bob, "bob");
    ledger.sync(List.of(ann, bob));
    assertThat(titles(ann)).containsExactly("ann", "bob");

    write(ann, "resolved");
    assertThat(titles(ann)).containsExactly("resolved");
  }

  @Test
  void allowed_seenValueWasRestoredConcurrently_allowsTheRestoredValue() {
    write(ann, "first");
    write(ann, "second");
    write(ann, "first");
    ledger.record(new Operation("rename").replace("note", "title", "first", "bob"), bob, 0);
    ledger.sync(List.of(ann, bob));

    assertThat(titles(bob)).containsExactly("bob", "first");
  }

  @Test
  void allowed_voidWrite_isForbidden() {
    write(ann, "refused").state = Operation.State.VOID;

    assertThat(titles(ann)).containsExactly(ABSENT);
  }

  @Test
  void restore_thenSync_requiresTheWritesThatPeersHave() {
    Copy backup = ann.backUp();
    write(ann, "sent");
    ledger.sync(List.of(ann, bob));
    Operation unsent = write(ann, "unsent");
    ledger.restore(ann, backup);

    assertThat(ledger.resolveUndelivered(List.of(ann, bob))).containsExactly(unsent);
    assertThat(titles(ann)).containsExactly("sent", "unsent");
  }

  @Test
  void resolveUndelivered_savedWrite_mustSurviveOneLoss() {
    writeAndSeeSaved(ann, "saved");
    ledger.destroy(ann);

    assertThat(ledger.resolveUndelivered(List.of(bob, cat))).isEmpty();
    assertThat(titles(cat)).containsExactly("saved");
  }

  @Test
  void resolveUndelivered_savedWrite_needNotSurviveTwoLosses() {
    writeAndSeeSaved(ann, "saved");
    ledger.destroy(ann);
    ledger.destroy(bob);
    ledger.resolveUndelivered(List.of(cat, new Copy("new")));

    assertThat(titles(cat)).containsExactlyInAnyOrder(ABSENT, "saved");
  }

  @Test
  void sync_peerHasEvictedTheCollection_leavesTheWriteUnsent() {
    ledger.evict(bob, "notes");
    Operation operation = write(ann, "first");
    ledger.sync(List.of(ann, bob));

    assertThat(ann.unsent).containsExactly(operation);
    assertThat(bob.mustShow(operation)).isFalse();
  }
}
