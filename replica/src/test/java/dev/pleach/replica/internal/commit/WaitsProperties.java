package dev.pleach.replica.internal.commit;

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
class WaitsProperties {
  private static final AuthorId AUTHOR = AuthorId.of(SigningKey.ofSeed(new byte[32]).publicKey());

  private static byte[] id(int number) {
    return Digest.sha256(new byte[] {(byte) number}).bytes();
  }

  @Property(tries = 300)
  void transactions_showWhole_andAllShowInTheEnd(@ForAll long seed) {
    Random random = new Random(seed);
    List<List<TransactionMark.Part>> transactions = new ArrayList<>();
    Map<DocumentId, Deque<Block>> toCome = new HashMap<>();
    for (int i = random.nextInt(1, 8); i > 0; i--) {
      transactions.add(write(random, toCome));
    }
    Waits waits = new Waits();
    Map<DocumentId, Long> stored = new HashMap<>();
    Map<DocumentId, Long> shown = new HashMap<>();
    Predicate<Waits.Need> isMissing =
        need -> stored.getOrDefault(need.part().document(), 0L) < need.part().seq();

    while (!toCome.isEmpty()) {
      DocumentId id = toCome.keySet().stream().sorted().toList().get(random.nextInt(toCome.size()));
      Block block = toCome.get(id).remove();
      toCome.values().removeIf(Deque::isEmpty);
      stored.put(id, block.seq());
      List<DocumentId> changed = new ArrayList<>(waits.moved(id, isMissing));
      changed.add(id);
      for (TransactionMark.Part part : TransactionMark.in(block)) {
        Waits.Need need = new Waits.Need(part, AUTHOR);
        waits.add(id, need, isMissing.test(need));
      }
      waits.takeReady(changed);
      stored.forEach(
          (one, seq) -> shown.put(one, waits.contains(one) ? shown.getOrDefault(one, 0L) : seq));

      for (List<TransactionMark.Part> parts : transactions) {
        assertThat(
                parts.stream()
                    .map(part -> shown.getOrDefault(part.document(), 0L) >= part.seq())
                    .distinct())
            .hasSize(1);
      }
    }
    assertThat(shown).isEqualTo(stored);
    assertThat(waits.named()).isEmpty();
  }

  private static List<TransactionMark.Part> write(
      Random random, Map<DocumentId, Deque<Block>> blocks) {
    List<TransactionMark.Part> parts = new ArrayList<>();
    for (int number : random.ints(random.nextInt(1, 6), 0, 12).distinct().toArray()) {
      DocumentId document = DocumentId.of(id(number));
      int before = blocks.computeIfAbsent(document, any -> new ArrayDeque<>()).size();
      parts.add(new TransactionMark.Part(ScopeId.of(id(number % 3)), document, before + 1));
    }
    Map<DocumentId, byte[]> marks = TransactionMark.of(parts, random::nextBytes);
    for (TransactionMark.Part part : parts) {
      Deque<Block> chain = blocks.get(part.document());
      Payload payload =
          DocumentEditor.on(DocumentCrdt.MAP.empty())
              .clear()
              .finishWithNote(marks.getOrDefault(part.document(), new byte[1]));
      Optional<Block> back = Optional.ofNullable(chain.peekLast());
      chain.add(
          Block.append(
              AUTHOR, part.document(), back, List.of(), payload.opCount(), payload.bytes()));
    }
    return parts;
  }
}
