package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests how blocks record timestamps, and how timestamps decide between concurrent writes. */
class TimestampTest {
  private static final long MONDAY = 1_798_000_000;
  private static final long WEDNESDAY = MONDAY + 2 * 86_400;
  private static final Path TITLE = Path.parse("title");

  private final Replica alice = Replica.map(2);
  private final Replica bob = Replica.map(1);

  private void sync() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  private static void setTitle(Replica replica, String title) {
    replica.edit(e -> e.set(TITLE, Value.of(title)));
  }

  @Test
  void concurrentWrites_laterTimeWinsRegardlessOfEditCount() {
    alice.clock = MONDAY;
    setTitle(alice, "a");
    setTitle(alice, "ab");
    setTitle(alice, "abc");
    bob.clock = WEDNESDAY;
    setTitle(bob, "b");
    sync();
    assertThat(alice.get("title")).isEqualTo(Value.of("b"));
    assertThat(alice.snapshot().conflicts(TITLE)).containsExactly(Value.of("b"), Value.of("abc"));
  }

  @Test
  void concurrentEdits_equalTimes_allWritesOfOneEditWinTogether() {
    alice.clock = MONDAY;
    bob.clock = MONDAY;
    Path amount = Path.parse("amount");
    Path currency = Path.parse("currency");
    setTitle(bob, "b"); // so that Bob's next ops have greater Lamport numbers
    alice.edit(
        e -> {
          for (int i = 0; i < 5; i++) {
            e.set(Path.parse("k" + i), Value.of(i));
          }
          e.set(amount, Value.of(13)).set(currency, Value.of("EUR"));
        });
    bob.edit(
        e -> {
          e.set(amount, Value.of(11));
          for (int i = 0; i < 9; i++) {
            e.set(Path.parse("k" + i), Value.of(i));
          }
          e.set(currency, Value.of("USD"));
        });
    sync();
    assertThat(List.of(alice.get("amount"), alice.get("currency")))
        .isEqualTo(List.of(Value.of(11), Value.of("USD")));
  }

  @Test
  void causallyLaterWrite_withEarlierClock_replacesTheValue() {
    alice.clock = WEDNESDAY;
    setTitle(alice, "a");
    sync();
    bob.clock = MONDAY;
    setTitle(bob, "b");
    sync();
    assertThat(alice.snapshot().conflicts(TITLE)).containsExactly(Value.of("b"));
  }

  @Test
  void timestamp_isWrittenOnlyIfTheClockHasAdvanced() {
    alice.clock = MONDAY;
    assertThat(timestampOf(alice.edit(e -> e.set(TITLE, Value.of("a"))))).isEqualTo(MONDAY);
    assertThat(timestampOf(alice.edit(e -> e.set(TITLE, Value.of("b"))))).isZero();
    alice.clock++;
    assertThat(timestampOf(alice.edit(e -> e.insertText(TITLE, 1, "c")))).isZero();
    assertThat(timestampOf(alice.edit(e -> e.set(TITLE, Value.of("d"))))).isEqualTo(MONDAY + 1);
    alice.clock += 60;
    assertThat(timestampOf(alice.edit(e -> e.insertText(TITLE, 1, "e")))).isEqualTo(MONDAY + 61);
  }

  private static long timestampOf(Block block) {
    return Payload.of(block).time().orElse(0);
  }

  @Test
  void invalidTimestamps_areIgnoredOrRejected() {
    for (Value value : List.of(Value.of(-1), Value.of(1L << 32), Value.of("now"))) {
      assertThat(Payload.of(List.of(Op.value(OpKind.TIME, ContainerRef.ROOT, value))).time())
          .isEmpty();
    }
    DocumentEditor editor = DocumentEditor.on(DocumentCrdt.MAP.empty());
    assertThatThrownBy(() -> editor.writtenAt(1L << 32))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> editor.set(TITLE, Value.of("a")).writtenAt(1))
        .isInstanceOf(IllegalStateException.class);
  }

  /** Some devices have wrong clocks, and some write no timestamps. */
  @Property(tries = 300)
  void randomEdits_withArbitraryClocks_converge(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> all = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    for (int i = 0; i < 40; i++) {
      Replica replica = all.get(random.nextInt(all.size()));
      replica.clock = random.nextInt(4) == 0 ? 0 : MONDAY + random.nextInt(20);
      int step = i;
      switch (random.nextInt(7)) {
        case 0 -> replica.edit(e -> e.set(TITLE, Value.of(Integer.toString(step))));
        case 1 -> replica.edit(e -> e.set(Path.parse("n"), Value.of(step)));
        case 2 ->
            replica.edit(e -> e.set(TITLE, Value.of(List.of(Value.of(step), Value.of(step)))));
        case 3 -> replica.edit(e -> e.set(Path.parse("o.a"), Value.of(step % 2 == 0)));
        case 6 -> replica.edit(e -> e.set(Path.parse("o"), Value.of(Map.of("b", Value.of(step)))));
        case 4 -> replica.edit(e -> e.insertAt(Path.parse("l"), 0, List.of(Value.of(step))));
        default -> replica.pull(all.get(random.nextInt(all.size())));
      }
    }
    all.get(0).pull(all.get(1), all.get(2));
    for (Replica replica : all) {
      replica.pull(all.get(0));
      assertThat(replica.snapshot().canonicalBytes())
          .isEqualTo(all.get(0).snapshot().canonicalBytes())
          .isEqualTo(replica.replayed().canonicalBytes());
    }
  }
}
