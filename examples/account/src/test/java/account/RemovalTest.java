package account;

import static account.Phones.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import account.Phones.Phone;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Member;
import dev.pleach.replica.NotAllowedException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the removal of a phone, and its limits. */
class RemovalTest extends ClubFixture {
  @Test
  void removeDevice_phoneWithUnusedLinks_readsNoLaterWrite() {
    Phone lost = phones.link(bob);
    DatabaseId later = bob.account.create("later").id();
    bob.write(later, "before");
    String signInLink = bob.account.link();
    bob.sync();
    // The phone receives its link to the later database, but does not use the link.
    lost.syncNode();
    Thief thief = new Thief(phones, lost);
    thief.learn(signInLink);
    var links = new Home(lost.account.home()).spareLinks().find().toList();
    thief.learn(links, List.of(Phones.cipherOf(signInLink)));

    bob.remove(lost);
    List<DatabaseId> all = List.of(club, diary, later, bob.account.home().id());
    all.forEach(id -> bob.write(id, "later"));
    bob.sync();

    thief.forbidden.add("later");
    assertEquals(Set.of(), thief.readForbiddenNotes(links, all));
    assertEquals(5, thief.linksTried());
    assertFalse(lost.account.isSignedIn());
    assertEquals(Set.of("before", "later"), phones.recover("bob").read(club));
  }

  @Test
  void removeDevice_phoneLostWhileSavingNewCollections_removesThePhoneEverywhere() {
    Phone second = phones.link(bob);
    bob.online(
        () -> {
          bob.account.sync(TIMEOUT);
          bob.account.home().createCollection("settings");
          bob.database(diary).createCollection("drafts");
          // The host gets the names of the collections, but not yet their contents.
          phones.network.pass(Duration.ofMillis(300));
          return bob;
        });

    Report report = second.online(() -> second.account.removeDevice(bob.device.peerId(), TIMEOUT));

    assertTrue(report.isHomeSynced());
    assertEquals(List.of(diary), report.pending());
    for (DatabaseId id : List.of(second.account.home().id(), diary, club)) {
      Member user = second.database(id).members().self().orElseThrow();
      assertEquals(Set.of(second.device.peerId().toString()), Users.activeDevices(user));
    }
    second.database(diary).declareComplete("drafts");
    second.sync();
  }

  @Test
  void removeDevice_offline_removesNothing() {
    Phone lost = phones.link(bob);
    bob.sync();

    assertFalse(bob.account.removeDevice(lost.device.peerId(), TIMEOUT).isComplete());

    bob.sync();
    lost.sync();
  }

  @Test
  void removeDevice_ownForeignOrRecoveredDevice_throws() {
    assertThrows(IllegalArgumentException.class, () -> bob.remove(bob));
    assertThrows(IllegalArgumentException.class, () -> bob.remove(ann));
    Phone recovered = phones.recover("bob");
    assertThrows(NotAllowedException.class, () -> bob.remove(recovered));
  }

  @Test
  void sync_afterAnAdminHasRemovedAPhone_doesNotInviteThePhoneAgain() {
    Phone second = phones.link(bob);
    ann.sync();
    ann.database(club).members().removeDevice(second.device.peerId());
    ann.sync();
    bob.sync();

    assertEquals(List.of(club), second.online(() -> second.account.sync(TIMEOUT)).pending());

    String link = bob.account.link();
    bob.sync();
    assertTrue(second.signIn(link).lists(club));
  }

  @Test
  void removeDevice_firstPhoneWithoutThePaper_isFinalNowhere() {
    Phone second = phones.link(bob);
    bob.sync();

    assertEquals(Set.of("account", "club", "diary"), subjects(second.remove(bob)));
    undoRemoval(second);

    assertFalse(second.lists(diary));
    assertFalse(second.lists(club));
  }

  @Test
  void removeDevice_firstPhoneWithThePaper_isNotFinalInAnotherUsersDatabase() {
    Phone second = phones.link(bob);
    bob.sync();
    second.signIn(phones.papers.get("bob"));

    assertEquals(Set.of("club"), subjects(second.remove(bob)));
    undoRemoval(second);

    assertTrue(second.lists(diary));
    assertFalse(second.lists(club));
    assertEquals(Set.of("before", "later"), bob.read(club), "the thief reads on");
  }

  @Test
  void removeDevice_firstPhoneWithThePaperAndAnAdmin_isFinal() {
    Phone second = phones.link(bob);
    bob.sync();
    second.signIn(phones.papers.get("bob"));
    second.remove(bob);
    ann.sync();
    var members = ann.database(club).members();
    assertTrue(ann.online(() -> members.removeDevice(bob.device.peerId(), TIMEOUT)).isFinal());
    ann.sync();

    undoRemoval(second);

    assertTrue(second.lists(diary));
    assertTrue(second.lists(club));
    assertEquals(Set.of("before"), bob.read(club));
  }

  /** Lets Bob's stolen first phone, which was offline so far, remove his other phone. */
  private void undoRemoval(Phone remover) {
    List.of(club, diary)
        .forEach(id -> bob.database(id).members().removeDevice(remover.device.peerId()));
    bob.syncNode();
    ann.sync();
    ann.write(club, "later");
    ann.sync();
    remover.syncNode();
    bob.syncNode();
  }

  private static Set<String> subjects(Report report) {
    return Set.copyOf(report.warnings().stream().map(warning -> warning.split(":")[0]).toList());
  }
}
