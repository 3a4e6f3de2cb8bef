package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that an undo reverts only its own step, and that restored content keeps its type. */
class UndoStoriesTest {
  private static final Path FIELD = Path.of("p");
  private final Random keys = new Random(1);
  private long now = 1_700_000_000_000L;
  private final LocalDocument ann =
      LocalDocument.create("d", keys::nextBytes).useClock(() -> now += 5000);
  private final LocalDocument bob = ann.fork().useClock(() -> now += 5000);
  private final UndoHistory history = ann.enableUndo(100);

  @Test
  void undo_afterAPeerSetTheListAgain_changesNothing() {
    set(bob, list(1, 2));
    set(ann, list(3, 4));
    set(bob, list(5, 6));
    history.undo();
    assertThat(merged()).contains(list(5, 6));
  }

  @Test
  void undo_afterAPeerSetTheObjectAgain_changesNothing() {
    set(bob, object("card", 1));
    set(ann, object("iban", 2));
    set(bob, object("cash", 3));
    history.undo();
    assertThat(merged()).contains(object("cash", 3));
  }

  @Test
  void undo_afterAPeerSetTheRemovedList_changesNothing() {
    set(bob, list(1, 2));
    edit(ann, e -> e.unset(FIELD));
    set(bob, list(5, 6));
    history.undo();
    assertThat(merged()).contains(list(5, 6));
  }

  @Test
  void undo_whileAPeerSetsThePrice_showsOneOfThePrices() {
    set(bob, price(10, "EUR"));
    set(ann, price(12, "EUR"));
    bob.edit(e -> e.set(FIELD, price(2000, "JPY")));
    history.undo();
    assertThat(merged().orElseThrow()).isIn(price(10, "EUR"), price(2000, "JPY"));
  }

  @Test
  void undo_ofAListMove_keepsTheMoveOfAPeer() {
    edit(bob, e -> e.push(FIELD, list(1, 2, 3, 4).values()));
    edit(ann, e -> e.move(FIELD, 1, 0));
    edit(bob, e -> e.move(FIELD, 1, 3));
    history.undo();
    assertThat(merged()).contains(list(2, 3, 4, 1));
  }

  @Test
  void undo_ofATreeMove_keepsTheMoveOfAPeer() {
    for (String id : List.of("A", "B", "C", "D")) {
      edit(bob, e -> e.addNode(FIELD, id, object("x", 1), TreePlace.top()));
    }
    edit(ann, e -> e.moveNode(FIELD, "B", TreePlace.before("A")));
    edit(bob, e -> e.moveNode(FIELD, "A", TreePlace.after("D")));
    history.undo();
    assertThat(merged().orElseThrow().toString()).containsSubsequence("D", "A");
  }

  @Test
  void undo_ofAnUnsetAndAnIncrement_restoresTheSum() {
    ann.edit(e -> e.increment(FIELD, Value.of(2)));
    ann.edit(e -> e.unset(FIELD).increment(FIELD, Value.of(5)));
    history.undo();
    assertThat(merged()).contains(Value.of(2));
  }

  @Test
  void redo_ofTheFirstLetter_mergesWithAConcurrentText() {
    editUndoAndRedo(e -> e.insertText(FIELD, 0, "h"));
    ann.edit(e -> e.insertText(FIELD, 1, "edge"));
    bob.edit(e -> e.insertText(FIELD, 0, "row"));
    assertThat(merged().orElseThrow()).isIn(Value.of("hedgerow"), Value.of("rowhedge"));
  }

  @Test
  void redo_ofANewText_restoresAText() {
    editUndoAndRedo(e -> e.insertText(FIELD, 0, "oak"));
    assertThat(ann.read().text(FIELD)).contains("oak");
  }

  @Test
  void redo_ofANewCounter_restoresACounter() {
    editUndoAndRedo(e -> e.addToCounter(FIELD, 1));
    ann.edit(e -> e.addToCounter(FIELD, 1));
    assertThat(merged()).contains(Value.of(2));
  }

  @Test
  void undo_ofARemovedElement_restoresItsCounter() {
    Path likes = Path.parse("p.0.likes");
    ann.edit(e -> e.push(FIELD, List.of(object("x", 1))));
    ann.edit(e -> e.addToCounter(likes, 1));
    ann.edit(e -> e.removeAt(FIELD, 0, 1));
    history.undo();
    ann.edit(e -> e.addToCounter(likes, 1));
    assertThat(ann.read().get(likes)).contains(Value.of(2));
  }

  private void editUndoAndRedo(Consumer<DocumentEditor> change) {
    ann.edit(change);
    history.undo();
    history.redo();
  }

  private void set(LocalDocument document, Value value) {
    edit(document, e -> e.set(FIELD, value));
  }

  private void edit(LocalDocument document, Consumer<DocumentEditor> change) {
    document.edit(change);
    sync();
  }

  private void sync() {
    ann.apply(bob.updatesSince(ann.version()));
    bob.apply(ann.updatesSince(bob.version()));
    assertThat(ann.read().toValue()).isEqualTo(bob.read().toValue());
  }

  private Optional<Value> merged() {
    sync();
    return ann.read().get(FIELD);
  }

  private static Value.ListValue list(long... numbers) {
    return new Value.ListValue(Arrays.stream(numbers).mapToObj(Value::of).toList());
  }

  private static Value.MapValue object(String key, long number) {
    return (Value.MapValue) Value.of(Map.of(key, Value.of(number)));
  }

  private static Value price(long amount, String currency) {
    return Value.of(Map.of("amount", Value.of(amount), "currency", Value.of(currency)));
  }
}
