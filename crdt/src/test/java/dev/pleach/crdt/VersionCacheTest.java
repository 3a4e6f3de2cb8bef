package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests that cached versions stay current while replicas diverge and gain authors. */
class VersionCacheTest {
  @Property(tries = 100)
  void exchange_ofDivergedReplicas_sendsOnlyTheMissingCommits(@ForAll long seed) {
    Random random = new Random(seed);
    LocalDocument first = LocalDocument.create("x", random::nextBytes);
    List<LocalDocument> replicas = new ArrayList<>(List.of(first, first.fork(), first.fork()));
    for (int step = 0; step < 40; step++) {
      int index = random.nextInt(3);
      LocalDocument document = replicas.get(index);
      switch (random.nextInt(5)) {
        case 0 -> replicas.set(index, document.fork());
        case 1, 2 -> document.edit(editor -> editor.increment(Path.of("n"), Value.of(1)));
        default -> {
          LocalDocument sender = replicas.get(random.nextInt(3));
          List<DocumentCommit> missing = new ArrayList<>(sender.history());
          missing.removeAll(document.history());
          byte[] updates = sender.updatesSince(document.version());
          DocumentUpdates decoded = DocumentUpdates.decode(updates).value().orElseThrow();
          UpdateValidator.verify(decoded);
          assertThat(decoded.blocks()).hasSameSizeAs(missing);
          assertThat(document.apply(updates)).isTrue();
        }
      }
      assertThat(document.version()).isEqualTo(document.fork().version());
    }
  }
}
