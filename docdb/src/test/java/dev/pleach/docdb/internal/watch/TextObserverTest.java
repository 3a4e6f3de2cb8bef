package dev.pleach.docdb.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Patch;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.TextEvent;
import dev.pleach.docdb.internal.QueueBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the events that {@link TextObserver} queues for a slow listener. */
class TextObserverTest {
  @Test
  void onState_slowListener_receivesConsecutiveVersionsInBoundedMemory() {
    Path path = Path.of("text");
    List<Runnable> tasks = new ArrayList<>();
    List<TextEvent> events = new ArrayList<>();
    TextObserver observer =
        new TextObserver(
            Value.of(1L), path, events::add, tasks::add, new QueueBudget(Long.MAX_VALUE));
    LocalDocument document = LocalDocument.create("note", new Random(1)::nextBytes);
    StringBuilder typed = new StringBuilder();
    for (int i = 0; i < Watcher.EVENTS_MAX + 50; i++) {
      String key = Character.toString('a' + i % 26);
      typed.insert(0, key);
      document.edit(editor -> editor.insertText(path, 0, key));
      observer.onState(Optional.of(document.read()));
    }

    tasks.forEach(Runnable::run);

    assertThat(events).hasSize(Watcher.EVENTS_MAX);
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < events.size(); i++) {
      assertThat(events.get(i).version()).isEqualTo(i);
      for (Patch patch : events.get(i).patches()) {
        Patch.SpliceText splice = (Patch.SpliceText) patch;
        shown.replace(splice.index(), splice.end(), splice.inserted());
      }
    }
    assertThat(shown).hasToString(typed.toString());
  }
}
