package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the change from the former merge rules, and the cases that {@link ReferenceMerge} does not
 * describe.
 */
class MergeRulesTest {
  private static final Path N = Path.of("n");
  private static final Path TEXT = Path.of("text");
  private final Random random = new Random(1);

  private LocalDocument create() {
    return LocalDocument.create("x", random::nextBytes);
  }

  @Property(tries = 2_000)
  @net.jqwik.api.Tag("long")
  void firstEditByTheCurrentRules_keepsTheStoredValues(@ForAll long seed) {
    Random steps = new Random(seed);
    List<Replica> replicas = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    for (int i = 0; i < 20; i++) {
      Replica replica = replicas.get(steps.nextInt(3));
      Value number = Value.of(1L << i);
      switch (steps.nextInt(8)) {
        case 0 -> replica.edit(DocumentEditor::clear);
        case 1 -> replica.edit(editor -> editor.increment(N, number).insertText(TEXT, 0, "a"));
        case 2 ->
            replica.edit(
                editor ->
                    editor
                        .treatAsScalar(Decimals::isDecimal)
                        .set(N, Decimals.toValue(BigDecimal.TEN)));
        case 3 -> replica.edit(editor -> editor.set(TEXT, Value.of("b")));
        case 4 ->
            replica.edit(
                editor ->
                    editor.set(
                        Path.of("list"), Value.of(Collections.nCopies(steps.nextInt(2), number))));
        default -> replica.pull(replicas.get(steps.nextInt(3)));
      }
    }
    Replica upgraded = replicas.get(0).pull(replicas.get(1), replicas.get(2));
    DocumentSnapshot stored = upgraded.snapshot();

    upgraded.usesCurrentRules = true;
    upgraded.edit(editor -> editor.set(Path.of("other"), Value.of(1)));

    for (Path field : List.of(N, TEXT, Path.of("list"))) {
      assertThat(upgraded.snapshot().conflicts(field)).isEqualTo(stored.conflicts(field));
    }
  }

  @Test
  void blindWrite_afterManyDeletes_needsOnlyAShortDeclaration() {
    Replica server = Replica.map(1);
    Replica phone = Replica.map(2);
    phone.usesCurrentRules = true;
    for (int i = 0; i < 200; i++) {
      server.edit(editor -> editor.increment(N, Value.of(100)));
      server.edit(DocumentEditor::clear);
    }
    phone.edit(editor -> editor.increment(N, Value.of(1)));

    Block next = server.pull(phone).edit(editor -> editor.increment(N, Value.of(5)));

    assertThat(server.get("n")).isEqualTo(Value.of(6));
    assertThat(next.payload()).hasSizeLessThan(200);
  }

  @Test
  void create_isNoEdit() {
    LocalDocument writer = create();
    LocalDocument reader = create();
    assertThat(reader.read().get(Path.of("_id"))).contains(Value.of("x"));
    byte[] before = writer.version();
    writer.edit(editor -> editor.increment(N, Value.of(5)));
    assertThat(reader.apply(writer.updatesSince(before))).isTrue();
    assertThat(reader.version()).isEqualTo(writer.version());

    writer.edit(DocumentEditor::clear);
    writer.apply(create().save());
    assertThat(writer.read().exists()).isFalse();
  }

  @Test
  void set_objectsWithoutATime_givesOneWholeObject() {
    LocalDocument one = create();
    LocalDocument other = one.fork();
    Value euros =
        Value.of(
            Map.of("amount", Value.of(13), "note", Value.of("sale"), "currency", Value.of("EUR")));
    Value yen = Value.of(Map.of("amount", Value.of(2000), "currency", Value.of("JPY")));
    one.edit(editor -> editor.set(N, euros));
    other.edit(editor -> editor.set(N, yen));
    one.apply(other.save());
    assertThat(one.read().conflicts(N)).containsExactlyInAnyOrder(euros, yen);
  }

  @Test
  @Tag("long")
  void link_removedInTwoParts_leavesNoLinkOnTextTypedBetweenThem() {
    LocalDocument one = create();
    one.edit(
        editor -> editor.insertText(TEXT, 0, "ab").markText(TEXT, 0, 2, "link", Value.of(true)));
    LocalDocument other = one.fork();
    one.edit(
        editor ->
            editor
                .markText(TEXT, 1, 1, "link", Value.NULL)
                .markText(TEXT, 0, 1, "link", Value.NULL));
    other.edit(editor -> editor.insertText(TEXT, 1, "+"));
    one.apply(other.save());
    assertThat(one.read().spans(TEXT).orElseThrow())
        .singleElement()
        .asString()
        .contains("a+b")
        .doesNotContain("link");
  }
}
