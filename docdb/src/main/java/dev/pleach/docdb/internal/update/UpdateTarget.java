package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.TextChange;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * One place of a document under an update: what is there, and the editor that changes it. Nothing
 * is written that would change nothing. For the engine's lane.
 */
public final class UpdateTarget {
  private final DocumentEditor editor;
  private final DocumentSnapshot now;
  private final Value seen;
  private final FieldPath field;
  private final Path path;

  /** Opens the document itself. */
  public UpdateTarget(DocumentEditor editor, DocumentSnapshot now, Value seen) {
    this(editor, now, seen, new FieldPath(List.of()));
  }

  /** Returns the places that a path of an update leads to. */
  public List<FieldPath> resolve(FieldPath updated, Positions positions) {
    return positions.resolve(updated, now, seen);
  }

  /**
   * Opens a place.
   *
   * @param seen the document as the update sees it; differs from {@code now} while it is inserted
   */
  public UpdateTarget(DocumentEditor editor, DocumentSnapshot now, Value seen, FieldPath field) {
    this.editor = editor;
    this.now = now;
    this.seen = seen;
    this.field = field;
    this.path = new Path(field.parts());
  }

  public Optional<Value> current() {
    return isInTree() ? now.get(path) : field.in(seen);
  }

  /** True if the path leads into a tree, where its next part is a node's id and no index. */
  private boolean isInTree() {
    boolean isInTree = false;
    for (int i = 1; i < path.steps().size() && !isInTree; i++) {
      Path above = new Path(path.steps().subList(0, i));
      isInTree = now.type(above).equals(Optional.of(ContainerType.TREE));
    }
    return isInTree;
  }

  void addNode(String id, Value.MapValue fields, TreePlace place) {
    editor.addNode(path, id, fields, place);
  }

  void moveNode(String id, TreePlace place) {
    editor.moveNode(path, id, place);
  }

  boolean isTree() {
    return now.type(path).equals(Optional.of(ContainerType.TREE));
  }

  /** Returns the text that is here in pieces with their marks, as it was before this update. */
  List<Value> spans() {
    return now.spans(path).orElse(List.of());
  }

  /** Returns a place below this. */
  public UpdateTarget child(String step) {
    List<String> parts = new ArrayList<>(field.parts());
    parts.add(step);
    return at(new FieldPath(parts));
  }

  /** Returns another place of the same document. */
  public UpdateTarget at(FieldPath other) {
    return new UpdateTarget(editor, now, seen, other);
  }

  /** Writes a value; writing the one that is shown only decides between concurrent ones. */
  public void set(Value value) {
    if (current().equals(Optional.of(value)) && now.conflicts(path).size() < 2) {
      return;
    }
    editor.set(path, value);
  }

  /** Writes what a function makes of values that differ, if concurrent writes have left several. */
  public void decide(Function<List<Value>, Value> choice) {
    List<Value> written = now.conflicts(path).stream().distinct().toList();
    if (written.size() > 1) {
      Value chosen = choice.apply(written);
      Stored.requireValue(chosen);
      set(chosen);
    }
  }

  /** Writes a value that is to be there at least (1) or at most (-1). */
  void setBound(Value value, int direction) {
    if (direction > 0) {
      editor.setAtLeast(path, value);
    } else {
      editor.setAtMost(path, value);
    }
  }

  public void unset() {
    if (current().isPresent()) {
      editor.unset(path);
    }
  }

  void increment(Value delta) {
    if (!delta.equals(Value.of(0L)) || current().isEmpty()) {
      editor.increment(path, delta);
    }
  }

  void insert(int index, List<Value> values) {
    if (current().isEmpty()) {
      editor.push(path, values);
    } else if (!values.isEmpty()) {
      editor.insertAt(path, index, values);
    }
  }

  void push(List<Value> values) {
    if (!values.isEmpty() || current().isEmpty()) {
      editor.push(path, values);
    }
  }

  /** Appends values that are to be there once, though others append them too. */
  void pushOnce(List<Value> values) {
    if (!values.isEmpty() || current().isEmpty()) {
      editor.pushOnce(path, values);
    }
  }

  void move(int from, int to) {
    editor.move(path, from, to);
  }

  void remove(int index, int count) {
    if (count > 0) {
      editor.removeAt(path, index, count);
    }
  }

  /** Changes the text that is here; where nothing is, an empty one is made first. */
  void edit(String text, List<TextChange> changes) {
    if (current().isEmpty()) {
      editor.insertText(path, 0, "");
    }
    for (TextChange change : changes) {
      int at = text.codePointCount(0, change.at());
      String deleted = change.deleted();
      if (!deleted.isEmpty()) {
        editor.deleteText(path, at, deleted.codePointCount(0, deleted.length()));
      }
      if (!change.inserted().isEmpty()) {
        editor.insertText(path, at, change.inserted());
      }
    }
  }

  /**
   * Inserts with exactly these marks; the index counts code points, as in the other methods of
   * texts.
   */
  void insertText(int index, String text, Map<String, Value> marks) {
    editor.insertText(path, index, text, marks);
  }

  void deleteText(int index, int count) {
    editor.deleteText(path, index, count);
  }

  void markText(int index, int count, Map<String, Value> marks) {
    marks.forEach((name, value) -> editor.markText(path, index, count, name, value));
  }

  /** Returns the text that is here; an empty one if nothing is. */
  String text(String operator) {
    Value value = current().orElse(Value.of(""));
    if (value instanceof Value.Text text) {
      return text.value();
    }
    throw wrong(operator + " needs text, there is " + JsonText.shown(value));
  }

  /** Returns the list that is here; none if nothing is. */
  List<Value> list(String operator) {
    Optional<Value> value = current();
    if (value.isEmpty()) {
      return List.of();
    }
    if (value.get() instanceof Value.ListValue list) {
      return list.values();
    }
    throw wrong(operator + " needs a list, there is " + JsonText.shown(value.get()));
  }

  InvalidQueryException wrong(String what) {
    return new InvalidQueryException("at '" + field + "': " + what);
  }
}
