package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Tests that the merge gives effect to only one of the copies of an edit. */
class CopyMarkerTest {
  private static final Path N = Path.of("n");
  private static final Path LIST = Path.of("list");
  private static final Path NOTE = Path.of("note");

  private static Replica device(int name) {
    Replica created = Replica.map(name);
    created.usesCurrentRules = true;
    created.clock = 100L + name;
    return created;
  }

  /** Copies an edit of an empty document, and returns the number of written blocks. */
  private static int copy(
      Replica target, int rank, List<Long> sources, Consumer<DocumentEditor> edit) {
    Replica hidden = device(99);
    DocumentSnapshot without = hidden.snapshot();
    hidden.editInBlocks(edit);
    return target.editInBlocks(
        editor ->
            new CopyMarker(rank, sources)
                .redo(without, hidden.snapshot(), target.snapshot(), editor));
  }

  private static Replica withIncrement(int name, int rank, long amount, Long... sources) {
    Replica target = device(name);
    copy(target, rank, List.of(sources), editor -> editor.increment(N, Value.of(amount)));
    return target;
  }

  /** Each device copies the missing sources of a set. Source i adds 10 to the power of i. */
  @Property(tries = 200)
  void copies_inAnyOrderOfDelivery_countEachSourceOnce(
      @ForAll @Size(min = 1, max = 8) List<@IntRange(min = 0, max = 1023) Integer> steps) {
    List<Replica> devices = IntStream.range(0, 4).mapToObj(CopyMarkerTest::device).toList();
    for (int step : steps) {
      Replica device = devices.get(step & 3).pull(devices.get(step >> 2 & 3));
      copyMissing(device, step >> 4 & 1, step >> 5);
    }
    Replica last = devices.get(0).pull(devices.toArray(Replica[]::new));
    copyMissing(last, CopyMarker.OWN, 31);

    for (Replica device : devices) {
      assertThat(device.pull(last).get("n")).isEqualTo(Value.of(11_111));
      assertThat(device.replayed().canonicalBytes()).isEqualTo(last.snapshot().canonicalBytes());
    }
  }

  private static void copyMissing(Replica device, int rank, int sourceBits) {
    List<Long> missing =
        IntStream.range(0, 5)
            .filter(i -> (sourceBits >> i & 1) == 1)
            .mapToObj(i -> (long) Math.pow(10, i))
            .filter(
                source ->
                    !CopyMarker.copiedSources(device.query(DocumentEditor::state)).contains(source))
            .toList();
    long sum = missing.stream().mapToLong(source -> source).sum();
    if (sum > 0) {
      copy(device, rank, missing, editor -> editor.increment(N, Value.of(sum)));
    }
  }

  @Example
  void overlappingCopies_preferTheLowerRankAndThenTheEarlierTime() {
    Replica merged = withIncrement(2, CopyMarker.OWN, 20, 7L);
    assertThat(merged.pull(withIncrement(1, CopyMarker.OWN, 10, 7L)).get("n"))
        .isEqualTo(Value.of(10));
    assertThat(merged.pull(withIncrement(3, CopyMarker.TAKEOVER, 30, 7L)).get("n"))
        .isEqualTo(Value.of(30));
  }

  @Example
  void unprivilegedCopy_hidesNoOtherCopy() {
    Replica merged = withIncrement(1, CopyMarker.UNPRIVILEGED, 1, 7L);
    assertThat(merged.pull(withIncrement(2, CopyMarker.UNPRIVILEGED, 10, 7L)).get("n"))
        .isEqualTo(Value.of(11));
    assertThat(hasCollision(merged)).isTrue();
  }

  @Example
  void revokedCopy_hidesNoOtherCopy() {
    Replica revoked = withIncrement(1, CopyMarker.TAKEOVER, 1, 7L);
    Replica merged = withIncrement(2, CopyMarker.OWN, 10, 7L).pull(revoked);
    assertThat(merged.without(revoked).get(N)).contains(Value.of(10));
  }

  @Example
  void largeDuplicate_isSkippedWithAllItsBlocks() {
    Value text = Value.of("x".repeat(100_000));
    Consumer<DocumentEditor> increments =
        editor -> editor.increment(N, Value.of(1)).increment(Path.of("zzzzzz"), Value.of(1));
    Replica hidden = device(9);
    DocumentSnapshot empty = hidden.snapshot();
    hidden.edit(increments);
    IntStream.range(0, 6).forEach(i -> hidden.edit(editor -> editor.set(Path.of("s" + i), text)));
    List<Replica> devices = List.of(device(1), device(2));
    for (Replica device : devices) {
      CopyMarker marker = new CopyMarker(CopyMarker.OWN, List.of(7L));
      assertThat(
              device.editInBlocks(editor -> marker.redo(empty, hidden.snapshot(), empty, editor)))
          .isGreaterThan(2);
    }

    Replica merged = devices.get(1).pull(devices.get(0));

    assertThat(merged.value().equals(hidden.value())).isTrue();
    assertThat(IntStream.range(0, 6))
        .allMatch(i -> merged.snapshot().conflicts(Path.of("s" + i)).size() <= 1);
  }

  private static Replica withList(int name) {
    Replica target = device(name);
    Value item = Value.of(Map.of("done", Value.of(false)));
    copy(
        target,
        CopyMarker.OWN,
        List.of(7L),
        editor ->
            editor.push(LIST, List.of(item)).set(NOTE, Value.of("ab")).increment(N, Value.of(1)));
    return target;
  }

  @Example
  void concurrentCopies_ofDifferentPushesOntoAMissingList_keepBothElements() {
    Replica one = device(1);
    Replica other = device(2);
    copy(one, CopyMarker.OWN, List.of(7L), editor -> editor.push(LIST, List.of(Value.of(1))));
    copy(other, CopyMarker.OWN, List.of(8L), editor -> editor.push(LIST, List.of(Value.of(2))));

    assertThat(((Value.ListValue) one.pull(other).get("list")).values())
        .containsExactlyInAnyOrder(Value.of(1), Value.of(2));
  }

  @Example
  void concurrentCopies_ofDifferentWholeLists_conflict() {
    Replica one = device(1);
    Replica other = device(2);
    Value first = Value.of(List.of(Value.of(1)));
    Value second = Value.of(List.of(Value.of(2)));
    copy(one, CopyMarker.OWN, List.of(7L), editor -> editor.set(LIST, first));
    copy(other, CopyMarker.OWN, List.of(8L), editor -> editor.set(LIST, second));

    assertThat(one.pull(other).snapshot().conflicts(LIST)).containsExactlyInAnyOrder(first, second);
  }

  @Example
  void writesAfterASkippedCopy_takeEffect() {
    Replica later = withList(2);
    later.edit(
        editor ->
            editor
                .push(LIST, List.of(Value.of(5)))
                .increment(N, Value.of(10))
                .set(NOTE, Value.of("c")));

    later.pull(withList(1));
    later.edit(
        editor ->
            editor.set(
                LIST.index(editor.get(LIST.index(0)).get().equals(Value.of(5)) ? 1 : 0),
                Value.of(6)));

    assertThat(((Value.ListValue) later.get("list")).values())
        .containsExactlyInAnyOrder(Value.of(5), Value.of(6));
    assertThat(later.get("n")).isEqualTo(Value.of(11));
    assertThat(later.get("note")).isEqualTo(Value.of("c"));
  }

  private static boolean hasCollision(Replica device) {
    return CopyMarker.hasCollision(device.query(DocumentEditor::state));
  }

  @Example
  void hasCollision_editsBesideASkippedCopy_isFalse() {
    Replica later = withList(2);
    later.edit(editor -> editor.push(LIST, List.of(Value.of(5))).increment(N, Value.of(10)));

    assertThat(hasCollision(later.pull(withList(1)))).isFalse();
  }

  @Example
  void hasCollision_elementOfASkippedCopyIsReplaced_isTrueUntilTheNextEdit() {
    Replica later = withList(2);
    later.edit(editor -> editor.set(LIST.index(0), Value.of(5)));
    assertThat(hasCollision(later.pull(withList(1)))).isTrue();

    later.edit(editor -> editor.set(LIST.index(0), Value.of(5)));

    assertThat(hasCollision(later)).isFalse();
  }

  @Example
  void editInsideASkippedCopy_isACollision() {
    Replica later = withList(2);
    later.edit(
        editor -> editor.set(Path.parse("list.0.done"), Value.of(true)).insertText(NOTE, 2, "c"));

    later.pull(withList(1));

    assertThat(later.get("list.0.done")).isEqualTo(Value.of(false));
    assertThat(later.snapshot().conflicts(NOTE)).containsExactly(Value.of("c"), Value.of("ab"));
    assertThat(hasCollision(later)).isTrue();
  }
}
