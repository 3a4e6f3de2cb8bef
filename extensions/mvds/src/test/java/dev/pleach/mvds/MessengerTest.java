package dev.pleach.mvds;

import static dev.pleach.mvds.VirtualPeer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the public API of {@link Messenger} and {@link Group} on a simulated network. */
@Tag("long")
class MessengerTest {
  private static final Duration SHORT_WAIT = Duration.ofSeconds(2);

  private final VirtualScheduler time = VirtualPeer.newScheduler();
  private final VirtualNetwork network = new VirtualNetwork(time);
  private VirtualPeer alice;
  private VirtualPeer bob;

  @BeforeEach
  void joinTheGroup() {
    alice = new VirtualPeer(time, network, 1);
    bob = new VirtualPeer(time, network, 2);
    alice.join(Order.CAUSAL, bob.id());
    bob.join(Order.CAUSAL, alice.id());
  }

  private void connect(VirtualPeer one, VirtualPeer other) {
    one.messenger().dial(VirtualNetwork.address(other.id()));
    time.advance(SHORT_WAIT);
  }

  @ParameterizedTest
  @EnumSource
  void send_peerOffline_isDeliveredAndAcknowledgedAfterConnecting(Mode mode) {
    Digest id = alice.group().send(bytes("hello"), mode);
    assertThat(alice.group().unacknowledged()).isEqualTo(Map.of(id, Set.of(bob.id())));

    connect(alice, bob);

    assertThat(bob.texts()).containsExactly("hello");
    assertThat(bob.received.get(0).sender()).isEqualTo(alice.id());
    assertThat(bob.received.get(0).time().toEpochMilli()).isEqualTo(time.millis() - 2_000);
    assertThat(alice.group().unacknowledged()).isEmpty();
    assertThat(alice.acknowledged).containsExactly(id.hex() + " " + bob.id());
    assertThat(network.frames()).isEqualTo(mode == Mode.BATCH ? 2 : 4);
    assertThat(time.isIdle()).isTrue();
  }

  @Test
  void send_thenRestart_isDeliveredByReopenedMessenger() {
    alice.group().send(bytes("before the restart"));
    alice.close();
    alice.open();

    connect(bob, alice);

    assertThat(bob.texts()).containsExactly("before the restart");
    assertThat(alice.texts()).containsExactly("before the restart");
    assertThat(alice.group().unacknowledged()).isEmpty();
  }

  @Test
  void send_equalMessagesAtSameTime_areAllDelivered() {
    connect(alice, bob);
    for (int i = 0; i < 100; i++) {
      alice.group().send(bytes("ok"));
      bob.group().send(bytes("ok"));
    }
    time.advance(SHORT_WAIT);

    assertThat(alice.texts()).hasSize(200);
    assertThat(bob.texts()).hasSize(200);
  }

  @Test
  void sendEphemeral_isDeliveredOnceAndNotStored() {
    alice.group().sendEphemeral(bytes("nobody is there"));
    connect(alice, bob);
    assertThat(bob.received).isEmpty();

    alice.group().sendEphemeral(bytes("is typing"));
    time.advance(Duration.ofHours(1));

    assertThat(bob.texts()).containsExactly("is typing");
    assertThat(bob.received.get(0).number()).isZero();
    assertThat(bob.group().read(0, 10)).isEmpty();
    assertThat(alice.group().read(0, 10)).isEmpty();
    assertThat(alice.group().unacknowledged()).isEmpty();
    assertThat(network.frames()).isEqualTo(1);
  }

  @Test
  void join_newMember_receivesForwardedMessagesOfOfflineAuthor() {
    alice.group().send(bytes("first"));
    alice.group().send(bytes("second"));
    connect(alice, bob);
    network.goOffline(alice.id());
    VirtualPeer carol = new VirtualPeer(time, network, 3);
    carol.join(Order.CAUSAL, alice.id(), bob.id());
    connect(carol, bob);
    assertThat(carol.received).isEmpty();

    bob.messenger().join(VirtualPeer.GROUP, Set.of(alice.id(), bob.id(), carol.id()));
    time.advance(SHORT_WAIT);

    assertThat(carol.texts()).containsExactly("first", "second");
    assertThat(carol.received).extracting(Message::sender).containsOnly(alice.id());
    assertThat(carol.received.get(1).parents()).containsExactly(carol.received.get(0).id());
  }

  @Test
  void peerLostItsStore_nextMessage_restoresAllMessages() {
    connect(alice, bob);
    for (int i = 0; i < 50; i++) {
      (i % 2 == 0 ? alice : bob).group().send(bytes("" + i));
      time.advance(SHORT_WAIT);
    }
    List<String> all = bob.texts();
    bob.resetStore();
    bob.join(Order.CAUSAL, alice.id());

    alice.group().send(bytes("the next"));
    time.advance(Duration.ofMinutes(1));

    assertThat(bob.texts()).startsWith(all.toArray(String[]::new)).endsWith("the next");
  }

  @Test
  void join_afterRejectingMessages_receivesThemImmediately() {
    Digest late = Digest.sha256(bytes("another group"));
    connect(alice, bob);
    Group group = alice.messenger().join(late, Set.of(bob.id()));
    group.send(bytes("are you there?"));
    time.advance(Duration.ofHours(1));
    assertThat(group.unacknowledged()).hasSize(1);
    assertThat(network.frames()).isLessThan(25); // only Alice's: Bob requests nothing he rejected

    Group joined = bob.messenger().join(late, Set.of(alice.id()));
    time.advance(SHORT_WAIT);

    assertThat(joined.read(0, 10)).extracting(VirtualPeer::text).containsExactly("are you there?");
    assertThat(group.unacknowledged()).isEmpty();
  }

  @Test
  void subscribe_listenerThrows_stillReceivesLogFromGivenNumber() {
    alice.group().sendAll(IntStream.rangeClosed(1, 200).mapToObj(i -> bytes("" + i)).toList());
    List<Long> numbers = new ArrayList<>();
    Subscription subscription =
        alice
            .group()
            .subscribe(
                100,
                message -> {
                  numbers.add(message.number());
                  throw new IllegalStateException("a fault of the application");
                });
    time.advance(SHORT_WAIT);
    subscription.close();
    alice.group().send(bytes("unheard"));
    time.advance(SHORT_WAIT);

    assertThat(alice.texts()).startsWith("1", "2", "3").endsWith("200", "unheard");
    assertThat(numbers).hasSize(100).startsWith(101L).endsWith(200L);
  }

  @Test
  void leave_deletesGroup_andAllowsRejoining() {
    Group group = alice.group();
    group.send(bytes("hello"));
    group.leave();
    group.leave();

    assertThat(alice.messenger().groups()).isEmpty();
    assertThatThrownBy(() -> group.send(bytes("hello")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(group.id().hex());
    Group again = alice.messenger().join(group.id(), Set.of(bob.id()));
    assertThat(again.read(0, 10)).isEmpty();
    assertThat(again.unacknowledged()).isEmpty();
    again.send(bytes("again"));
    assertThat(again.read(0, 10)).extracting(Message::number).containsExactly(1L);
  }

  @Test
  void invalidCalls_throwWithDescriptiveMessages() {
    Group group = alice.group();
    assertThat(group.send(new byte[Group.BODY_BYTES_MAX])).isNotNull();
    assertThatThrownBy(() -> group.send(new byte[Group.BODY_BYTES_MAX + 1]))
        .hasMessage(
            "a message can have at most 61440 bytes, got 61441: split it into several messages");
    assertThatThrownBy(() -> alice.messenger().dial(new PeerAddress("/ip4/127.0.0.1/tcp/1")))
        .hasMessageContaining("/ip4/127.0.0.1/tcp/1");
    Transport foreignTransport = network.transport(bob.id());
    assertThatThrownBy(
            () ->
                Messenger.open(
                    MessengerPorts.of(
                        InMemStore.create(), InMemKeyStore.create(), foreignTransport)))
        .hasMessageContaining(bob.id().toString());
    alice.close();
    alice.close();
    assertThatThrownBy(() -> group.send(bytes("hello"))).hasMessage("the messenger is closed");
  }

  @Test
  @Tag("extended")
  void send_maximumBodyAndParents_isDelivered() {
    PeerId[] all = new PeerId[70];
    List<VirtualPeer> writers = new ArrayList<>();
    for (int i = 0; i < all.length; i++) {
      writers.add(new VirtualPeer(time, network, 10 + i));
      all[i] = writers.get(i).id();
    }
    bob.messenger().join(VirtualPeer.GROUP, Set.of(all));
    for (VirtualPeer writer : writers) {
      writer.join(Order.CAUSAL, bob.id());
      writer.group().send(bytes("apart"));
      connect(writer, bob);
    }
    bob.group().send(new byte[Group.BODY_BYTES_MAX]);
    time.advance(SHORT_WAIT);

    Message longest = bob.group().read(all.length, 1).get(0);
    assertThat(longest.parents()).hasSize(64);
    assertThat(writers.get(0).received).extracting(Message::id).contains(longest.id());
  }
}
