package dev.pleach.replica.internal.kernel.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.PublicKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the persistence and the limits of {@link AddressBook}. */
class AddressBookTest {
  private final Store store = InMemStore.create();
  private final AtomicLong millis = new AtomicLong(1_000_000);
  private final AddressBook book = open();

  private AddressBook open() {
    return new AddressBook(store, millis::get);
  }

  private static PeerId peer(int number) {
    return new PeerId(PublicKey.of(ByteBuffer.allocate(32).putInt(number).array()));
  }

  private static PeerAddress address(int number) {
    return new PeerAddress("/memory/" + number);
  }

  private int records() {
    AtomicLong count = new AtomicLong();
    store.states().forEach(AddressBook.RECORD, (name, value) -> count.incrementAndGet());
    return count.intValue();
  }

  @Test
  void latest_afterRestart_returnsMostRecentPeerFirst() {
    book.recordAddress(peer(1), address(1));
    millis.addAndGet(1_000);
    book.recordAddress(peer(2), address(2));
    book.recordAddress(peer(2), address(3));
    assertThat(open().latest())
        .containsExactly(
            new AddressBook.Entry(peer(2), 1_001, List.of(address(3), address(2))),
            new AddressBook.Entry(peer(1), 1_000, List.of(address(1))));
  }

  @Test
  void recordAddress_manyAddresses_retainsMostRecent() {
    for (int i = 0; i < 10; i++) {
      book.recordAddress(peer(1), address(i));
    }
    assertThat(open().latest().get(0).addresses())
        .containsExactly(address(9), address(8), address(7), address(6));
  }

  @Test
  void recordAddress_bookIsFull_evictsLeastRecentlySeenPeer() {
    for (int i = 0; i < AddressBook.PEERS_MAX; i++) {
      millis.addAndGet(1_000);
      book.recordAddress(peer(i), address(i));
    }
    millis.addAndGet(10_000_000);
    book.recordSeen(peer(0));
    book.recordAddress(peer(1_000), address(1));
    assertThat(open().latest())
        .hasSize(AddressBook.PEERS_MAX)
        .extracting(AddressBook.Entry::peer)
        .contains(peer(0), peer(1_000))
        .doesNotContain(peer(1));
    assertThat(records()).isEqualTo(AddressBook.PEERS_MAX);
  }

  @Test
  void recordAddress_clockWasAhead_retainsNewPeers() {
    long correctTime = millis.get();
    millis.addAndGet(1_000_000_000_000L);
    for (int i = 0; i < AddressBook.PEERS_MAX; i++) {
      book.recordAddress(peer(i), address(i));
    }
    millis.set(correctTime);
    AddressBook restarted = open();
    for (int i = 1_000; i < 1_003; i++) {
      millis.addAndGet(1_000);
      restarted.recordAddress(peer(i), address(1));
    }
    assertThat(open().latest())
        .hasSize(AddressBook.PEERS_MAX)
        .extracting(AddressBook.Entry::peer)
        .contains(peer(1_000), peer(1_001), peer(1_002));
  }

  @Test
  void remove_peerSeenAgain_staysRemoved() {
    book.recordAddress(peer(1), address(1));
    book.remove(peer(1));
    book.recordSeen(peer(1));
    assertThat(open().latest()).isEmpty();
  }
}
