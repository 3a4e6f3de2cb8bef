package dev.pleach.verification.conformance;

import dev.pleach.crdt.Decimals;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.EditException;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TreePlace;
import dev.pleach.crdt.UndoHistory;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/** Lets three authors make random concurrent edits. Few fields are used, so that edits collide. */
final class RandomDocument {
  private enum Subject {
    VALUE,
    NUMBER,
    DECIMAL,
    COUNTER,
    SET,
    TEXT,
    LIST,
    TREE
  }

  private final Random random;
  private final List<Subject> subjects = new ArrayList<>();
  private final boolean sharesOneField;
  private final boolean deletesDocument;
  private final boolean undoes;
  private long millis = 1_700_000_000_000L;

  private RandomDocument(long seed) {
    // The first results of Random are similar for adjacent seeds.
    random = new Random(new SplittableRandom(seed).nextLong());
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      subjects.add(pick(List.of(Subject.values())));
    }
    sharesOneField = random.nextInt(3) == 0;
    deletesDocument = random.nextInt(4) == 0;
    undoes = random.nextInt(3) == 0;
  }

  /** Returns a replica that has merged the edits of all authors. */
  static LocalDocument generate(long seed) {
    return new RandomDocument(seed).generate();
  }

  private LocalDocument generate() {
    LocalDocument first = LocalDocument.create("random", random::nextBytes);
    if (random.nextBoolean()) {
      first.useClock(() -> millis += random.nextInt(1500));
    }
    List<LocalDocument> authors = List.of(first, first.fork(), first.fork());
    List<UndoHistory> histories =
        undoes ? authors.stream().map(author -> author.enableUndo(100)).toList() : List.of();
    for (int steps = 6 + random.nextInt(55); steps > 0; steps--) {
      int index = random.nextInt(authors.size());
      LocalDocument author = authors.get(index);
      if (random.nextInt(5) < 2) {
        author.apply(pick(authors).updatesSince(author.version()));
      }
      int action = undoes ? random.nextInt(10) : -1;
      if (action == 0 || action == 1) {
        histories.get(index).undo();
      } else if (action == 2) {
        histories.get(index).redo();
      } else {
        tryEdit(author);
      }
    }
    authors.forEach(author -> first.apply(author.updatesSince(first.version())));
    return first;
  }

  private void tryEdit(LocalDocument author) {
    try {
      author.edit(this::edit);
    } catch (EditException _) {
      // The edit does not suit the field's type, as with an increment of a string.
    }
  }

  private void edit(DocumentEditor editor) {
    Subject subject = pick(subjects);
    Path field = Path.of(sharesOneField ? "field" : subject.name());
    if (deletesDocument && random.nextInt(8) == 0) {
      editor.clear();
    } else if (random.nextInt(14) == 0) {
      editor.unset(field);
    } else {
      edit(editor, subject, field);
    }
  }

  private void edit(DocumentEditor editor, Subject subject, Path path) {
    switch (subject) {
      case VALUE -> editValue(editor, random.nextBoolean() ? path : path.key(letter()));
      case NUMBER -> editNumber(editor, path, number());
      case DECIMAL -> editNumber(editor, path, random.nextBoolean() ? decimal() : number());
      case COUNTER -> editor.addToCounter(path, random.nextInt(9) - 2);
      case SET -> editSet(editor, path);
      case TEXT -> editText(editor, path);
      case LIST -> editList(editor, path);
      case TREE -> editTree(editor, path);
    }
  }

  private void editValue(DocumentEditor editor, Path path) {
    switch (random.nextInt(8)) {
      case 0 -> editor.unset(path);
      case 1 -> editor.setAtLeast(path, scalar());
      case 2 -> editor.setAtMost(path, scalar());
      default -> editor.set(path, value(2));
    }
  }

  private void editNumber(DocumentEditor editor, Path path, Value number) {
    switch (random.nextInt(7)) {
      case 0, 1 -> editor.set(path, number);
      case 2 -> editor.setAtLeast(path, number);
      case 3 -> editor.setAtMost(path, number);
      default -> editor.increment(path, number);
    }
  }

  private void editSet(DocumentEditor editor, Path path) {
    Value member = random.nextBoolean() ? Value.of(letter()) : Value.of(random.nextInt(2));
    if (random.nextInt(3) == 0) {
      editor.removeFromSet(path, member);
    } else {
      editor.addToSet(path, member);
    }
  }

  private void editText(DocumentEditor editor, Path path) {
    int length = (int) editor.string(path).orElse("").codePoints().count();
    int index = random.nextInt(length + 1);
    int count = Math.min(length - index, 1 + random.nextInt(5));
    String name = pick(List.of("bold", "bold", "link", "link", "header", "comment:1"));
    switch (random.nextInt(12)) {
      case 0 -> editor.set(path, Value.of("start"));
      case 1, 2 -> editor.deleteText(path, index, Math.min(count, 2));
      case 3, 4 -> editor.markText(path, index, count, name, Value.of(letter()));
      case 5, 6 -> editor.markText(path, index, count, name, Value.NULL);
      case 7 -> editor.insertText(path, index, "m", Map.of(name, Value.of(letter())));
      default -> editor.insertText(path, index, pick(List.of("x", "hé", "😀", "a\nb")));
    }
  }

  private void editList(DocumentEditor editor, Path path) {
    int size =
        editor.get(path).orElse(Value.NULL) instanceof Value.ListValue list
            ? list.values().size()
            : 0;
    int index = random.nextInt(Math.max(1, size));
    switch (random.nextInt(size == 0 ? 4 : 11)) {
      case 0 -> editor.set(path, Value.of(values(1)));
      case 1 -> editor.push(path, List.of(value(1), scalar()));
      case 2 -> editor.pushOnce(path, List.of(Value.of(letter())));
      case 3, 4 -> editor.insertAt(path, index, List.of(value(1)));
      case 5 -> editor.removeAt(path, index, 1);
      case 6, 7, 8 -> editor.move(path, index, random.nextInt(size));
      case 9 -> editor.set(path.index(index), value(1));
      default -> edit(editor, pick(subjects), path.index(index));
    }
  }

  private void editTree(DocumentEditor editor, Path path) {
    String node = "n" + random.nextInt(4);
    String other = "n" + random.nextInt(4);
    TreePlace place =
        pick(List.of(TreePlace.top(), TreePlace.into(other), TreePlace.before(other)));
    if (editor.get(path.key(node)).isEmpty()) {
      editor.addNode(path, node, (Value.MapValue) Value.of(Map.of(letter(), scalar())), place);
      return;
    }
    switch (random.nextInt(5)) {
      case 0 -> editor.removeNode(path, node);
      case 1 -> edit(editor, pick(subjects), path.key(node).key(letter()));
      case 2 -> editValue(editor, path.key(node).key(letter()));
      default -> editor.moveNode(path, node, place);
    }
  }

  private Value value(int depth) {
    return switch (depth == 0 ? -1 : random.nextInt(5)) {
      case 0, 1 -> Value.of(Map.of(letter(), value(depth - 1)));
      case 2 -> Value.of(values(depth - 1));
      default -> scalar();
    };
  }

  private List<Value> values(int depth) {
    List<Value> values = new ArrayList<>();
    for (int count = random.nextInt(4); count > 0; count--) {
      values.add(value(depth));
    }
    return values;
  }

  private Value scalar() {
    return switch (random.nextInt(8)) {
      case 0 -> pick(List.of(Value.NULL, Value.of(true), Value.of(new byte[] {1, 2})));
      case 1, 2 -> number();
      default -> Value.of(letter());
    };
  }

  private Value number() {
    return random.nextInt(6) == 0
        ? Value.of(random.nextInt(50) / 10.0)
        : Value.of(random.nextInt(30));
  }

  private Value decimal() {
    return Decimals.toValue(BigDecimal.valueOf(random.nextInt(900) - 200, random.nextInt(3)));
  }

  private String letter() {
    return pick(List.of("a", "b", "c"));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
