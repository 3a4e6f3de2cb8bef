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
import dev.pleach.dag.member.Device;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Batch;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a member's device can continue from an older backup, and that its renewed author key
 * has the same rights as the first key. {@link RestoredDeviceTest} covers the same case for public
 * scopes.
 */
class RestoredMemberTest {
  private static final Duration A_WHILE = Duration.ofSeconds(20);

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);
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
  private final class Owned {
    private final KeyStore keys;
    private final List<List<Batch>> backups = new ArrayList<>();
    private Disk disk = new Disk(List.of());
    private Transport transport;
    private Replica replica;
    private MembersHandle members;
    private Optional<ScopeMembership> todos = Optional.empty();

    Owned(KeyStore keys) {
      this.keys = keys;
      start();
    }

    private void start() {
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica =
          Replica.open(
              lane.ports(disk.store(), keys, random, transport), ReplicaOptions.defaults());
      lane.turn();
    }

    void found() {
      members = lane.await(replica.foundDatabase("Alice"));
      database = members.database();
      joinTodos();
    }

    void use() {
      members = lane.await(replica.members(database));
      joinTodos();
    }

    /** Joins the collection's scope, which is known as soon as this device has read access. */
    void joinTodos() {
      todos =
          lane.await(members.names())
              .map(names -> ScopeMembership.closed(names.scopeSecret("todos"), database));
      todos.ifPresent(scope -> lane.await(replica.join(scope)));
    }

    void backUp() {
      backups.add(disk.backup());
    }

    /** Closes the replica, and opens a new replica from one of the backups. */
    void restore(int backup) {
      lane.await(replica.closeAsync());
      transport.close();
      lane.turn();
      disk = new Disk(backups.get(backup));
      start();
      use();
    }

    void set(String day) {
      lane.await(
          replica.edit(
              todos.orElseThrow().document("week"),
              (editor, now) -> editor.set(Path.of(day), Value.of(true))));
    }

    Set<String> days() {
      return todos
          .flatMap(scope -> lane.await(replica.read(scope.document("week").documentId())))
          .map(found -> ((Value.MapValue) found.toValue()).entries().keySet())
          .<Set<String>>map(TreeSet::new)
          .orElse(new TreeSet<>());
    }

    AuthorId author() {
      return replica.authorId();
    }
  }

  private Owned device() {
    return new Owned(InMemKeyStore.create(random::nextBytes));
  }

  private void meet(Owned from, Owned to) {
    if (from != to) {
      lane.await(from.replica.connect(to.replica.listenAddresses().get(0)));
      lane.pass(A_WHILE);
    }
  }

  private Owned invited(Owned by, Role role) {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    lane.await(
        by.members.write(
            (entries, now) ->
                List.of(entries.invite(now, role, Set.of(), OptionalLong.empty(), "x", secret))));
    Owned device = device();
    device.use();
    lane.await(device.members.accept(secret, "y"));
    meet(device, by);
    meet(device, by);
    device.joinTodos();
    lane.pass(A_WHILE);
    assertThat(device.todos).isPresent();
    return device;
  }

  private static List<AuthorId> authors(HandTurnedLane lane, Owned at, Owned of) {
    return lane
        .await(at.members.state())
        .member(of.keys.peerKey().publicKey())
        .orElseThrow()
        .devices()
        .stream()
        .filter(device -> device.key().equals(of.keys.peerKey().publicKey()))
        .findFirst()
        .map(Device::authors)
        .orElseThrow();
  }

  @Test
  void memberThatWroteOnFromABackup_losesNothing_andItsFreshKeyIsAccepted() {
    Owned alice = device();
    alice.found();
    Owned bob = invited(alice, Role.WRITE);
    Owned carol = invited(alice, Role.READ);
    AuthorId before = bob.author();
    bob.set("monday");
    bob.backUp();
    bob.set("tuesday");
    meet(bob, alice);
    bob.restore(0);
    bob.set("wednesday");
    meet(bob, alice);
    bob.set("thursday");
    alice.set("friday");
    lane.pass(A_WHILE);
    meet(carol, alice);
    for (Owned device : List.of(alice, bob, carol)) {
      assertThat(device.days())
          .containsExactlyInAnyOrder("monday", "tuesday", "wednesday", "thursday", "friday");
      assertThat(authors(lane, device, bob)).containsExactly(before, bob.author());
    }
    assertThat(bob.author()).isNotEqualTo(before);
  }

  /**
   * The member log forks too. Members that were invited before or after the restore remain members.
   */
  @Test
  void onlyDeviceOfTheOwner_goesOnFromABackup_andDecidesAsBefore() {
    Owned alice = device();
    alice.found();
    alice.set("monday");
    alice.backUp();
    Owned bob = invited(alice, Role.WRITE);
    alice.set("tuesday");
    meet(bob, alice);
    bob.set("by bob");
    alice.restore(0);
    alice.set("wednesday");
    Owned carol = invited(alice, Role.WRITE);
    meet(alice, bob);
    meet(alice, bob);
    alice.set("thursday");
    lane.pass(A_WHILE);
    meet(carol, alice);
    meet(bob, alice);
    lane.await(
        alice.members.decide(
            lane.await(alice.members.state())
                .member(carol.keys.peerKey().publicKey())
                .orElseThrow()
                .id(),
            Optional.of(Role.ADMIN),
            Set.of()));
    lane.pass(A_WHILE);
    for (Owned device : List.of(alice, bob, carol)) {
      assertThat(device.days())
          .containsExactlyInAnyOrder("monday", "tuesday", "by bob", "wednesday", "thursday");
      assertThat(lane.await(device.members.state()).role(alice.author())).contains(Role.OWNER);
      assertThat(lane.await(device.members.state()).role(bob.author())).contains(Role.WRITE);
      assertThat(lane.await(device.members.state()).role(carol.author())).contains(Role.ADMIN);
    }
  }

  /**
   * The owner's first write after the restore publishes the renewed author key, even if that write
   * is an invite.
   */
  @Test
  void ownerThatHasMetItsLaterBlocks_invitesBeforeItWritesAnythingElse() {
    Owned alice = device();
    alice.found();
    alice.backUp();
    alice.set("monday");
    Owned bob = invited(alice, Role.WRITE);
    alice.restore(0);
    AuthorId before = alice.author();
    meet(bob, alice);
    assertThat(alice.author()).isNotEqualTo(before);
    Owned carol = invited(alice, Role.READ);
    assertThat(carol.days()).containsExactly("monday");
  }

  /** Redundant entries matter, because every member must process each entry of the member log. */
  @Test
  void scopeThatAllMembersJoin_isNamedInTheLogByOneOfThem() {
    Owned alice = device();
    alice.found();
    List<Owned> all = new ArrayList<>(List.of(alice));
    for (int i = 0; i < 5; i++) {
      all.add(invited(alice, Role.WRITE));
    }
    int before = lane.await(alice.replica.history(log())).size();
    DatabaseId names = lane.await(alice.members.names()).orElseThrow();
    ScopeMembership notes = ScopeMembership.closed(names.scopeSecret("notes"), database);
    all.forEach(one -> one.replica.join(notes));
    lane.pass(A_WHILE);
    assertThat(lane.await(alice.members.state()).scopes()).contains(notes.secret());
    assertThat(lane.await(alice.replica.history(log())).size() - before).isLessThan(all.size() / 2);
  }

  private DocumentId log() {
    return ScopeMembership.memberLog(database).memberLogName().documentId();
  }

  /**
   * All devices eventually have every write that any device has, regardless of the number of
   * restores.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void threeThatAreRestoredAgainAndAgain_loseNothingThatAnyOfThemHas(long seed) {
    random.setSeed(seed);
    Owned alice = device();
    alice.found();
    alice.set("first");
    List<Owned> devices = List.of(alice, invited(alice, Role.ADMIN), invited(alice, Role.WRITE));
    devices.forEach(Owned::backUp);
    for (int day = 0; day < 30; day++) {
      Owned one = devices.get(random.nextInt(3));
      switch (random.nextInt(6)) {
        case 0 -> one.backUp();
        case 1 -> one.restore(random.nextInt(one.backups.size()));
        case 2 -> meet(one, devices.get(random.nextInt(3)));
        default -> one.set("day" + day);
      }
    }
    Set<String> all = new TreeSet<>();
    devices.forEach(device -> all.addAll(device.days()));
    meet(devices.get(0), devices.get(1));
    meet(devices.get(2), devices.get(1));
    lane.pass(Duration.ofMinutes(2));
    for (Owned device : devices) {
      assertThat(device.days()).isEqualTo(all);
      assertThat(StoreCheck.run(device.disk.store(), blocks -> {}).findings()).isEmpty();
    }
  }
}
