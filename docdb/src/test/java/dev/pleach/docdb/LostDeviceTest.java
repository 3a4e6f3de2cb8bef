package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.member.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests recovery after a member of a private database loses the member's only device. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class LostDeviceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final List<Node> nodes = new ArrayList<>();
  private final Node alice = newNode();
  private final Node bob = newNode();
  private final Database aliceDatabase = ApiBridge.createPrivateDatabase(alice.pleach(), "Alice");
  private final Collection todos = aliceDatabase.createCollection("todos");
  private final Database bobDatabase =
      bob.pleach().join(aliceDatabase.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")));
  private final Collection bobTodos = bobDatabase.awaitCollection("todos", TIMEOUT);

  private Node newNode() {
    Node created = new Node(network);
    nodes.add(created);
    return created;
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
    networkExecutor.shutdown();
  }

  @Test
  void onlyDeviceOfOnlyOwner_isRemovedByDeviceThatJoinsWithSavedInvite() {
    aliceDatabase.members().addRecoveryLink(_ -> {});
    Invite recoveryInvite = aliceDatabase.members().inviteOwnDevice(Optional.empty());
    todos.insertOne(json("{'_id':'before'}"));
    Eventually.contains(bobTodos, json("{'_id':'before'}"));
    network.cut(alice.peerId(), bob.peerId());
    Node phone = newNode();
    network.cut(alice.peerId(), phone.peerId());
    Database phoneDatabase = phone.pleach().join(recoveryInvite);
    phone.replicateWith(bob);
    Collection phoneTodos = phoneDatabase.awaitCollection("todos", TIMEOUT);
    assertThat(phoneDatabase.members().self())
        .hasValueSatisfying(self -> assertThat(self.name()).isEqualTo("Alice"));
    phoneDatabase.members().removeDevice(alice.peerId());
    phoneTodos.insertOne(json("{'_id':'after'}"));
    Eventually.contains(bobTodos, json("{'_id':'after'}"));
    network.mend(alice.peerId(), bob.peerId());
    alice.replicateWith(bob);
    await("the lost device learns of its removal")
        .until(
            () ->
                aliceDatabase.members().self().flatMap(Member::role).isEmpty() || isRemoved(alice));
    bobTodos.insertOne(json("{'_id':'later'}"));
    Eventually.contains(phoneTodos, json("{'_id':'later'}"));
    assertThat(todos.findById("later")).isEmpty();
  }

  private boolean isRemoved(Node node) {
    return aliceDatabase.members().list().stream()
        .flatMap(member -> member.devices().stream())
        .anyMatch(device -> device.isOut() && device.peer().equals(node.peerId()));
  }

  @Test
  void removedDevice_newInvite_rejoinsWithoutRevokedWrites() {
    network.cut(alice.peerId(), bob.peerId());
    bobTodos.insertOne(json("{'_id':'apart'}"));
    aliceDatabase.members().removeDevice(bob.peerId());

    Invite newInvite = aliceDatabase.members().invite(InviteTerms.of(Role.WRITE).withName("Bob"));
    network.mend(alice.peerId(), bob.peerId());
    bob.pleach().join(newInvite);
    await("Bob has joined again").until(() -> bobTodos.findById("apart").isEmpty());
    bobTodos.insertOne(json("{'_id':'more'}"));
    Eventually.contains(todos, json("{'_id':'more'}"));
    assertThat(todos.findById("apart")).isEmpty();
    String newBob = bob.pleach().database(aliceDatabase.id()).members().self().orElseThrow().id();
    aliceDatabase.members().grant(newBob, Role.READ, List.of());
    assertThat(aliceDatabase.members().list())
        .filteredOn(member -> member.role().equals(Optional.of(Role.READ)))
        .hasSize(1);
  }
}
