package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Tests that transactions with common documents become visible atomically, in any order of arrival.
 */
class TransactionDependenciesProperties {
  private static final AuthorId AUTHOR = AuthorId.of(SigningKey.ofSeed(new byte[32]).publicKey());

  private static byte[] id(int number) {
    return Digest.sha256(new byte[] {(byte) number}).bytes();
  }

  @Property(tries = 300)
  void transactions_anyArrivalOrder_allBecomeVisibleAtomically(@ForAll long seed) {
    Random random = new Random(seed);
    List<List<TransactionMarker.Part>> transactions = new ArrayList<>();
    Map<DocumentId, Deque<Block>> undelivered = new HashMap<>();
    for (int i = random.nextInt(1, 8); i > 0; i--) {
      transactions.add(createTransaction(random, undelivered));
    }
    TransactionDependencies dependencies = new TransactionDependencies();
    Map<DocumentId, Long> stored = new HashMap<>();
    Map<DocumentId, Long> visible = new HashMap<>();
    Predicate<TransactionMarker.Dependency> isMissing =
        dependency ->
            stored.getOrDefault(dependency.part().document(), 0L) < dependency.part().seq();

    while (!undelivered.isEmpty()) {
      DocumentId id =
          undelivered.keySet().stream().sorted().toList().get(random.nextInt(undelivered.size()));
      Block block = undelivered.get(id).remove();
      undelivered.values().removeIf(Deque::isEmpty);
      stored.put(id, block.seq());
      dependencies.addBlocks(List.of(block), 0);
      dependencies.missingPartsIn(id).stream()
          .filter(isMissing.negate())
          .forEach(dependencies::resolve);
      TransactionMarker.dependenciesIn(block)
          .forEach(
              part ->
                  dependencies.addDependency(
                      id, block.cid(), 0, part, isMissing.test(part), isMissing.test(part)));
      dependencies.takeReady().forEach(node -> visible.merge(node.document(), 1L, Long::sum));

      assertThat(visible).isEqualTo(completeTransactions(transactions, stored));
      for (List<TransactionMarker.Part> parts : transactions) {
        assertThat(
                parts.stream()
                    .map(part -> visible.getOrDefault(part.document(), 0L) >= part.seq())
                    .distinct())
            .hasSize(1);
      }
    }
    assertThat(visible).isEqualTo(stored);
    assertThat(stored.keySet()).noneMatch(dependencies::isReferenced);
  }

  /** Applies each stored transaction whose predecessors in all its documents were applied. */
  private static Map<DocumentId, Long> completeTransactions(
      List<List<TransactionMarker.Part>> transactions, Map<DocumentId, Long> stored) {
    Map<DocumentId, Long> seqs = new HashMap<>();
    for (List<TransactionMarker.Part> parts : transactions) {
      if (parts.stream()
          .allMatch(
              part ->
                  stored.getOrDefault(part.document(), 0L) >= part.seq()
                      && seqs.getOrDefault(part.document(), 0L) == part.seq() - 1)) {
        parts.forEach(part -> seqs.put(part.document(), part.seq()));
      }
    }
    return seqs;
  }

  private static List<TransactionMarker.Part> createTransaction(
      Random random, Map<DocumentId, Deque<Block>> blocks) {
    List<TransactionMarker.Part> parts = new ArrayList<>();
    for (int number : random.ints(random.nextInt(1, 6), 0, 12).distinct().toArray()) {
      DocumentId document = DocumentId.of(id(number));
      int before = blocks.computeIfAbsent(document, any -> new ArrayDeque<>()).size();
      parts.add(new TransactionMarker.Part(ScopeId.of(id(number % 3)), document, before + 1));
    }
    Map<DocumentId, byte[]> markers = TransactionMarker.createMarkers(parts, random::nextBytes);
    for (TransactionMarker.Part part : parts) {
      Deque<Block> chain = blocks.get(part.document());
      Payload payload =
          DocumentEditor.on(DocumentCrdt.MAP.empty())
              .clear()
              .finishWithNote(markers.getOrDefault(part.document(), new byte[1]));
      Optional<Block> back = Optional.ofNullable(chain.peekLast());
      chain.add(
          Block.append(
              AUTHOR, part.document(), back, List.of(), payload.opCount(), payload.bytes()));
    }
    return parts;
  }
}
