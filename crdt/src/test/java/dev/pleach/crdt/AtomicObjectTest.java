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
class AtomicObjectTest {
  private static final Path ADDRESS = Path.parse("address");
  private static final Path TOWN = Path.parse("address.town");
  private static final Path PHONE = Path.parse("address.phone");
  private static final Value VIENNA = address("Lindenweg 1", "town", "Wien");
  private static final Value OHIO = address("Main St 2", "state", "Ohio");

  private final Replica alice = Replica.map(2);
  private final Replica bob = Replica.map(1);

  @BeforeEach
  void setUpClocks() {
    alice.clock = 1_000;
    bob.clock = 1_001;
    alice.edit(e -> e.set(Path.parse("name"), Value.of("x")));
    sync();
  }

  private static Value address(String street, String key, String value) {
    return Value.of(Map.of("street", Value.of(street), key, Value.of(value)));
  }

  private void sync() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    DocumentTest.assertCanonicalRoundTrip(alice.snapshot());
  }

  private void setTwoAddressesConcurrently() {
    alice.edit(e -> e.set(ADDRESS, VIENNA));
    bob.edit(e -> e.set(ADDRESS, OHIO));
    sync();
  }

  @Test
  void set_concurrentObjects_oneWinsWithOrWithoutAPreviousValue() {
    for (int i = 0; i < 2; i++) {
      setTwoAddressesConcurrently();
      assertThat(alice.get("address")).isEqualTo(OHIO);
      assertThat(alice.snapshot().conflicts(ADDRESS)).containsExactly(OHIO, VIENNA);
      alice.clock = bob.clock++;
    }
    alice.edit(e -> e.set(ADDRESS, VIENNA));
    sync();
    assertThat(bob.snapshot().conflicts(ADDRESS)).containsExactly(VIENNA);
  }

  @Test
  void setFieldByPath_concurrentWithObject_isMerged() {
    alice.edit(e -> e.set(ADDRESS, VIENNA));
    sync();
    alice.edit(e -> e.set(ADDRESS, OHIO));
    bob.edit(e -> e.set(PHONE, Value.of(1)));
    sync();
    assertThat(alice.snapshot().get(PHONE)).contains(Value.of(1));
    assertThat(alice.snapshot().get(TOWN)).isEmpty();
  }

  @Test
  void increment_fieldOfLosingObject_startsFromZero() {
    alice.edit(e -> e.set(ADDRESS, Value.of(Map.of("n", Value.of(5)))));
    bob.edit(e -> e.set(ADDRESS, OHIO));
    sync();
    assertThat(alice.get("address")).isEqualTo(OHIO);
    alice.edit(e -> e.increment(Path.parse("address.n"), Value.of(1)));
    sync();
    assertThat(bob.get("address.n")).isEqualTo(Value.of(1));
    assertThat(bob.get("address.state")).isEqualTo(Value.of("Ohio"));
  }

  @Test
  void nestedContainers_winOrLoseWithTheirObject() {
    alice.edit(e -> e.set(ADDRESS, Value.of(Map.of("at", VIENNA, "l", Value.of(List.of(VIENNA))))));
    bob.edit(e -> e.set(ADDRESS, Value.of(Map.of("at", OHIO))));
    sync();
    assertThat(alice.get("address")).isEqualTo(Value.of(Map.of("at", OHIO)));
  }

  /**
   * The visible object must be the object that one author wrote, plus any fields that were set
   * individually by path.
   */
  @Property(tries = 300)
  void randomConcurrentObjects_areNeverMixed(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> all = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    all.get(0).edit(e -> e.set(Path.parse("name"), Value.of("x")));
    all.forEach(replica -> replica.pull(all.get(0)));
    for (int i = 0; i < 30; i++) {
      Replica replica = all.get(random.nextInt(all.size()));
      replica.clock = 1_000L + random.nextInt(5);
      Value mark = Value.of(i);
      Map<String, Value> fields = new HashMap<>();
      for (String key : List.of("a", "b", "c")) {
        if (random.nextBoolean()) {
          fields.put(key, random.nextInt(3) == 0 ? Value.of(Map.of("in", mark)) : mark);
        }
      }
      if (random.nextInt(3) == 0) {
        replica.pull(all.get(random.nextInt(all.size())));
      } else {
        replica.edit(e -> e.set(ADDRESS, Value.of(fields)));
      }
    }
    all.get(0).pull(all.get(1), all.get(2));
    for (Replica replica : all) {
      replica.pull(all.get(0));
      assertThat(replica.snapshot().canonicalBytes())
          .isEqualTo(all.get(0).snapshot().canonicalBytes())
          .isEqualTo(replica.replayed().canonicalBytes());
      replica.snapshot().conflicts(ADDRESS).forEach(AtomicObjectTest::assertFromOneWrite);
    }
  }

  private static void assertFromOneWrite(Value address) {
    assertThat(
            ((Value.MapValue) address)
                .entries().values().stream()
                    .map(
                        value ->
                            value instanceof Value.MapValue in ? in.entries().get("in") : value))
        .satisfies(marks -> assertThat(Set.copyOf(marks)).hasSizeLessThan(2));
  }
}
