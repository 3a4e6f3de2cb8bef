package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs and logs the actions of authors who share a document. Each action has its own seed. */
final class UndoScript {
  /** Draws the choices that stay the same while the script is shrunk. */
  final Random setup;

  final List<Random> actions;
  final List<Author> authors = new ArrayList<>();
  final List<String> log = new ArrayList<>();
  private long now = 1_700_000_000_000L;

  UndoScript(long seed, List<Long> actions) {
    this.setup = new Random(new SplittableRandom(~seed).nextLong());
    this.actions = actions.stream().map(Random::new).toList();
  }

  /** Checks a law, and reports a failure with a script from which no action can be removed. */
  static void check(long seed, Consumer<UndoScript> law) {
    List<Long> actions = new SplittableRandom(seed).longs(24).boxed().toList();
    Optional<AssertionError> failure = run(seed, actions, law);
    for (int size = 0; failure.isPresent() && size != actions.size(); ) {
      size = actions.size();
      for (int i = size - 1; i >= 0; i--) {
        List<Long> fewer = new ArrayList<>(actions);
        fewer.remove(i);
        Optional<AssertionError> smaller = run(seed, fewer, law);
        if (smaller.isPresent()) {
          actions = fewer;
          failure = smaller;
        }
      }
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private static Optional<AssertionError> run(
      long seed, List<Long> actions, Consumer<UndoScript> law) {
    UndoScript script = new UndoScript(seed, actions);
    try {
      law.accept(script);
      return Optional.empty();
    } catch (RuntimeException | AssertionError e) {
      String report = "Seed " + seed + ":\n" + String.join("\n", script.log) + "\n" + e;
      return Optional.of(
          new AssertionError(
              report.replaceAll("(?:Int|Text|Float64|Bool)\\[\\w+=([^]]*)]", "$1"), e));
    }
  }

  static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Adds authors, and returns the first author, whose initial edit cannot be undone. */
  Author start(int count, Consumer<DocumentEditor> initial) {
    int tick = pick(setup, List.of(0, 5000));
    LocalDocument first = LocalDocument.create("d", setup::nextBytes).useClock(() -> now);
    first.edit(initial);
    log.add(count + " authors, " + tick + " ms per edit, start " + first.read().toValue());
    for (int i = 0; i < count; i++) {
      authors.add(new Author(i, (i == 0 ? first : first.fork()).useClock(() -> now += tick)));
    }
    return authors.get(0);
  }

  /** Syncs all authors, and checks that they converge. */
  void sync() {
    Author first = authors.get(0);
    log.add("sync");
    authors.forEach(first::receive);
    for (Author author : authors) {
      author.receive(first);
      assertThat(author.state()).isEqualTo(first.state());
      assertThat(author.document.read().contentHash())
          .isEqualTo(first.document.read().contentHash());
    }
  }

  /** A replica with an undo history. */
  final class Author {
    final int index;
    final LocalDocument document;
    final UndoHistory history;

    Author(int index, LocalDocument document) {
      this.index = index;
      this.document = document;
      this.history = document.enableUndo(1000);
    }

    void log(String action) {
      log.add("ABC".charAt(index) + ": " + action);
    }

    void edit(String description, Consumer<DocumentEditor> change) {
      log(description);
      document.edit(change);
    }

    boolean undo() {
      log("undo");
      return history.undo();
    }

    boolean redo() {
      log("redo");
      return history.redo();
    }

    void undoAll() {
      while (history.canUndo()) {
        undo();
      }
    }

    void pull(Author other) {
      if (other.index != index) {
        log("pull from " + "ABC".charAt(other.index));
        receive(other);
      }
    }

    private void receive(Author other) {
      if (other.index != index) {
        document.apply(other.document.updatesSince(document.version()));
      }
    }

    Optional<Value> get(String path) {
      return document.read().get(Path.parse(path));
    }

    /** Returns the type, the value and the marks at every path. */
    Map<String, String> state() {
      Map<String, String> state = new TreeMap<>();
      describeFields(Path.ROOT, document.read().toValue(), state);
      return state;
    }

    private void describeFields(Path path, Value object, Map<String, String> state) {
      ((Value.MapValue) object)
          .entries()
          .forEach(
              (key, value) -> {
                if (key.equals("children")) {
                  describeNodes(path.parent(), value, state);
                } else if (path.isRoot() || !key.equals("_id")) {
                  describe(path.key(key), false, state);
                }
              });
    }

    private void describeNodes(Path tree, Value nodes, Map<String, String> state) {
      for (Value node : ((Value.ListValue) nodes).values()) {
        Value id = Objects.requireNonNull(((Value.MapValue) node).entries().get("_id"));
        describeFields(tree.key(((Value.Text) id).value()), node, state);
      }
    }

    private void describe(Path path, boolean isElement, Map<String, String> state) {
      DocumentSnapshot snapshot = document.read();
      Value value = snapshot.get(path).orElseThrow();
      ContainerType type = snapshot.type(path).orElseThrow();
      // A number in a list element, a decimal and an empty text are equivalent to plain values.
      boolean isPlain =
          Decimals.isDecimal(value)
              || (isElement && type == ContainerType.NUMBER)
              || value.equals(Value.of(""));
      String marks = snapshot.spans(path).map(spans -> " " + spans).orElse("");
      state.put(path.toString(), (isPlain ? ContainerType.REGISTER : type) + " " + value + marks);
      if (type == ContainerType.MAP) {
        describeFields(path, value, state);
      } else if (type == ContainerType.TREE) {
        describeNodes(path, value, state);
      } else if (type == ContainerType.LIST) {
        for (int i = 0; i < ((Value.ListValue) value).values().size(); i++) {
          describe(path.index(i), true, state);
        }
      }
    }
  }
}
