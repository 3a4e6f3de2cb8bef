package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.math.BigDecimal;
import org.junit.jupiter.api.Test;

/**
 * Tests how decimal increments merge with deletes, skipped blocks and the ops of earlier releases.
 */
class DecimalIncrementTest {
  private static final Path SUM = Path.of("sum");

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);

  private static Value decimal(String digits) {
    return Decimals.toValue(new BigDecimal(digits));
  }

  private static void set(Replica replica, String digits) {
    replica.edit(e -> e.treatAsScalar(Decimals::isDecimal).set(SUM, decimal(digits)));
  }

  private static Block add(Replica replica, String digits) {
    return replica.edit(e -> e.increment(SUM, decimal(digits)));
  }

  @Test
  void increment_ofADecimal_writesOneAddToType14() {
    set(alice, "10.00");
    assertThat(Payload.of(add(alice, "0.25")).ops())
        .containsExactly(
            Op.value(OpKind.ADD, ContainerRef.ROOT.child(Value.of("sum"), 14), decimal("0.25")));
  }

  @Test
  void set_byAnEarlierRelease_keepsTheIncrements() {
    set(alice, "10.00");
    add(alice, "0.25");
    bob.pull(alice)
        .commit(
            Op.value(
                OpKind.SET,
                ContainerRef.ROOT.child("sum", ContainerType.REGISTER),
                decimal("12.00")));
    assertThat(bob.snapshot().conflicts(SUM)).containsExactly(decimal("12.25"));
  }

  @Test
  void set_afterAnOverriddenDelete_replacesTheDeletedIncrements() {
    add(alice, "0.125");
    add(bob.pull(alice), "0.5");
    alice.edit(DocumentEditor::clear);
    set(alice, "7");
    assertThat(alice.pull(bob).get("sum")).isEqualTo(decimal("7.5"));
  }

  @Test
  void skippedSet_restoresTheIncrementsUnlessAnotherSetFollows() {
    add(alice, "0.25");
    set(bob.pull(alice), "99");
    add(alice.pull(bob), "1.5");
    assertThat(alice.without(bob).get(SUM)).contains(decimal("1.75"));
    set(bob.pull(alice), "98");
    set(alice.pull(bob), "7");
    assertThat(alice.without(bob).get(SUM)).contains(decimal("7"));
  }

  @Test
  void concurrentIncrements_beyondTheRange_saturateAndStayExact() {
    add(alice, "9E+6144");
    add(bob, "9E+6144");
    assertThat(alice.pull(bob).get("sum")).isEqualTo(decimal("9".repeat(34) + "E+6111"));
    add(alice, "-9E+6144");
    assertThat(alice.get("sum")).isEqualTo(decimal("9E+6144"));
  }

  @Test
  void redo_intoAnIncrementedCopy_addsOnlyTheLocalIncrements() {
    add(alice, "0.25");
    Replica copy = TranscriptTest.copyKeepingTypes(3, alice.snapshot());
    add(copy, "10");
    add(bob.pull(alice), "1.5");
    copy.editInBlocks(e -> Transcript.redo(alice.snapshot(), bob.snapshot(), copy.snapshot(), e));
    assertThat(copy.get("sum")).isEqualTo(decimal("11.75"));
  }
}
