package dev.pleach.testkit.arbitraries;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EditException;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/**
 * A sequence of actions that an application performs on a document through its editor. An action
 * that is not possible in the current state is skipped, so every edit produces a payload.
 *
 * @param actions the actions, in order
 */
public record Edit(List<Action> actions) implements Change<DocumentState, Payload> {
  /** The kinds of action that an application can perform. */
  public enum Verb {
    SET_TEXT,
    SET_NUMBER,
    SET_OBJECT,
    SET_ARRAY,
    UNSET,
    INCREMENT,
    COUNT,
    ADD_MEMBER,
    REMOVE_MEMBER,
    PUSH,
    PUSH_ONCE,
    MOVE,
    REMOVE_AT,
    TYPE,
    ERASE,
    MARK,
    ADD_NODE,
    MOVE_NODE,
    REMOVE_NODE,
    CLEAR
  }

  /**
   * One action of an edit.
   *
   * @param verb the kind of action
   * @param path the path that the action applies to
   * @param number the value or position that the action uses
   */
  public record Action(Verb verb, Path path, int number) {}

  /** Copies the list. */
  public Edit {
    actions = List.copyOf(actions);
  }

  /** Returns a generator of edits for documents with the given root type. */
  public static Arbitrary<Change<DocumentState, Payload>> edits(ContainerType rootType) {
    Arbitrary<Path> paths =
        rootType == ContainerType.MAP
            ? Arbitraries.of("a", "b", "a.x", "a.0", "b.0", "b.1.x", "c").map(Path::parse)
            : Arbitraries.of("", "0", "1", "0.x").map(Path::parse);
    return Combinators.combine(
            Arbitraries.of(Verb.class), paths, Arbitraries.integers().between(0, 4))
        .as(Action::new)
        .list()
        .ofMinSize(1)
        .ofMaxSize(3)
        .map(Edit::new);
  }

  @Override
  public Payload on(DocumentState state) {
    List<Action> possible = new ArrayList<>();
    for (Action action : actions) {
      possible.add(action);
      if (!isPossible(state, possible)) {
        possible.remove(possible.size() - 1);
      }
    }
    return edit(state, possible).finish();
  }

  private static boolean isPossible(DocumentState state, List<Action> actions) {
    try {
      edit(state, actions).finish();
      return true;
    } catch (EditException _) {
      return false;
    }
  }

  private static DocumentEditor edit(DocumentState state, List<Action> actions) {
    DocumentEditor editor = DocumentEditor.on(state);
    actions.forEach(action -> apply(editor, action));
    return editor;
  }

  private static void apply(DocumentEditor editor, Action action) {
    Path path = action.path();
    int number = action.number();
    Value value = Value.of((long) number);
    switch (action.verb()) {
      case SET_TEXT -> editor.set(path, Value.of("t" + number));
      case SET_NUMBER -> editor.set(path, value);
      case SET_OBJECT -> editor.set(path, Value.of(Map.of("x", value, "y" + number, value)));
      case SET_ARRAY -> editor.set(path, Value.of(List.of(value, Value.of(Map.of("x", value)))));
      case UNSET -> editor.unset(path);
      case INCREMENT -> editor.increment(path, value);
      case COUNT -> editor.addToCounter(path, number);
      case ADD_MEMBER -> editor.addToSet(path, value);
      case REMOVE_MEMBER -> editor.removeFromSet(path, value);
      case PUSH -> editor.push(path, List.of(value, Value.of("p")));
      case PUSH_ONCE -> editor.pushOnce(path, List.of(value, Value.of(Map.of("x", value))));
      case MOVE -> editor.move(path, number, (number + 2) % 3);
      case REMOVE_AT -> editor.removeAt(path, number, 1);
      case TYPE -> editor.insertText(path, number, "ab");
      case ERASE -> editor.deleteText(path, number, 1);
      case MARK -> editor.markText(path, number / 2, 1, "b", number == 4 ? Value.NULL : value);
      case ADD_NODE ->
          editor.addNode(
              path, "n" + number, (Value.MapValue) Value.of(Map.of("x", value)), TreePlace.top());
      case MOVE_NODE -> editor.moveNode(path, "n" + number, TreePlace.into("n" + (number + 1) % 4));
      case REMOVE_NODE -> editor.removeNode(path, "n" + number);
      case CLEAR -> editor.clear();
    }
  }
}
