package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests objects that an application stores as scalars with {@link DocumentEditor#treatAsScalar}.
 */
class ScalarObjectsTest {
  private static final Path FIELD = Path.of("a");

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);

  private static Value point(long x, long y) {
    return Value.of(Map.of("x", Value.of(x), "y", Value.of(y)));
  }

  private static boolean isPoint(Value value) {
    return value instanceof Value.MapValue map && map.entries().containsKey("x");
  }

  private void sync() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  @Test
  void set_scalarObjectsConcurrently_oneWinsWithoutMixingFields() {
    alice.edit(e -> e.treatAsScalar(ScalarObjectsTest::isPoint).set(FIELD, point(1, 2)));
    bob.edit(e -> e.treatAsScalar(ScalarObjectsTest::isPoint).set(FIELD, point(3, 4)));
    sync();
    assertThat(alice.snapshot().type(FIELD)).hasValue(ContainerType.REGISTER);
    assertThat(alice.snapshot().conflicts(FIELD))
        .containsExactlyInAnyOrder(point(1, 2), point(3, 4));
    assertThat(
            DocumentSnapshot.ofCanonical(alice.snapshot().canonicalBytes()).orElseThrow().toValue())
        .isEqualTo(alice.snapshot().toValue());
  }

  @Test
  void scalarObjects_inLists_areStoredAsRegisters() {
    alice.edit(
        e ->
            e.treatAsScalar(ScalarObjectsTest::isPoint)
                .set(FIELD, Value.of(List.of(point(1, 2))))
                .pushOnce(FIELD, List.of(point(3, 4))));
    assertThat(alice.get("a")).isEqualTo(Value.of(List.of(point(1, 2), point(3, 4))));
    assertThat(alice.snapshot().type(Path.of("a", "1"))).hasValue(ContainerType.REGISTER);
  }

  @Test
  void treatAsScalar_afterFirstWrite_throws() {
    assertThatThrownBy(
            () ->
                alice.edit(e -> e.set(FIELD, Value.NULL).treatAsScalar(ScalarObjectsTest::isPoint)))
        .isInstanceOf(IllegalStateException.class);
  }
}
