package dev.pleach.mvds;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.testkit.time.VirtualScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Simulates a device in virtual time, with an application that records the messages it receives.
 */
final class VirtualPeer {
  static final Digest GROUP = Digest.sha256("the group".getBytes(StandardCharsets.UTF_8));

  private final VirtualScheduler time;
  private final VirtualNetwork network;
  private final KeyStore keys = InMemKeyStore.create();
  private Store store;
  private final Random random;
  private Messenger messenger;

  /** The messages that the application has received, including its own. */
  final List<Message> received = new ArrayList<>();

  final List<String> acknowledged = new ArrayList<>();
  private long position;

  VirtualPeer(VirtualScheduler time, VirtualNetwork network, long seed) {
    this(time, network, seed, InMemStore.create());
  }

  VirtualPeer(VirtualScheduler time, VirtualNetwork network, long seed, Store store) {
    this.time = time;
    this.network = network;
    this.random = new Random(seed);
    this.store = store;
    open();
  }

  PeerId id() {
    return new PeerId(keys.peerKey().publicKey());
  }

  void open() {
    messenger =
        Messenger.open(
            new MessengerPorts(
                store, keys, network.transport(id()), time, time, time, random::nextBytes));
    messenger.groups().forEach(this::listen);
  }

  void close() {
    messenger.close();
  }

  /** Simulates replacing the device: the store is lost and the keys are retained. */
  void resetStore() {
    close();
    store = InMemStore.create();
    received.clear();
    position = 0;
    open();
  }

  Messenger messenger() {
    return messenger;
  }

  Group join(Order order, PeerId... members) {
    Group group = messenger.join(GROUP, Set.of(members), order);
    listen(group);
    return group;
  }

  private void listen(Group group) {
    group.subscribe(
        position,
        new MessageListener() {
          @Override
          public void message(Message message) {
            received.add(message);
            position = Math.max(position, message.number());
          }

          @Override
          public void acknowledged(Digest message, PeerId by) {
            acknowledged.add(message.hex() + " " + by);
          }
        });
  }

  Group group() {
    return messenger.groups().get(0);
  }

  List<String> texts() {
    return received.stream().map(VirtualPeer::text).toList();
  }

  static String text(Message message) {
    return new String(message.body(), StandardCharsets.UTF_8);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Creates a scheduler that continues after an injected failure of a store. */
  static VirtualScheduler newScheduler() {
    return new VirtualScheduler(VirtualScheduler.Order.SUBMISSION) {
      @Override
      public Cancellation runAfter(Duration delay, Runnable task) {
        return super.runAfter(delay, () -> runIgnoringStoreFailure(task));
      }
    };
  }

  private static void runIgnoringStoreFailure(Runnable task) {
    try {
      task.run();
    } catch (StoreException e) {
      // A real executor reports a task's exception and continues.
    }
  }
}
