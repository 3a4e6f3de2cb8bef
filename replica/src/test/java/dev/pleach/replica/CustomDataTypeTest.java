package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.Joined;
import dev.pleach.dag.block.Block;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.replica.internal.StoreCheck;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that replicas store, merge and sync an application-defined data type like a built-in type.
 */
class CustomDataTypeTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  /** A grow-only set of words. */
  private static final DataType<?, Set<String>, String> WORDS =
      words(128, CustomDataTypeTest::decodeUtf8);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Peer alice = new Peer(1);
  private final Peer bob = new Peer(2);

  private static DataType<?, Set<String>, String> words(int number, Function<byte[], String> read) {
    Crdt<Joined<Set<String>>, String> crdt =
        Crdt.ofJoin(
            Set.of(),
            (before, word, all, event) -> union(before, Set.of(word)),
            CustomDataTypeTest::union,
            set -> set.toString().getBytes(StandardCharsets.UTF_8));
    return DataType.of(
        number, crdt, Joined::value, word -> word.getBytes(StandardCharsets.UTF_8), read);
  }

  private static Set<String> union(Set<String> left, Set<String> right) {
    Set<String> union = new TreeSet<>(left);
    union.addAll(right);
    return union;
  }

  private static String decodeUtf8(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private final class Peer {
    private final Store store = InMemStore.create();
    private final Random random;
    private final KeyStore keys;
    private Transport transport;
    private Replica replica;

    Peer(int number) {
      random = new Random(number);
      keys = InMemKeyStore.create(random::nextBytes);
      open();
    }

    private void open() {
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica =
          Replica.open(scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
      scheduler.await(replica.join(SCOPE));
    }

    void restart() {
      scheduler.await(replica.closeAsync());
      transport.close();
      scheduler.runUntilIdle();
      open();
    }

    DocumentHandle<Set<String>, String> words() {
      return words(WORDS);
    }

    DocumentHandle<Set<String>, String> words(DataType<?, Set<String>, String> type) {
      return replica.document(SCOPE, "words", type);
    }

    Set<String> write(String word) {
      return scheduler.await(words().edit(now -> word));
    }

    Set<String> read() {
      return scheduler.await(words().read());
    }

    void connect(Peer other) {
      scheduler.await(replica.addReplicator(other.replica.listenAddresses().get(0)));
      scheduler.advance(Duration.ofSeconds(5));
    }
  }

  @Test
  void edit_afterRestart_isRetained() {
    assertThat(alice.read()).isEmpty();
    assertThat(alice.write("hedge")).containsExactly("hedge");
    alice.restart();
    assertThat(alice.read()).containsExactly("hedge");
    assertThat(alice.write("tree")).containsExactly("hedge", "tree");
    assertThat(StoreCheck.run(alice.store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void edit_concurrent_isMergedAndNotifiesWatcher() {
    alice.write("hedge");
    bob.write("tree");
    List<Set<String>> observed = new ArrayList<>();
    Subscription subscription = scheduler.await(alice.words().watch(observed::add));
    alice.connect(bob);
    assertThat(alice.read()).isEqualTo(bob.read()).containsExactly("hedge", "tree");
    alice.write("wall");
    subscription.close();
    alice.write("gate");
    assertThat(observed)
        .containsExactly(Set.of("hedge"), Set.of("hedge", "tree"), Set.of("hedge", "tree", "wall"));
  }

  @Test
  void peerWithoutType_forwardsBlocksAndReadsThemOnceTypeIsKnown() {
    Peer carol = new Peer(3);
    alice.write("hedge");
    scheduler.await(bob.replica.pin(alice.words().name()));
    bob.connect(alice);
    carol.connect(bob);
    carol.write("tree");
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(alice.read()).isEqualTo(carol.read()).containsExactly("hedge", "tree");
    assertThat(scheduler.await(bob.replica.roots()))
        .isEqualTo(scheduler.await(alice.replica.roots()));
    assertThat(bob.read()).containsExactly("hedge", "tree");
  }

  @Test
  void payload_cannotBeDecoded_hasNoEffect() {
    alice.write("hedge");
    bob.connect(alice);
    DataType<?, Set<String>, String> strict =
        words(
            128,
            bytes -> {
              if (bytes.length > 5) {
                throw new IllegalArgumentException("too long");
              }
              return decodeUtf8(bytes);
            });
    bob.write("much too long");
    bob.restart();
    assertThat(scheduler.await(bob.words(strict).edit(now -> "tree")))
        .containsExactly("hedge", "tree");
    assertThatThrownBy(() -> scheduler.await(bob.words(strict).edit(now -> "too long again")))
        .hasMessageContaining(
            "data type 128 cannot read the bytes that it wrote for too long again");
    assertThat(scheduler.await(bob.words(strict).read())).containsExactly("hedge", "tree");
    scheduler.advance(Duration.ofSeconds(30));
    assertThat(alice.read()).containsExactly("hedge", "much too long", "tree");
  }

  @Test
  @Tag("long")
  void edit_moreHeadsThanLinkLimit_mergesHeadsFirst() {
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < Block.LINKS_MAX + 3; i++) {
      peers.add(new Peer(10 + i));
      peers.get(i).write("word" + i);
    }
    peers.forEach(alice::connect);
    assertThat(alice.write("last")).hasSize(peers.size() + 1);
    assertThat(scheduler.await(alice.replica.heads(alice.words().name().documentId())).heads())
        .hasSize(1);
    alice.restart();
    assertThat(alice.write("very last")).hasSize(peers.size() + 2);
  }

  @Test
  void dataType_throws_affectsOnlyItsDocument() {
    DataType<?, Set<String>, String> broken =
        DataType.of(
            129,
            Crdt.<Set<String>, String>ofJoin(
                Set.of(),
                (before, word, all, event) -> {
                  throw new IllegalStateException("no " + word);
                },
                CustomDataTypeTest::union,
                set -> new byte[0]),
            Joined::value,
            word -> word.getBytes(StandardCharsets.UTF_8),
            CustomDataTypeTest::decodeUtf8);
    DataType<?, Set<String>, String> working = words(129, CustomDataTypeTest::decodeUtf8);
    assertThatThrownBy(() -> scheduler.await(alice.words(broken).edit(now -> "hedge")))
        .hasMessageContaining("DataType(129) cannot merge this document")
        .hasMessageContaining("no hedge");
    assertThat(scheduler.await(alice.words(broken).read())).isEmpty();

    scheduler.await(alice.words(broken).watch(words -> {}));
    alice.connect(bob);
    scheduler.await(bob.words(working).edit(now -> "tree"));
    bob.write("tree");
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(alice.read()).containsExactly("tree");
    assertThatThrownBy(() -> scheduler.await(alice.words(broken).read()))
        .hasMessageContaining("no tree");
  }

  @Test
  void document_builtInContainerType_returnsHandle() {
    scheduler.await(
        alice.replica.edit(
            alice.replica.document(SCOPE, "text", DataType.of(ContainerType.TEXT)).name(),
            (editor, now) -> editor.insertText(dev.pleach.crdt.Path.ROOT, 0, "hedge")));
    assertThat(
            scheduler
                .await(
                    alice.replica.document(SCOPE, "text", DataType.of(ContainerType.TEXT)).read())
                .text(dev.pleach.crdt.Path.ROOT))
        .contains("hedge");
  }

  @Test
  void typeNumber_duplicateOrOutOfRange_isRejectedWithExplanation() {
    alice.words();
    assertThatThrownBy(() -> alice.words(words(128, CustomDataTypeTest::decodeUtf8)))
        .hasMessageContaining("two data types have the number 128");
    assertThatThrownBy(() -> words(7, CustomDataTypeTest::decodeUtf8))
        .hasMessageContaining("from 128 to 255, got 7");
  }
}
