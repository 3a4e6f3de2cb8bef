package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  @Test
  void undo_ofAListWhoseRepeatedElementAPeerHasChanged_doublesNothing() {
    set(bob, list(1));
    set(ann, list(1, 2));
    edit(bob, e -> e.set(FIELD.index(0), Value.of(9)));
    history.undo();
    assertThat(merged()).contains(list(9, 2));
  }

  @Test
  void undo_besideAnEqualConcurrentList_keepsTheListOfThePeer() {
    bob.edit(e -> e.set(FIELD, list(1)));
    set(ann, list(1));
    history.undo();
    assertThat(merged()).contains(list(1));
  }

  @Test
  void undo_ofAValueOfAnotherType_restoresTheListWithAConcurrentPush() {
    set(bob, list(1));
    bob.edit(e -> e.push(FIELD, list(2).values()));
    set(ann, Value.NULL);
    history.undo();
    assertThat(merged()).contains(list(1, 2));
  }

  @Test
  void undo_ofAValueOfAnotherType_restoresTheNumberWithAConcurrentIncrement() {
    set(bob, Value.of(10));
    bob.edit(e -> e.increment(FIELD, Value.of(2)));
    set(ann, Value.NULL);
    history.undo();
    assertThat(merged()).contains(Value.of(12));
  }

  @Test
  void undo_ofAPushThatAPeerHasRemovedAndRestored_removesTheElement() {
    set(bob, list(1));
    edit(ann, e -> e.push(FIELD, list(2).values()));
    UndoHistory peer = bob.enableUndo(1);
    bob.edit(e -> e.unset(FIELD));
    peer.undo();
    sync();
    history.undo();
    assertThat(merged()).contains(list(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undo_ofTwoRemovalsInTurn_restoresTheListOnce(boolean unsets) {
    set(bob, list(1));
    LocalDocument eve = bob.fork();
    eve.edit(e -> e.push(FIELD, unsets ? list(2).values() : List.of()));
    UndoHistory peer = bob.enableUndo(1);
    for (LocalDocument user : List.of(ann, bob)) {
      user.edit(unsets ? e -> e.unset(FIELD) : e -> e.set(FIELD, list()));
    }
    ann.apply(eve.save());
    sync();
    history.undo();
    sync();
    peer.undo();
    assertThat(merged()).contains(unsets ? list(1, 2) : list(1));
  }

  @Test
  void undo_ofADeletionInAConcurrentlyUnlinkedWord_leavesNoLink() {
    edit(bob, e -> e.insertText(FIELD, 0, "(oak)").markText(FIELD, 1, 3, "link", Value.of("u")));
    ann.edit(e -> e.deleteText(FIELD, 1, 1));
    history.undo();
    edit(bob, e -> e.markText(FIELD, 0, 5, "link", Value.NULL));
    assertThat(ann.read().spans(FIELD).orElseThrow())
        .containsExactly(Value.of(Map.of("insert", Value.of("(oak)"))));
  }

  @Test
  void redo_ofTypingInANullElement_restoresTheTextAfterAnEditOfAPeer() {
    set(bob, Value.of(List.of(Value.NULL)));
    ann.edit(e -> e.insertText(FIELD.index(0), 0, "oak"));
    history.undo();
    edit(bob, e -> e.set(Path.of("other"), Value.of(1)));
    history.redo();
    assertThat(ann.read().text(FIELD.index(0))).contains("oak");
  }

  @Test
  void undo_ofTheGreaterBound_showsTheBoundOfThePeer() {
    set(bob, Value.of(10));
    bob.edit(e -> e.setAtLeast(FIELD, Value.of(20)));
    edit(ann, e -> e.setAtLeast(FIELD, Value.of(30)));
    history.undo();
    assertThat(merged()).contains(Value.of(20));
  }

  @Test
  void undo_ofBothConflictingValues_restoresTheFormerValue() {
    set(bob, Value.of(0));
    UndoHistory peer = bob.enableUndo(1);
    bob.edit(e -> e.set(FIELD, Value.of(1)));
    set(ann, Value.of(2));
    history.undo();
    assertThat(merged()).contains(Value.of(1));
    peer.undo();
    assertThat(merged()).contains(Value.of(0));
  }

  @Test
  void undo_ofOverlappingDeletionsInTurn_restoresEachCharacterOnce() {
    set(bob, Value.of("oak elm ash"));
    UndoHistory peer = bob.enableUndo(1);
    bob.edit(e -> e.deleteText(FIELD, 2, 6));
    edit(ann, e -> e.deleteText(FIELD, 0, 5));
    history.undo();
    sync();
    peer.undo();
    assertThat(merged()).contains(Value.of("oak elm ash"));
  }

  @ParameterizedTest
  @EnumSource(ContainerType.class)
  void undoAndRedo_atARootOfAnyType_walkThroughTheStates(ContainerType type) {
    Replica replica = new Replica(1, type);
    Reversible.Copies copies = new Reversible.Copies();
    Deque<Reversible> steps = new ArrayDeque<>();
    Deque<Value> states = new ArrayDeque<>();
    for (int i = 1; i <= 5; i++) {
      int number = i;
      states.push(replica.snapshot().toValue());
      Reversible.Start start = replica.query(Reversible::start);
      replica.edit(number == 3 ? DocumentEditor::clear : e -> editRoot(e, type, number));
      steps.push(replica.query(start::end).orElseThrow());
    }
    for (int round = 0; round < 3; round++) {
      Deque<Reversible> inverses = new ArrayDeque<>();
      Deque<Value> undone = new ArrayDeque<>();
      for (Reversible step : steps) {
        undone.push(replica.snapshot().toValue());
        Reversible.Start start = replica.query(Reversible::start);
        replica.editInBlocks(e -> step.undo(e, copies));
        inverses.push(replica.query(start::end).orElseThrow());
        assertThat(replica.snapshot().toValue()).isEqualTo(states.pop());
      }
      steps = inverses;
      states = undone;
    }
  }

  private static void editRoot(DocumentEditor editor, ContainerType type, int number) {
    switch (type) {
      case MAP -> editor.push(FIELD, list(number).values());
      case LIST -> editor.push(Path.ROOT, list(number).values());
      case TEXT -> editor.insertText(Path.ROOT, 0, "w" + number);
      case REGISTER -> editor.set(Path.ROOT, Value.of("w" + number));
      case NUMBER -> editor.increment(Path.ROOT, Value.of(number));
      case COUNTER -> editor.addToCounter(Path.ROOT, number);
      case SET -> editor.addToSet(Path.ROOT, Value.of(number));
      case TREE -> editor.addNode(Path.ROOT, "w" + number, object("x", 1), TreePlace.top());
    }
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
