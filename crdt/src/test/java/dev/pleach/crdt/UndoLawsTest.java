package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.UndoScript.Author;
import dev.pleach.dag.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Tests the laws of undo and redo with random scripts of one to three authors. */
@PropertyDefaults(tries = 60, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
@Tag("long")
class UndoLawsTest {
  @Property(tries = 300)
  void undoAndRedo_ofOneAuthor_equalAStackOfStates(@ForAll long seed) {
    UndoScript.check(seed, script -> walkStack(script, false));
  }

  @Property
  void undoAndRedo_whileAPeerEditsAnotherField_equalAStackOfStates(@ForAll long seed) {
    UndoScript.check(seed, script -> walkStack(script, true));
  }

  @Property
  void undoAndRedo_ofAllSteps_reachTheFirstAndTheLastState(@ForAll long seed) {
    UndoScript.check(seed, UndoLawsTest::undoAndRedoAll);
  }

  @Property
  void undoAndRedo_ofWholeValues_showOnlyValuesThatSomebodySet(@ForAll long seed) {
    UndoScript.check(seed, UndoLawsTest::setWholeValues);
  }

  @Property
  void undoAndRedo_ofAnyEdits_convergeAndChangeOnlyTheFieldsOfTheStep(@ForAll long seed) {
    UndoScript.check(seed, UndoLawsTest::editAnything);
  }

  @Property
  void undo_ofAmounts_subtractsExactlyTheOwnAmounts(@ForAll long seed) {
    UndoScript.check(seed, UndoLawsTest::addAmounts);
  }

  @Property
  void undo_inASequence_removesExactlyTheOwnItems(@ForAll long seed) {
    UndoScript.check(seed, script -> editSequence(script, false));
  }

  @Property
  void undoAndRedo_inASequence_keepTheRelativeOrder(@ForAll long seed) {
    UndoScript.check(seed, script -> editSequence(script, true));
  }

  @Example
  void undo_ofTypingInATreeNodeThatWasAddedAgain_findsTheCopiedText() {
    LocalDocument document = LocalDocument.create("d", new Random(1)::nextBytes);
    LocalDocument peer = document.fork();
    Path tree = Path.of("r");
    Path text = Path.parse("r.a.t");
    Consumer<DocumentEditor> add =
        e -> e.addNode(tree, "a", (Value.MapValue) Value.of(Map.of()), TreePlace.top());
    document.edit(add.andThen(e -> e.insertText(text, 0, "x")));
    UndoHistory history = document.enableUndo(3);
    document.edit(e -> e.insertText(text, 1, "y"));
    document.edit(e -> e.unset(tree));
    document.edit(add);
    peer.edit(e -> e.set(Path.of("v"), Value.of(1)));
    document.apply(peer.save());
    assertThat(List.of(history.undo(), history.undo(), history.undo())).containsOnly(true);
    assertThat(document.read().text(text)).contains("x");
  }

  private static void walkStack(UndoScript script, boolean hasPeer) {
    UndoEdits edits = new UndoEdits(script.setup, !hasPeer);
    Author author = script.start(hasPeer ? 2 : 1, e -> {});
    List<Map<String, String>> states = new ArrayList<>(List.of(ownState(author)));
    int at = 0;
    for (Random random : script.actions) {
      int choice = random.nextInt(10);
      if (choice < 3) {
        assertThat(author.undo()).as("undone").isEqualTo(at > 0);
        at = Math.max(0, at - 1);
      } else if (choice < 5) {
        assertThat(author.redo()).as("redone").isEqualTo(at < states.size() - 1);
        at = Math.min(states.size() - 1, at + 1);
      } else {
        makeStep(edits, author, random);
        if (ownState(author).equals(states.get(at))) {
          // An undo may skip a step without a visible effect.
          Value unique = Value.of(at);
          author.edit("(same step) <step> set " + unique, e -> e.set(Path.of("step"), unique));
        }
        author.history.endStep();
        states.subList(++at, states.size()).clear();
        states.add(ownState(author));
      }
      assertState(author, states.get(at));
      if (hasPeer && random.nextBoolean()) {
        Author peer = script.authors.get(1);
        assertThat(author.get("peer")).isEqualTo(peer.get("peer"));
        if (random.nextBoolean()) {
          peer.pull(author);
        }
        peer.edit("<peer> increment 1", e -> e.increment(Path.of("peer"), Value.of(1)));
        author.pull(peer);
        assertState(author, states.get(at));
      }
    }
    script.sync();
  }

  private static List<Path> makeStep(UndoEdits edits, Author author, Random random) {
    author.history.beginStep();
    List<Path> paths = new ArrayList<>(edits.edit(author, random));
    while (random.nextInt(5) == 0) {
      author.log("(same step)");
      paths.addAll(edits.edit(author, random));
    }
    return paths;
  }

  private static Map<String, String> ownState(Author author) {
    Map<String, String> state = author.state();
    state.remove("peer");
    return state;
  }

  private static void assertState(Author author, Map<String, String> expected) {
    assertThat(ownState(author)).isEqualTo(expected);
    assertThat(author.document.read().conflicts()).as("conflicts").isEmpty();
  }

  private static void undoAndRedoAll(UndoScript script) {
    UndoEdits edits = new UndoEdits(script.setup, true);
    Author author = script.start(1, e -> {});
    Map<String, String> first = author.state();
    script.actions.forEach(random -> edits.edit(author, random));
    Map<String, String> last = author.state();
    for (int round = 0; round < 2; round++) {
      author.undoAll();
      assertState(author, first);
      while (author.history.canRedo()) {
        author.redo();
      }
      assertState(author, last);
    }
  }

  private static void setWholeValues(UndoScript script) {
    List<String> all = List.of("p", "q", "o.p", "o.q", "l.0", "l.1.p", "r.a.p");
    List<String> paths =
        Stream.generate(() -> UndoScript.pick(script.setup, all)).limit(2).toList();
    Value.MapValue object = (Value.MapValue) Value.of(Map.of("p", wholeValue(script.setup)));
    Author first =
        script.start(
            1 + script.setup.nextInt(3),
            e ->
                e.set(Path.ROOT, object)
                    .set(Path.of("o"), object)
                    .push(Path.of("l"), List.of(object, object))
                    .addNode(Path.of("r"), "a", object, TreePlace.top()));
    Set<String> written = new HashSet<>();
    all.forEach(path -> written.add(path + first.get(path)));
    Consumer<Author> check =
        author -> all.forEach(path -> assertThat(path + author.get(path)).isIn(written));
    walkAuthors(
        script,
        all,
        check,
        (author, random) -> {
          String path = UndoScript.pick(random, paths);
          Value value = wholeValue(random);
          if (random.nextInt(5) == 0) {
            author.edit("<" + path + "> unset", e -> e.unset(Path.parse(path)));
            written.add(path + (path.equals("l.0") ? Optional.of(Value.NULL) : Optional.empty()));
          } else {
            author.edit("<" + path + "> set " + value, e -> e.set(Path.parse(path), value));
            written.add(path + Optional.of(value));
          }
          return List.of(path);
        });
  }

  private static Value wholeValue(Random random) {
    Value number = Value.of(random.nextInt(1000));
    return switch (random.nextInt(6)) {
      case 0 -> number;
      case 1 -> Value.of("word " + number);
      case 2, 3 -> Value.of(List.of(number, Value.of(random.nextInt(2))));
      case 4 -> Value.of(Map.of("amount", number, "unit", Value.of(random.nextInt(2))));
      default -> Value.of(Map.of("k" + random.nextInt(2), wholeValue(random)));
    };
  }

  private static void editAnything(UndoScript script) {
    List<String> fields = List.of("v", "n", "c", "s", "l", "t", "r", "o");
    UndoEdits edits = new UndoEdits(script.setup, true);
    Author first = script.start(1 + script.setup.nextInt(3), e -> {});
    walkAuthors(
        script,
        fields,
        author -> {},
        (author, random) -> {
          List<Path> paths = makeStep(edits, author, random);
          return paths.contains(Path.ROOT)
              ? fields
              : paths.stream().map(path -> path.steps().get(0)).toList();
        });
    assertThat(
            LocalDocument.load(first.document.save(), script.setup::nextBytes).read().contentHash())
        .isEqualTo(first.document.read().contentHash());
  }

  private interface Step {
    /** Makes one step, and returns the written paths. */
    List<String> make(Author author, Random random);
  }

  /**
   * Mixes steps with syncs, undos and redos, and checks that an undo or redo changes only the paths
   * of one own step. An undo may skip steps, so some scripts identify the step by keeping only one
   * step.
   */
  private static void walkAuthors(
      UndoScript script, List<String> paths, Consumer<Author> check, Step step) {
    int stepsMax = script.setup.nextInt(3) == 0 ? 1 : 1000;
    script.log.add("enableUndo " + stepsMax);
    script.authors.forEach(author -> author.document.enableUndo(stepsMax));
    Map<Author, Deque<List<String>>> steps = new HashMap<>();
    for (Random random : script.actions) {
      Author author = UndoScript.pick(random, script.authors);
      Deque<List<String>> own = steps.computeIfAbsent(author, key -> new ArrayDeque<>());
      int choice = random.nextInt(10);
      if (choice < 4) {
        Map<String, String> before = author.state();
        boolean isDone = choice < 3 ? author.undo() : author.redo();
        Map<String, String> after = author.state();
        List<String> changed =
            paths.stream()
                .filter(path -> !Objects.equals(before.get(path), after.get(path)))
                .toList();
        assertThat(
                changed.isEmpty()
                    || (isDone
                        && own.stream().limit(stepsMax).anyMatch(one -> one.containsAll(changed))))
            .as("the step wrote %s", changed)
            .isTrue();
      } else {
        Map<String, String> before = author.state();
        List<String> written = new ArrayList<>(step.make(author, random));
        if (before.equals(author.state()) && !own.isEmpty()) {
          // A step without a visible effect may not have been recorded.
          written.addAll(own.element());
        }
        own.push(written);
      }
      check.accept(author);
      syncSometimes(script, random);
      script.authors.forEach(check);
    }
    script.sync();
    script.authors.forEach(check);
  }

  private static void syncSometimes(UndoScript script, Random random) {
    int choice = random.nextInt(4);
    if (choice == 0) {
      script.sync();
    } else if (choice == 1) {
      UndoScript.pick(random, script.authors).pull(UndoScript.pick(random, script.authors));
    }
  }

  /** Each amount is another power of two, so the sum identifies the amounts. */
  private static void addAmounts(UndoScript script) {
    Path path = Path.parse(UndoScript.pick(script.setup, List.of("n", "c", "o.n", "o.c")));
    Function<Author, Long> sum =
        author ->
            ((Value.Int) author.get(path.toString()).orElse(Value.of(0))).big().longValueExact();
    script.start(1 + script.setup.nextInt(3), e -> {});
    Map<Author, Deque<Long>> doneBy = new HashMap<>();
    Map<Author, Deque<Long>> undoneBy = new HashMap<>();
    int count = 0;
    for (Random random : script.actions) {
      Author author = UndoScript.pick(random, script.authors);
      Deque<Long> done = doneBy.computeIfAbsent(author, key -> new ArrayDeque<>());
      Deque<Long> undone = undoneBy.computeIfAbsent(author, key -> new ArrayDeque<>());
      long expected = sum.apply(author);
      int choice = random.nextInt(3);
      if (choice == 0 && !done.isEmpty()) {
        author.undo();
        undone.push(done.pop());
        expected -= undone.element();
      } else if (choice == 1 && !undone.isEmpty()) {
        author.redo();
        done.push(undone.pop());
        expected += done.element();
      } else {
        long amount = 1L << count++;
        author.edit(
            "<" + path + "> add " + amount,
            path.last().equals("c")
                ? e -> e.addToCounter(path, amount)
                : e -> e.increment(path, Value.of(amount)));
        done.push(amount);
        undone.clear();
        expected += amount;
      }
      assertThat(sum.apply(author)).isEqualTo(expected);
      syncSometimes(script, random);
    }
    for (Author author : script.authors) {
      author.undoAll();
      doneBy.remove(author);
      script.sync();
      assertThat(sum.apply(author))
          .isEqualTo(doneBy.values().stream().flatMap(Deque::stream).mapToLong(one -> one).sum());
    }
  }

  /**
   * Inserts and deletes unique letters in a text or list. Authors who are online sync after each
   * action and delete any letter. Other authors delete only their own letters, because concurrent
   * restorations of one letter create two copies.
   */
  private static void editSequence(UndoScript script, boolean isOnline) {
    Path path = Path.parse(UndoScript.pick(script.setup, List.of("t", "l", "o.t", "o.l")));
    boolean isText = path.last().equals("t");
    script.start(1 + script.setup.nextInt(3), e -> {});
    Map<String, Author> owners = new HashMap<>();
    Function<Author, List<String>> foreign =
        author ->
            letters(author, path).stream().filter(one -> !author.equals(owners.get(one))).toList();
    Set<String> pairs = new HashSet<>();
    for (Random random : script.actions) {
      Author author = UndoScript.pick(random, script.authors);
      List<String> before = letters(author, path);
      List<String> ofPeers = foreign.apply(author);
      // The order among characters that several authors restore can change (conflicts.md).
      int choice = isOnline && author.index > 0 ? 5 + random.nextInt(7) : random.nextInt(12);
      int at = random.nextInt(before.size() + 1);
      if (choice < 3) {
        author.undo();
        assertThat(ofPeers).as("letters of peers").isSubsetOf(letters(author, path));
      } else if (choice < 5) {
        author.redo();
      } else if (choice < 9
          && at < before.size()
          && (isOnline || !ofPeers.contains(before.get(at)))) {
        author.edit(
            "<" + path + "> delete " + before.get(at),
            isText ? e -> e.deleteText(path, at, 1) : e -> e.removeAt(path, at, 1));
      } else {
        String letter = Character.toString('a' + owners.size());
        owners.put(letter, author);
        author.edit(
            "<" + path + "> insert " + at + " " + letter,
            isText
                ? e -> e.insertText(path, at, letter)
                : e -> e.insertAt(path, at, List.of(Value.of(letter))));
      }
      assertThat(letters(author, path)).doesNotHaveDuplicates();
      if (isOnline) {
        script.sync();
        assertOrder(letters(author, path), pairs);
      } else {
        syncSometimes(script, random);
      }
    }
    if (!isOnline) {
      List<String> expected = new ArrayList<>();
      script.authors.forEach(
          author ->
              letters(author, path).stream()
                  .filter(one -> author.equals(owners.get(one)))
                  .forEach(expected::add));
      for (Author author : script.authors) {
        author.undoAll();
        script.sync();
        expected.removeIf(one -> author.equals(owners.get(one)));
        assertThat(letters(author, path)).containsExactlyInAnyOrderElementsOf(expected);
      }
    }
  }

  private static void assertOrder(List<String> letters, Set<String> earlierPairs) {
    for (int i = 0; i < letters.size(); i++) {
      for (String later : letters.subList(i + 1, letters.size())) {
        assertThat(earlierPairs.contains(later + letters.get(i)))
            .as("%s and %s changed places in %s", later, letters.get(i), letters)
            .isFalse();
        earlierPairs.add(letters.get(i) + later);
      }
    }
  }

  private static List<String> letters(Author author, Path path) {
    Value value = author.document.read().get(path).orElse(Value.of(""));
    return value instanceof Value.ListValue list
        ? list.values().stream().map(one -> ((Value.Text) one).value()).toList()
        : ((Value.Text) value).value().chars().mapToObj(Character::toString).toList();
  }
}
