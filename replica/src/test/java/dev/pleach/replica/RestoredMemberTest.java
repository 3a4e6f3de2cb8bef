package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Device;
import dev.pleach.port.Batch;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.StoreCheck;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a member's device can continue from an older backup, and that its renewed author key
 * has the same rights as the first key. {@link RestoredDeviceTest} covers the same case for public
 * scopes.
 */
@Tag("long")
class RestoredMemberTest {
  private static final Duration SYNC_TIME = Duration.ofSeconds(20);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Random random = new Random(1);
  private DatabaseId database = DatabaseId.of(new byte[32]);

  /** A store that records all batches, so that it can be copied at any time by replaying them. */
  private static final class Disk {
    private final List<Batch> written = new ArrayList<>();
    private final Store inner = InMemStore.create();

    Disk(List<Batch> before) {
      written.addAll(before);
      before.forEach(inner::commit);
    }

    List<Batch> backup() {
      return List.copyOf(written);
    }

    Store store() {
      return (Store)
          Proxy.newProxyInstance(
              Store.class.getClassLoader(),
              new Class<?>[] {Store.class},
              (self, method, arguments) -> {
                try {
                  Object result = method.invoke(inner, arguments);
                  if (method.getName().equals("commit")) {
                    written.add((Batch) arguments[0]);
                  }
                  return result;
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
    }
  }

  /** A device with its keys, its backups and its currently running replica. */
  private final class MemberDevice {
    private final KeyStore keys;
    private final List<List<Batch>> backups = new ArrayList<>();
    private Disk disk = new Disk(List.of());
    private Transport transport;
    private Replica replica;
    private MembersHandle members;
    private Optional<ScopeMembership> todos = Optional.empty();

    MemberDevice(KeyStore keys) {
      this.keys = keys;
      start();
    }

    private void start() {
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica =
          Replica.open(
              scheduler.ports(disk.store(), keys, random, transport), ReplicaOptions.defaults());
      scheduler.runUntilIdle();
    }

    void createDatabase() {
      members = scheduler.await(replica.internal().createPrivateDatabase("Alice"));
      database = members.database();
      joinTodos();
    }

    void openDatabase() {
      members = scheduler.await(replica.internal().members(database));
      joinTodos();
    }

    /** Joins the collection's scope, which is known as soon as this device has read access. */
    void joinTodos() {
      todos =
          scheduler
              .await(members.names())
              .map(names -> ScopeMembership.closed(names.scopeSecret("todos"), database));
      todos.ifPresent(scope -> scheduler.await(replica.join(scope)));
    }

    void backUp() {
      backups.add(disk.backup());
    }

    /** Closes the replica, and opens a new replica from one of the backups. */
    void restore(int backup) {
      scheduler.await(replica.closeAsync());
      transport.close();
      scheduler.runUntilIdle();
      disk = new Disk(backups.get(backup));
      start();
      openDatabase();
    }

    void set(String day) {
      scheduler.await(
          replica.edit(
              todos.orElseThrow().document("week"),
              (editor, now) -> editor.set(Path.of(day), Value.of(true))));
    }

    Set<String> days() {
      return todos
          .flatMap(scope -> scheduler.await(replica.read(scope.document("week").documentId())))
          .map(found -> ((Value.MapValue) found.toValue()).entries().keySet())
          .<Set<String>>map(TreeSet::new)
          .orElse(new TreeSet<>());
    }

    AuthorId author() {
      return replica.authorId();
    }
  }

  private MemberDevice device() {
    return new MemberDevice(InMemKeyStore.create(random::nextBytes));
  }

  private void connectAndSync(MemberDevice from, MemberDevice to) {
    if (from != to) {
      scheduler.await(from.replica.connect(to.replica.listenAddresses().get(0)));
      scheduler.advance(SYNC_TIME);
    }
  }

  private MemberDevice inviteNewDevice(MemberDevice inviter, Role role) {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    scheduler.await(
        inviter.members.write(
            (entries, now) ->
                List.of(entries.invite(now, role, Set.of(), OptionalLong.empty(), "x", secret))));
    MemberDevice device = device();
    device.openDatabase();
    scheduler.await(device.members.accept(secret, "y"));
    connectAndSync(device, inviter);
    connectAndSync(device, inviter);
    device.joinTodos();
    scheduler.advance(SYNC_TIME);
    assertThat(device.todos).isPresent();
    return device;
  }

  private static List<AuthorId> authors(
      ManualScheduler scheduler, MemberDevice observer, MemberDevice subject) {
    return scheduler
        .await(observer.members.state())
        .member(subject.keys.peerKey().publicKey())
        .orElseThrow()
        .devices()
        .stream()
        .filter(device -> device.key().equals(subject.keys.peerKey().publicKey()))
        .findFirst()
        .map(Device::authors)
        .orElseThrow();
  }

  @Test
  void restoredMember_writesBeforeSync_losesNothingAndNewKeyIsAccepted() {
    MemberDevice alice = device();
    alice.createDatabase();
    MemberDevice bob = inviteNewDevice(alice, Role.WRITE);
    MemberDevice carol = inviteNewDevice(alice, Role.READ);
    AuthorId before = bob.author();
    bob.set("monday");
    bob.backUp();
    bob.set("tuesday");
    connectAndSync(bob, alice);
    bob.restore(0);
    bob.set("wednesday");
    connectAndSync(bob, alice);
    bob.set("thursday");
    alice.set("friday");
    scheduler.advance(SYNC_TIME);
    connectAndSync(carol, alice);
    for (MemberDevice device : List.of(alice, bob, carol)) {
      assertThat(device.days())
          .containsExactlyInAnyOrder("monday", "tuesday", "wednesday", "thursday", "friday");
      assertThat(authors(scheduler, device, bob)).containsExactly(before, bob.author());
    }
    assertThat(bob.author()).isNotEqualTo(before);
  }

  /**
   * The member log forks too. Members that were invited before or after the restore remain members.
   */
  @Test
  void restoredOwner_hasOnlyOneDevice_canStillManageMembers() {
    MemberDevice alice = device();
    alice.createDatabase();
    alice.set("monday");
    alice.backUp();
    MemberDevice bob = inviteNewDevice(alice, Role.WRITE);
    alice.set("tuesday");
    connectAndSync(bob, alice);
    bob.set("by bob");
    alice.restore(0);
    alice.set("wednesday");
    MemberDevice carol = inviteNewDevice(alice, Role.WRITE);
    connectAndSync(alice, bob);
    connectAndSync(alice, bob);
    alice.set("thursday");
    scheduler.advance(SYNC_TIME);
    connectAndSync(carol, alice);
    connectAndSync(bob, alice);
    scheduler.await(
        alice.members.decide(
            scheduler
                .await(alice.members.state())
                .member(carol.keys.peerKey().publicKey())
                .orElseThrow()
                .id(),
            Optional.of(Role.ADMIN),
            Set.of()));
    scheduler.advance(SYNC_TIME);
    for (MemberDevice device : List.of(alice, bob, carol)) {
      assertThat(device.days())
          .containsExactlyInAnyOrder("monday", "tuesday", "by bob", "wednesday", "thursday");
      assertThat(scheduler.await(device.members.state()).role(alice.author())).contains(Role.OWNER);
      assertThat(scheduler.await(device.members.state()).role(bob.author())).contains(Role.WRITE);
      assertThat(scheduler.await(device.members.state()).role(carol.author())).contains(Role.ADMIN);
    }
  }

  /**
   * The owner's first write after the restore publishes the renewed author key, even if that write
   * is an invite.
   */
  @Test
  void restoredOwner_receivedOwnLaterBlocks_canInviteAsFirstWrite() {
    MemberDevice alice = device();
    alice.createDatabase();
    alice.backUp();
    alice.set("monday");
    MemberDevice bob = inviteNewDevice(alice, Role.WRITE);
    alice.restore(0);
    AuthorId before = alice.author();
    connectAndSync(bob, alice);
    assertThat(alice.author()).isNotEqualTo(before);
    MemberDevice carol = inviteNewDevice(alice, Role.READ);
    assertThat(carol.days()).containsExactly("monday");
  }

  /** Redundant entries matter, because every member must process each entry of the member log. */
  @Test
  void join_allMembersJoinSameScope_addsFewMemberLogEntries() {
    MemberDevice alice = device();
    alice.createDatabase();
    List<MemberDevice> all = new ArrayList<>(List.of(alice));
    for (int i = 0; i < 5; i++) {
      all.add(inviteNewDevice(alice, Role.WRITE));
    }
    int before = scheduler.await(alice.replica.history(memberLogId())).size();
    DatabaseId names = scheduler.await(alice.members.names()).orElseThrow();
    ScopeMembership notes = ScopeMembership.closed(names.scopeSecret("notes"), database);
    all.forEach(one -> one.replica.join(notes));
    scheduler.advance(SYNC_TIME);
    assertThat(scheduler.await(alice.members.state()).scopes()).contains(notes.secret());
    assertThat(scheduler.await(alice.replica.history(memberLogId())).size() - before)
        .isLessThan(all.size() / 2);
  }

  private DocumentId memberLogId() {
    return ScopeMembership.memberLog(database).memberLogName().documentId();
  }

  /**
   * All devices eventually have every write that any device has, regardless of the number of
   * restores.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void threeMembers_restoredRepeatedly_convergeOnAllRemainingWrites(long seed) {
    random.setSeed(seed);
    MemberDevice alice = device();
    alice.createDatabase();
    alice.set("first");
    List<MemberDevice> devices =
        List.of(alice, inviteNewDevice(alice, Role.ADMIN), inviteNewDevice(alice, Role.WRITE));
    devices.forEach(MemberDevice::backUp);
    for (int day = 0; day < 30; day++) {
      MemberDevice one = devices.get(random.nextInt(3));
      switch (random.nextInt(6)) {
        case 0 -> one.backUp();
        case 1 -> one.restore(random.nextInt(one.backups.size()));
        case 2 -> connectAndSync(one, devices.get(random.nextInt(3)));
        default -> one.set("day" + day);
      }
    }
    Set<String> all = new TreeSet<>();
    devices.forEach(device -> all.addAll(device.days()));
    connectAndSync(devices.get(0), devices.get(1));
    connectAndSync(devices.get(2), devices.get(1));
    scheduler.advance(Duration.ofMinutes(2));
    for (MemberDevice device : devices) {
      assertThat(device.days()).isEqualTo(all);
      assertThat(StoreCheck.run(device.disk.store(), blocks -> {}).findings()).isEmpty();
    }
  }
}
