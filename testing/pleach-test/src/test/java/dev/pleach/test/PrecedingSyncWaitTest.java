package dev.pleach.test;

import static dev.pleach.docdb.Members.SYNC_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.docdb.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests, in virtual time, how long a call that ends a right waits for its sync. */
class PrecedingSyncWaitTest extends PrecedingSyncFixture {
  /** The time for the durable write of a call. */
  private static final Duration NO_WAIT = Duration.ofMillis(100);

  /** The time for some round trips, which is less than the wait for an answer. */
  private static final Duration SHORT_WAIT = Duration.ofMillis(1_500);

  private static final Duration ANSWER_WAIT = Duration.ofSeconds(2).plus(NO_WAIT);

  @Test
  void signOut_offline_doesNotWait() {
    TestDevice bob = hostedMember("bob");
    bob.pleach().setOnline(false);

    assertThat(within(NO_WAIT, () -> members(bob).signOutAfterSync(SYNC_TIMEOUT)).wasSynced())
        .isFalse();
  }

  @Test
  void revoke_withoutAPeerToTry_doesNotWait() {
    member("bob", Role.WRITE).stop();
    restart(owner);

    assertThat(revokeBob(NO_WAIT).wasSynced()).isFalse();
  }

  @Test
  void revoke_withATimeoutOfZero_doesNotWait() {
    hostedMember("bob");
    restart(owner, host);

    assertThat(within(NO_WAIT, () -> members(owner).revoke("bob", Duration.ZERO)).wasSynced())
        .isFalse();
  }

  @Test
  void signOut_noPeerAnswers_waitsTwoSeconds() {
    TestDevice bob = hostedMember("bob");
    restart(bob);

    assertThat(within(ANSWER_WAIT, () -> members(bob).signOutAfterSync(SYNC_TIMEOUT)).wasSynced())
        .isFalse();
    assertThat(members(bob).self()).isEmpty();
  }

  @Test
  void revoke_connectionsAreSilent_waitsTwoSeconds() {
    TestDevice bob = hostedMember("bob");
    connect(owner, bob, host);
    network.settle();
    network.pauseConnections(Duration.ofMinutes(1));

    assertThat(revokeBob(ANSWER_WAIT).wasSynced()).isFalse();
  }

  @Test
  void revoke_hostIsConnectedAndTheMemberIsAbsent_returnsAfterTheSync() {
    hostedMember("bob");
    connect(owner, host);
    network.settle();

    assertThat(revokeBob(SHORT_WAIT).wasSynced()).isTrue();
  }

  @Test
  void signOut_hostIsReachableAndTheInviterIsAbsent_isSynced() {
    TestDevice bob = hostedMember("bob");
    restart(bob, host);

    assertThat(within(ANSWER_WAIT, () -> members(bob).signOutAfterSync(SYNC_TIMEOUT)).wasSynced())
        .isTrue();
  }

  @Test
  void revoke_guestWithAnExpiredInviteIsConnected_returnsAfterTheSync() {
    hostedMember("bob");
    Invite invite = members(owner).invite(InviteTerms.of(Role.WRITE));
    network.pass(Duration.ofDays(8));
    TestDevice guest = network.device("guest");
    guest.pleach().join(invite, "guest");
    connect(owner, host, guest);
    network.pass(Duration.ofMinutes(3));

    assertThat(revokeBob(SHORT_WAIT).wasSynced()).isTrue();
  }

  @Test
  void revoke_memberNeverStopsSending_removesTheMemberAtTheTimeout() {
    TestDevice bob = member("bob", Role.WRITE);
    for (int i = 0; i < 200; i++) {
      notes(bob).insertOne(Document.of("_id", i, "data", randomBytes(i)));
    }
    network.limitBandwidth(20_000);
    connect(owner, bob);
    network.pass(Duration.ofSeconds(5));

    assertThat(revokeBob(SYNC_TIMEOUT.plus(NO_WAIT)).wasSynced()).isFalse();
    assertThat(activeDevices(owner)).doesNotContain("bob");
  }

  @Test
  void revoke_anotherDatabaseHasALongTransfer_returnsAfterTheSync() {
    hostedMember("bob");
    TestDevice cat = network.device("cat");
    Database other = ApiBridge.createDatabase(owner.pleach());
    other.createCollection("photos");
    Database joined = cat.pleach().join(other.invite());
    connect(owner, host, cat);
    network.settle();
    network.limitBandwidth(20_000);
    for (int i = 0; i < 200; i++) {
      joined.collection("photos").insertOne(Document.of("_id", i, "data", randomBytes(i)));
    }
    network.pass(Duration.ofSeconds(5));

    assertThat(revokeBob(SHORT_WAIT).wasSynced()).isTrue();
    assertThat(other.collection("photos").countDocuments()).isLessThan(200);
  }

  @Test
  @Tag("long")
  void revoke_besideThreeHundredDatabasesAndOneWithADeadHost_returnsAfterTheSync() {
    TestDevice bob = hostedMember("bob");
    TestDevice deadHost = newHost("dead", 1_000_000);
    connect(owner, deadHost);
    Database dead = ApiBridge.createPrivateDatabase(owner.pleach(), "owner");
    hostAt(dead, deadHost);
    deadHost.stop();
    dead.createCollection("notes").insertOne(Document.of("_id", "unsent"));
    for (int i = 0; i < 300; i++) {
      ApiBridge.createPrivateDatabase(owner.pleach(), "owner").createCollection("notes");
    }
    insert(bob, "saved");
    visitHost(bob);
    restart(owner, host);

    assertThat(revokeBob(SHORT_WAIT).wasSynced()).isTrue();
    assertNotes(owner, "first", "saved");
  }

  @Test
  void revoke_interruptedBeforeTheCall_removesNobody() {
    hostedMember("bob");

    Thread.currentThread().interrupt();
    try {
      assertThatIllegalStateException().isThrownBy(() -> members(owner).revoke("bob"));
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(activeDevices(owner)).contains("bob");
  }

  @Test
  void revoke_interruptedDuringTheWait_removesTheMemberAndKeepsTheInterrupt() {
    hostedMember("bob");
    restart(owner);
    runAfter(Duration.ofMillis(500), Thread.currentThread()::interrupt);

    try {
      assertThat(revokeBob(ANSWER_WAIT).wasSynced()).isFalse();
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(activeDevices(owner)).doesNotContain("bob");
  }

  @Test
  void revoke_diskIsFullDuringTheSync_removesTheMember() {
    TestDevice bob = hostedMember("bob");
    insert(bob, "saved");
    visitHost(bob);
    restart(owner, host);
    owner.fillDisk();
    runAfter(Duration.ofSeconds(1), owner::freeDisk);

    revokeBob(SYNC_TIMEOUT.plus(NO_WAIT));

    assertThat(activeDevices(owner)).doesNotContain("bob");
  }

  @Test
  void signOut_inAListener_isSynced() {
    TestDevice bob = hostedMember("bob");
    connect(bob, host);
    network.settle();
    List<RevocationResult> results = new ArrayList<>();
    Watch watch =
        notes(bob).watch(change -> results.add(members(bob).signOutAfterSync(SYNC_TIMEOUT)));

    insert(bob, "last");
    network.pass(Duration.ofSeconds(5));

    watch.close();
    assertThat(results).extracting(RevocationResult::wasSynced).containsExactly(true);
  }

  /** Returns bytes that the transfer cannot compress. */
  private static byte[] randomBytes(long seed) {
    byte[] bytes = new byte[10_000];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  private void runAfter(Duration delay, Runnable task) {
    var _ = owner.pleach().replica().scheduler().runAfter(delay, task);
  }

  private TestDevice hostedMember(String name) {
    addHost();
    TestDevice device = member(name, Role.WRITE);
    visitHost(owner, device);
    return device;
  }

  private RevocationResult revokeBob(Duration max) {
    return within(max, () -> members(owner).revoke("bob", SYNC_TIMEOUT));
  }

  private RevocationResult within(Duration max, Supplier<RevocationResult> call) {
    Duration start = network.elapsed();
    RevocationResult result = call.get();
    assertThat(network.elapsed().minus(start)).isLessThanOrEqualTo(max);
    return result;
  }
}
