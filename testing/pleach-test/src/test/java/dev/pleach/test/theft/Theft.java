package dev.pleach.test.theft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.test.DeviceSnapshot;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A hosted database of the founder Ann, the writer Carl, and Bob, who has lost one of his two
 * phones. All devices are disconnected, except while two of them meet.
 */
final class Theft implements AutoCloseable {
  /** The phone that Bob has lost. */
  enum Lost {
    FIRST,
    /** The phone that the first phone has invited. */
    LATER,
    /** The phone that an admin has added. */
    LINKED
  }

  /** The calls of the thief, besides a write. */
  enum Misuse {
    INVITE,
    INVITE_AND_REMOVE,
    REMOVE_AND_SIGN_OUT
  }

  final TestNetwork network;
  final TestDevice host;
  final TestDevice ann;
  final TestDevice carl;
  final TestDevice lost;
  final TestDevice bob;

  /** The lost phone, and the devices that the thief has added. */
  final List<TestDevice> thieves = new ArrayList<>();

  private String recoveryLink = "";

  Theft(Role role) {
    this(7, role, Lost.FIRST, false);
  }

  Theft(long seed, Role role, Lost which, boolean hasKeyPerCollection) {
    network = TestNetwork.of(seed);
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1L << 30, 10);
    host = network.device("host").onStart(pleach -> pleach.hostFor(terms));
    ann = network.device("ann");
    DatabaseOptions options =
        DatabaseOptions.defaults()
            .withKeyPerCollection(hasKeyPerCollection)
            .withRecoveryLink(link -> recoveryLink = link);
    Database database = ann.pleach().privateDatabase("chat", options);
    database.createCollection("messages").insertOne(Document.of("_id", "before"));
    database.hostAt(host.address().toString(), "ann");
    network.disconnectAll();
    carl = addMember("carl", Role.WRITE);
    TestDevice first = addMember("bob", role);
    TestDevice second =
        which == Lost.LINKED
            ? join("second", ann, members(ann).inviteDevice("bob", Optional.empty()))
            : addOwnDevice("second", first);
    lost = which == Lost.FIRST ? first : second;
    bob = which == Lost.FIRST ? second : first;
    thieves.add(lost);
    sync(ann, first, second, ann, carl, first);
  }

  static Database database(TestDevice device) {
    return device.pleach().findDatabase("chat").orElseThrow();
  }

  static Members members(TestDevice device) {
    return database(device).members();
  }

  static void write(TestDevice device, String id) {
    database(device).collection("messages").insertOne(Document.of("_id", id));
  }

  static boolean has(TestDevice device, String id) {
    return database(device).collection("messages").findById(id).isPresent();
  }

  TestDevice join(String name, TestDevice inviter, Invite invite) {
    TestDevice device = network.device(name);
    device.pleach().join(invite, name).setName("chat");
    network.meet(inviter, device);
    return device;
  }

  TestDevice addMember(String name, Role role) {
    return join(name, ann, members(ann).invite(InviteTerms.of(role).withName(name)));
  }

  TestDevice addOwnDevice(String name, TestDevice inviter) {
    return join(name, inviter, members(inviter).inviteOwnDevice(Optional.empty()));
  }

  /** Adds an admin who is junior to Bob. */
  TestDevice addAdmin() {
    TestDevice eve = addMember("eve", Role.ADMIN);
    sync(ann, eve);
    return eve;
  }

  Invite recoveryLink() {
    return Invite.parse(recoveryLink);
  }

  /** Lets the devices meet the host, one after the other. */
  void sync(TestDevice... devices) {
    for (TestDevice device : devices) {
      network.meet(host, device);
    }
  }

  /** Starts a device that can reach one peer, and returns its members before the first sync. */
  Members open(TestDevice device, TestDevice peer) {
    device.stop();
    network.heal();
    network.devices().stream()
        .filter(one -> !one.equals(device) && !one.equals(peer))
        .forEach(network::partition);
    device.start();
    return members(device);
  }

  /** Removes a device between two meetings with the host. */
  RevocationResult remove(TestDevice caller, TestDevice removed) {
    sync(caller);
    RevocationResult result = members(caller).removeDevice(removed.peerId(), Duration.ZERO);
    sync(caller);
    return result;
  }

  /** Signs a device out at the host. The device then continues from a copy of its earlier state. */
  void signOutAndRollBack(TestDevice device) {
    DeviceSnapshot copy = device.snapshot();
    members(device).signOutAfterSync(Duration.ZERO);
    sync(device);
    device.restore(copy);
    if (!device.isRunning()) {
      device.start();
    }
  }

  /** Lets the thief add a device with an invite, and write there. */
  TestDevice addThief(TestDevice inviter, Invite invite) {
    TestDevice added = join("thief" + thieves.size(), inviter, invite);
    thieves.add(added);
    write(added, "bad of " + added.name());
    network.meet(inviter, added);
    return added;
  }

  /** Lets the thief act offline, and hand everything to Carl, who knows of no removal. */
  void misuse(Misuse misuse) {
    write(bob, "unsent");
    write(lost, "bad of " + lost.name());
    if (misuse != Misuse.REMOVE_AND_SIGN_OUT) {
      addThief(lost, members(lost).inviteOwnDevice(Optional.empty()));
    }
    network.meet(lost, carl);
    if (misuse != Misuse.INVITE) {
      members(lost).removeDevice(bob.peerId(), Duration.ZERO);
    }
    if (misuse == Misuse.REMOVE_AND_SIGN_OUT) {
      members(lost).signOutAfterSync(Duration.ZERO);
    }
    network.meet(lost, carl);
  }

  /** Lets Carl and the admin write after the removal has reached them, and connects everybody. */
  void continueWork(TestDevice admin) {
    sync(carl, lost, carl);
    write(carl, "later of carl");
    sync(carl, lost, admin);
    write(admin, "later of the admin");
    sync(admin, bob);
    network.heal();
    network.pass(Duration.ofSeconds(20));
    network.settle();
  }

  /** Lets the thief act, and asserts that the admin's removal is final. */
  void assertFinalAgainst(Misuse misuse, TestDevice admin) {
    misuse(misuse);
    continueWork(admin);
    for (TestDevice thief : thieves) {
      assertThat(isMember(thief)).as("%s is a member", thief).isFalse();
      assertThat(List.of("later of carl", "later of the admin")).noneMatch(id -> has(thief, id));
      assertThat(List.of(admin, carl, bob)).noneMatch(one -> has(one, "bad of " + thief.name()));
    }
    assertThat(isMember(bob)).as("the other phone is a member").isTrue();
    assertThat(List.of("later of carl", "later of the admin")).allMatch(id -> has(bob, id));
    assertThat(List.of(admin, carl)).allMatch(one -> has(one, "unsent"));
    assertThat(List.of(admin, bob)).allMatch(one -> activeDevices(one).equals(activeDevices(carl)));
  }

  /** Returns true if Carl lists a device with a role. */
  boolean isMember(TestDevice device) {
    return activeDevices(carl).stream().anyMatch(one -> one.startsWith(device.peerId() + " "));
  }

  private static Set<String> activeDevices(TestDevice viewer) {
    Set<String> found = new TreeSet<>();
    for (Member member : members(viewer).list()) {
      member.devices().stream()
          .filter(device -> !device.isOut() && member.role().isPresent())
          .forEach(device -> found.add(device.peer() + " " + member.role().orElseThrow()));
    }
    return found;
  }

  @Override
  public void close() {
    network.close();
  }
}
