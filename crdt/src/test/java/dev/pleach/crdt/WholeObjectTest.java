package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that objects that are set atomically and concurrently are not mixed, so that one object is
 * visible exactly as its author wrote it.
 */
class WholeObjectTest {
  private static final Path ADDRESS = Path.parse("address");
  private static final Path TOWN = Path.parse("address.town");
  private static final Path PHONE = Path.parse("address.phone");
  private static final Value VIENNA = address("Lindenweg 1", "town", "Wien");
  private static final Value OHIO = address("Main St 2", "state", "Ohio");

  private final Replica alice = Replica.map(2);
  private final Replica bob = Replica.map(1);

  @BeforeEach
  void clocks() {
    alice.clock = 1_000;
    bob.clock = 1_001;
    alice.edit(e -> e.set(Path.parse("name"), Value.of("x")));
    meet();
  }

  private static Value address(String street, String key, String value) {
    return Value.of(Map.of("street", Value.of(street), key, Value.of(value)));
  }

  private void meet() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    DocumentTest.assertReadsBack(alice.snapshot());
  }

  private void twoAddresses() {
    alice.edit(e -> e.set(ADDRESS, VIENNA));
    bob.edit(e -> e.set(ADDRESS, OHIO));
    meet();
  }

  @Test
  void oneShows_andTheOtherIsAConflict_whetherOrNotThereWasOneBefore() {
    for (int i = 0; i < 2; i++) {
      twoAddresses();
      assertThat(alice.get("address")).isEqualTo(OHIO);
      assertThat(alice.snapshot().conflicts(ADDRESS)).containsExactly(OHIO, VIENNA);
      alice.clock = bob.clock++;
    }
    alice.edit(e -> e.set(ADDRESS, VIENNA));
    meet();
    assertThat(bob.snapshot().conflicts(ADDRESS)).containsExactly(VIENNA);
  }

  @Test
  void fieldsThatAreSetByTheirPath_join() {
    alice.edit(e -> e.set(ADDRESS, VIENNA));
    meet();
    alice.edit(e -> e.set(ADDRESS, OHIO));
    bob.edit(e -> e.set(PHONE, Value.of(1)));
    meet();
    assertThat(alice.snapshot().get(PHONE)).contains(Value.of(1));
    assertThat(alice.snapshot().get(TOWN)).isEmpty();
  }

  @Test
  void aFieldOfTheOneThatLost_beginsAnewWhereItIsWritten() {
    alice.edit(e -> e.set(ADDRESS, Value.of(Map.of("n", Value.of(5)))));
    bob.edit(e -> e.set(ADDRESS, OHIO));
    meet();
    assertThat(alice.get("address")).isEqualTo(OHIO);
    alice.edit(e -> e.increment(Path.parse("address.n"), Value.of(1)));
    meet();
    assertThat(bob.get("address.n")).isEqualTo(Value.of(1));
    assertThat(bob.get("address.state")).isEqualTo(Value.of("Ohio"));
  }

  @Test
  void objectsInObjects_goTogether() {
    alice.edit(e -> e.set(ADDRESS, Value.of(Map.of("at", VIENNA, "l", Value.of(List.of(VIENNA))))));
    bob.edit(e -> e.set(ADDRESS, Value.of(Map.of("at", OHIO))));
    meet();
    assertThat(alice.get("address")).isEqualTo(Value.of(Map.of("at", OHIO)));
  }

  /**
   * The visible object must be the object that one author wrote, plus any fields that were set
   * individually by path.
   */
  @Property(tries = 300)
  void nobodySeesAMixture(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> all = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    all.get(0).edit(e -> e.set(Path.parse("name"), Value.of("x")));
    all.forEach(one -> one.pull(all.get(0)));
    for (int i = 0; i < 30; i++) {
      Replica one = all.get(random.nextInt(all.size()));
      one.clock = 1_000L + random.nextInt(5);
      Value mark = Value.of(i);
      Map<String, Value> fields = new HashMap<>();
      for (String key : List.of("a", "b", "c")) {
        if (random.nextBoolean()) {
          fields.put(key, random.nextInt(3) == 0 ? Value.of(Map.of("in", mark)) : mark);
        }
      }
      if (random.nextInt(3) == 0) {
        one.pull(all.get(random.nextInt(all.size())));
      } else {
        one.edit(e -> e.set(ADDRESS, Value.of(fields)));
      }
    }
    all.get(0).pull(all.get(1), all.get(2));
    for (Replica one : all) {
      one.pull(all.get(0));
      assertThat(one.snapshot().canonicalBytes())
          .isEqualTo(all.get(0).snapshot().canonicalBytes())
          .isEqualTo(one.replayed().canonicalBytes());
      one.snapshot().conflicts(ADDRESS).forEach(WholeObjectTest::assertIsOfOneWriter);
    }
  }

  private static void assertIsOfOneWriter(Value address) {
    assertThat(
            ((Value.MapValue) address)
                .entries().values().stream()
                    .map(
                        value ->
                            value instanceof Value.MapValue in ? in.entries().get("in") : value))
        .satisfies(marks -> assertThat(Set.copyOf(marks)).hasSizeLessThan(2));
  }
}
