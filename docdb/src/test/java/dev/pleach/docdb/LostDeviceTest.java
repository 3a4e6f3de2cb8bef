package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests recovery after a member of a private database loses the member's only device. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LostDeviceTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final List<Node> nodes = new ArrayList<>();
  private final Node alice = node();
  private final Node bob = node();
  private final Database hers = alice.pleach().createClosedDatabase("Alice");
  private final Collection todos = hers.createCollection("todos");
  private final Database his =
      bob.pleach().join(hers.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")));
  private final Collection hisTodos = his.awaitCollection("todos", PATIENCE);

  private Node node() {
    Node made = new Node(network);
    nodes.add(made);
    return made;
  }

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
    wires.shutdown();
  }

  @Test
  void onlyDeviceOfTheOnlyOwner_isTakenOutByOneThatJoinsByALinkOnPaper() {
    Invite paper = hers.members().inviteOwnDevice(Optional.empty());
    todos.insertOne(json("{'_id':'before'}"));
    Eventually.shows(hisTodos, json("{'_id':'before'}"));
    network.cut(alice.peerId(), bob.peerId());
    Node phone = node();
    network.cut(alice.peerId(), phone.peerId());
    Database again = phone.pleach().join(paper);
    phone.follow(bob);
    Collection there = again.awaitCollection("todos", PATIENCE);
    assertThat(again.members().self())
        .hasValueSatisfying(self -> assertThat(self.name()).isEqualTo("Alice"));
    again.members().removeDevice(alice.peerId());
    there.insertOne(json("{'_id':'after'}"));
    Eventually.shows(hisTodos, json("{'_id':'after'}"));
    network.mend(alice.peerId(), bob.peerId());
    alice.follow(bob);
    await("the lost device learns of its removal")
        .until(() -> hers.members().self().flatMap(Member::role).isEmpty() || isOut(alice));
    hisTodos.insertOne(json("{'_id':'later'}"));
    Eventually.shows(there, json("{'_id':'later'}"));
    assertThat(todos.findById("later")).isEmpty();
  }

  private boolean isOut(Node node) {
    return hers.members().list().stream()
        .flatMap(member -> member.devices().stream())
        .anyMatch(device -> device.isOut() && device.peer().equals(node.peerId()));
  }

  @Test
  void deviceThatWasTakenOut_comesBackByANewInvite_withAllItWrote() {
    network.cut(alice.peerId(), bob.peerId());
    hisTodos.insertOne(json("{'_id':'apart'}"));
    hers.members().removeDevice(bob.peerId());
    assertThatThrownBy(() -> hers.members().grant("Bob", Role.WRITE, List.of()))
        .hasMessageContaining("invite");
    Invite anew = hers.members().invite(InviteTerms.of(Role.WRITE).withName("Bob"));
    network.mend(alice.peerId(), bob.peerId());
    bob.pleach().join(anew);
    Eventually.shows(todos, json("{'_id':'apart'}"));
    hisTodos.insertOne(json("{'_id':'more'}"));
    Eventually.shows(todos, json("{'_id':'more'}"));
    hers.members().grant("Bob", Role.READ, List.of());
    assertThat(hers.members().list())
        .filteredOn(member -> member.role().equals(Optional.of(Role.READ)))
        .hasSize(1);
  }
}
