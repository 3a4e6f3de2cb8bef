package account;

import static account.Phones.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import account.Phones.Phone;
import dev.pleach.dag.DatabaseId;
import dev.pleach.simulator.CrashPoint;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests the calls of an account, except for removals. */
class AccountTest extends ClubFixture {
  @Test
  void signIn_withLinkOrPaper_bringsEarlierAndLaterDatabases() {
    List<Phone> others = List.of(phones.link(bob), phones.recover("bob"));
    DatabaseId later = bob.account.create("later").id();
    bob.write(later, "before");
    assertFalse(bob.account.sync(TIMEOUT).isComplete(), "the phone is offline");
    bob.sync();

    for (Phone phone : others) {
      phone.sync();
      assertEquals(Set.of("club", "diary", "later"), names(phone));
      List.of(club, diary, later).forEach(id -> assertEquals(Set.of("before"), phone.read(id)));
    }
  }

  @Test
  void sync_hostRefusesANewDatabase_warnsAndSucceedsLater() {
    phones.refusedUsers.add("bob");
    DatabaseId later = bob.account.create("later").id();

    Report report = bob.online(() -> bob.account.sync(TIMEOUT));

    assertEquals(List.of(later), report.pending());
    assertEquals(1, report.warnings().size(), report::toString);
    assertTrue(report.warnings().get(0).matches("later: .*token.*"), report::toString);
    phones.refusedUsers.clear();
    assertEquals(List.of(), bob.complete(() -> bob.account.sync(TIMEOUT)).warnings());
  }

  @Test
  void signIn_expiredLink_failsAndItsSpareLinksAreRevoked() {
    String link = bob.account.link();
    bob.sync();
    assertEquals(1, openInvites(diary));
    phones.network.pass(Account.LINK_LIFETIME.plusHours(1));
    Phone late = phones.new Phone("bob");

    assertFalse(late.online(() -> late.account.signIn(link, TIMEOUT)).isComplete());
    assertFalse(late.account.isSignedIn());
    bob.sync();
    assertEquals(0, openInvites(diary));

    String second = bob.account.link();
    bob.sync();
    assertEquals(Set.of("club", "diary"), names(late.signIn(second)));
  }

  @Test
  void signUpAndSignIn_afterAnExpiredLink_succeed() {
    String link = bob.account.link();
    bob.sync();
    phones.network.pass(Account.LINK_LIFETIME.plusHours(1));
    for (String user : List.of("cy", "ann", "bob")) {
      Phone late = phones.new Phone(user);
      assertFalse(late.online(() -> late.account.signIn(link, TIMEOUT)).isComplete());

      if (user.equals("cy")) {
        late.account.signUp(user, paper -> phones.papers.put(user, paper));
        late.sync();
      } else {
        late.signIn(phones.papers.get(user));
      }

      assertTrue(late.account.isSignedIn(), user);
      assertEquals(user, new Home(late.account.home()).user().name());
    }
  }

  @Test
  void signInAndJoin_wrongKindOfLink_throwsAndJoinsNothing() {
    Phone fresh = phones.new Phone("bob");
    for (String link : List.of(ann.invite(club, "cy"), club.address(), "no link")) {
      assertThrows(IllegalArgumentException.class, () -> fresh.account.signIn(link, TIMEOUT));
    }
    for (String link : List.of(ann.account.link(), phones.papers.get("ann"))) {
      assertThrows(IllegalArgumentException.class, () -> bob.account.signIn(link, TIMEOUT));
      assertThrows(IllegalArgumentException.class, () -> bob.account.join(link, "wrong"));
    }
    assertEquals(0, fresh.device.pleach().databases().size());
    assertEquals(3, bob.device.pleach().databases().size());
  }

  @Test
  void sync_withoutChanges_keepsTheSpareLinksAndTheInvites() {
    var spareLinks = new Home(bob.account.home()).spareLinks();
    var links = spareLinks.find().toList();
    var members = bob.database(club).members().list();

    bob.sync();

    assertEquals(1, links.size());
    assertEquals(links, spareLinks.find().toList());
    assertEquals(members, bob.database(club).members().list());
  }

  @Test
  void sync_expiredInvite_leavesOnlyThatDatabasePending() {
    DatabaseId dead = ann.account.create("dead").id();
    ann.sync();
    String link = ann.invite(dead, "bob");
    ann.sync();
    phones.network.pass(Duration.ofDays(8));
    bob.account.join(link, "dead");
    bob.account.create("later");

    Report report = bob.online(() -> bob.account.sync(TIMEOUT));

    assertEquals(new Report(true, List.of(dead), List.of()), report);
    assertEquals(Set.of("club", "diary", "later"), names(phones.recover("bob")));
    bob.account.leave(dead);
    bob.sync();
  }

  @Test
  void sync_afterAnAdminHasRemovedTheUser_doesNotWaitAndAcceptsANewInvite() {
    Phone second = phones.link(bob);
    ann.sync();
    ann.database(club).members().revoke("bob");
    ann.sync();

    bob.sync();
    assertEquals(Set.of("diary"), names(bob));
    Phone recovered = phones.recover("bob");
    assertEquals(Set.of("diary"), names(recovered));

    recovered.account.join(ann.invite(club, "bob"), "club");
    ann.sync();
    for (Phone phone : List.of(recovered, bob, second)) {
      phone.sync();
      assertEquals(Set.of("club", "diary"), names(phone), phone::toString);
    }
  }

  @Test
  void sync_newInviteAfterARemoval_joinsWhileNoAdminIsOnline() {
    Phone second = phones.link(bob);
    ann.sync();
    ann.database(club).members().revoke("bob");
    bob.account.join(ann.invite(club, "bob2"), "club");
    ann.sync();

    for (Phone phone : List.of(bob, second)) {
      assertEquals(List.of(), phone.online(() -> phone.account.sync(TIMEOUT)).pending());
      assertEquals(Set.of("club", "diary"), names(phone));
    }

    ann.sync();
    ann.database(club).members().revoke("bob2");
    ann.sync();
    bob.sync();
    assertEquals(Set.of("diary"), names(bob));
  }

  @Test
  void leave_onOnePhone_endsTheMembershipOfAllPhones() {
    Phone second = phones.link(bob);
    bob.sync();
    bob.account.leave(club);
    bob.sync();
    ann.sync();
    ann.write(club, "later");
    ann.sync();
    second.sync();

    assertEquals(Set.of("diary"), names(second));
    assertEquals(Set.of("before"), second.read(club));
  }

  @Test
  void offlineCalls_killedAtEachWrite_canBeRepeated() {
    for (int write = 1; ; write++) {
      String user = "user" + write + "-";
      Phone phone = phones.new Phone(user);
      String invite = ann.invite(club, user);
      ann.sync();
      List<Consumer<Account>> calls =
          List.of(
              account -> account.signUp(user, paper -> phones.papers.put(user, paper)),
              account -> account.create("diary"),
              account -> account.join(invite, "club"),
              Account::link);
      boolean wasKilled = false;
      for (Consumer<Account> call : calls) {
        if (phone.kill(write, CrashPoint.AFTER_COMMIT, () -> call.accept(phone.account))) {
          wasKilled = true;
          call.accept(phone.account);
        }
      }
      phone.sync();
      assertEquals(Set.of("club", "diary"), names(phones.recover(user)), "write " + write);
      if (!wasKilled) {
        assertTrue(write > 1);
        return;
      }
    }
  }

  @Test
  void sync_killedWhileHostingTheHomeDatabase_canBeRepeated() {
    for (int write = 1; write <= 8; write++) {
      Phone phone = phones.new Phone("user" + write + "-");
      phone.account.signUp("user", paper -> {});
      assertTrue(phone.kill(write, CrashPoint.BEFORE_COMMIT, phone::sync));
      phone.sync();
    }
  }

  private int openInvites(DatabaseId id) {
    return bob.database(id).members().self().orElseThrow().invites().size();
  }

  private static Set<String> names(Phone phone) {
    return Set.copyOf(phone.account.databases().values());
  }
}
