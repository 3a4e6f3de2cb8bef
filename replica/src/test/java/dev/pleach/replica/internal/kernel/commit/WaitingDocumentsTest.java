package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.port.KeyStore;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Histories;
import dev.pleach.replica.SubscribedReplica;
import dev.pleach.replica.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reads, writes and events of documents that have a part of an incomplete transaction. */
class WaitingDocumentsTest {
  private static final List<String> DOCUMENTS = List.of("a", "b", "c");

  private final SubscribedReplica sender = new SubscribedReplica(1);
  private final SubscribedReplica device = new SubscribedReplica(2);

  /**
   * Adds a field to documents in one transaction, and returns true if the write is acknowledged.
   */
  private static boolean write(SubscribedReplica writer, String field, List<String> documents) {
    Transaction transaction = writer.replica.transaction();
    writer.await(
        transaction.edit(
            documents.stream()
                .map(
                    name ->
                        new DocumentEdit(
                            Histories.name(name),
                            (editor, current) -> editor.set(Path.of(field), Value.of(1))))
                .toList()));
    return !writer.run(transaction.commit(() -> true)).isCompletedExceptionally();
  }

  private static Set<String> fields(SubscribedReplica reader, String document) {
    return reader
        .await(reader.replica.read(SubscribedReplica.id(document)))
        .map(WaitingDocumentsTest::fields)
        .orElse(Set.of());
  }

  private static Set<String> fields(DocumentSnapshot state) {
    return state.exists() ? ((Value.MapValue) state.toValue()).entries().keySet() : Set.of();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  @Tag("long")
  void randomWritesDeliveriesAndFailures_showOwnWritesAndOnlyWholeTransactions(int seed) {
    Random random = new Random(seed);
    List<SubscribedReplica> all =
        new ArrayList<>(List.of(sender, device, new SubscribedReplica(3)));
    Map<String, List<String>> writes = new HashMap<>();
    for (int step = 0; step < 80; step++) {
      Collections.shuffle(all, random);
      SubscribedReplica one = all.get(0);
      List<String> documents = random.ints(3, 0, 3).distinct().mapToObj(DOCUMENTS::get).toList();
      switch (random.nextInt(12)) {
        case 0 -> one.crash();
        case 1 -> one.failAfterWriting(SubscribedReplica::changesWaitingDocuments);
        case 2 -> one.failBeforeWriting(SubscribedReplica::changesWaitingDocuments);
        case 3, 4, 5 -> {
          String field = "write" + step;
          writes.put(field, documents);
          if (write(one, field, documents)) {
            assertThat(fields(one, documents.get(0))).contains(field);
          }
        }
        default -> one.receive(all.get(1), documents.get(0));
      }
      one.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);
      for (String document : DOCUMENTS) {
        assertEventsLeadToState(one, document);
        for (String field : fields(one, document)) {
          assertThat(writes.get(field)).allMatch(other -> fields(one, other).contains(field));
        }
      }
    }
    device.failBeforeWriting(batch -> false);
    all.forEach(other -> DOCUMENTS.forEach(document -> device.receive(other, document)));
    assertThat(device.waitingDocuments()).isEmpty();
    assertThat(device.await(device.replica.convictions())).isEmpty();
  }

  private static void assertEventsLeadToState(SubscribedReplica reader, String document) {
    Set<String> published = Set.of();
    for (DocumentChange change : reader.changesOf(document)) {
      assertThat(fields(change.before())).isEqualTo(published);
      assertThat(fields(change.after()))
          .containsAll(published)
          .hasSize(published.size() + change.added().size());
      published = fields(change.after());
    }
    assertThat(fields(reader, document)).isEqualTo(published);
  }

  @Test
  void steadyTraffic_forDays_showsEachCompleteTransactionAndNoOther() {
    for (int i = 0; i < 10; i++) {
      write(sender, "write" + i, List.of("a", "b"));
      device.receive(sender, i % 2 == 0 ? "a" : "b");
      device.scheduler.advance(Duration.ofHours(10));

      assertThat(fields(device, "a")).hasSize(i).isEqualTo(fields(device, "b"));
    }
  }

  @Test
  void write_whileOwnBlocksFromBeforeARestoreWait_createsNoFork() {
    SubscribedReplica restored = new SubscribedReplica(1);
    write(sender, "before", List.of("a", "b"));
    restored.receive(sender, "a");

    write(restored, "after", List.of("a"));
    assertThat(fields(restored, "a")).containsExactly("after");
    restored.receive(sender, "b");

    assertThat(fields(restored, "a")).containsExactlyInAnyOrder("before", "after");
    assertThat(restored.await(restored.replica.convictions())).isEmpty();
  }

  @Test
  void write_whileBlocksOfAKeyThatCannotBeRenewedWait_continuesTheirChain() {
    record FixedKeys(SigningKey peerKey, SigningKey authorKey) implements KeyStore {}
    var restored =
        new SubscribedReplica(1, keys -> new FixedKeys(keys.peerKey(), keys.authorKey()));
    write(sender, "before", List.of("a", "b"));
    restored.receive(sender, "a");

    write(restored, "after", List.of("a"));

    assertThat(fields(restored, "a")).containsExactlyInAnyOrder("before", "after");
    assertThat(restored.await(restored.replica.convictions())).isEmpty();
  }

  @Test
  void roots_ofAWaitingDocument_includeAllStoredBlocks() {
    write(sender, "write", List.of("a", "b"));
    device.receive(sender, "a");
    var whileWaiting = device.await(device.replica.roots());

    device.scheduler.advance(Duration.ofDays(2));
    device.crash();

    assertThat(device.await(device.replica.roots())).isEqualTo(whileWaiting);
  }
}
