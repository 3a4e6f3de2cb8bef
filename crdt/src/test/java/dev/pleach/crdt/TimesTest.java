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
class TimesTest {
  private static final long MONDAY = 1_798_000_000;
  private static final long WEDNESDAY = MONDAY + 2 * 86_400;
  private static final Path TITLE = Path.parse("title");

  private final Replica alice = Replica.map(2);
  private final Replica bob = Replica.map(1);

  private void meet() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  private static void type(Replica who, String title) {
    who.edit(e -> e.set(TITLE, Value.of(title)));
  }

  @Test
  void ofValuesWrittenApart_theLaterShows_howeverOftenTheOtherWasEdited() {
    alice.clock = MONDAY;
    type(alice, "a");
    type(alice, "ab");
    type(alice, "abc");
    bob.clock = WEDNESDAY;
    type(bob, "b");
    meet();
    assertThat(alice.get("title")).isEqualTo(Value.of("b"));
    assertThat(alice.snapshot().conflicts(TITLE)).containsExactly(Value.of("b"), Value.of("abc"));
  }

  @Test
  void whatOneEditHasWritten_showsTogether() {
    alice.clock = MONDAY;
    bob.clock = MONDAY;
    Path amount = Path.parse("amount");
    Path currency = Path.parse("currency");
    type(bob, "b"); // so that Bob's next ops have greater Lamport numbers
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
    meet();
    assertThat(List.of(alice.get("amount"), alice.get("currency")))
        .isEqualTo(List.of(Value.of(11), Value.of("USD")));
  }

  @Test
  void whoHasSeenAValue_replacesIt_whateverTheClocksSay() {
    alice.clock = WEDNESDAY;
    type(alice, "a");
    meet();
    bob.clock = MONDAY;
    type(bob, "b");
    meet();
    assertThat(alice.snapshot().conflicts(TITLE)).containsExactly(Value.of("b"));
  }

  @Test
  void theTimeIsStated_whereItHasMovedOn() {
    alice.clock = MONDAY;
    assertThat(stated(alice.edit(e -> e.set(TITLE, Value.of("a"))))).isEqualTo(MONDAY);
    assertThat(stated(alice.edit(e -> e.set(TITLE, Value.of("b"))))).isZero();
    alice.clock++;
    assertThat(stated(alice.edit(e -> e.insertText(TITLE, 1, "c")))).isZero();
    assertThat(stated(alice.edit(e -> e.set(TITLE, Value.of("d"))))).isEqualTo(MONDAY + 1);
    alice.clock += 60;
    assertThat(stated(alice.edit(e -> e.insertText(TITLE, 1, "e")))).isEqualTo(MONDAY + 61);
  }

  private static long stated(Block block) {
    return Payload.of(block).time().orElse(0);
  }

  @Test
  void statementsThatAreNoTimes_sayNothing() {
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
  void everybodyComesToTheSame_whateverTheClocksSay(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> all = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    for (int i = 0; i < 40; i++) {
      Replica one = all.get(random.nextInt(all.size()));
      one.clock = random.nextInt(4) == 0 ? 0 : MONDAY + random.nextInt(20);
      int what = i;
      switch (random.nextInt(7)) {
        case 0 -> one.edit(e -> e.set(TITLE, Value.of(Integer.toString(what))));
        case 1 -> one.edit(e -> e.set(Path.parse("n"), Value.of(what)));
        case 2 -> one.edit(e -> e.set(TITLE, Value.of(List.of(Value.of(what), Value.of(what)))));
        case 3 -> one.edit(e -> e.set(Path.parse("o.a"), Value.of(what % 2 == 0)));
        case 6 -> one.edit(e -> e.set(Path.parse("o"), Value.of(Map.of("b", Value.of(what)))));
        case 4 -> one.edit(e -> e.insertAt(Path.parse("l"), 0, List.of(Value.of(what))));
        default -> one.pull(all.get(random.nextInt(all.size())));
      }
    }
    all.get(0).pull(all.get(1), all.get(2));
    for (Replica one : all) {
      one.pull(all.get(0));
      assertThat(one.snapshot().canonicalBytes())
          .isEqualTo(all.get(0).snapshot().canonicalBytes())
          .isEqualTo(one.replayed().canonicalBytes());
    }
  }
}
