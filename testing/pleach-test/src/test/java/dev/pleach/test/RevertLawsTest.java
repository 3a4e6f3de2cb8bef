package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Tests the laws of undo and revert with random scripts of writes to a collection. */
@PropertyDefaults(tries = 20, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
@Tag("long")
class RevertLawsTest {
  private static final List<String> WHOLE_FIELDS = List.of("p", "o.p", "l.0");

  @Property
  void undoAndRevert_ofWholeValues_showOnlyValuesThatSomebodySet(@ForAll long seed) {
    Script.check(seed, RevertLawsTest::setWholeValues);
  }

  @Property
  void revert_newestFirst_walksBackThroughTheStates(@ForAll long seed) {
    Script.check(seed, RevertLawsTest::walkBack);
  }

  private static void setWholeValues(Script script) {
    List<TestDevice> devices = new ArrayList<>(List.of(script.team.ann));
    for (int i = script.setup.nextInt(3); i > 0; i--) {
      devices.add(script.team.join("peer" + i));
    }
    List<UndoManager> managers =
        devices.stream().map(one -> script.team.database(one).undoManager()).toList();
    Set<String> written = new HashSet<>(script.fields(script.team.ann));
    List<Map.Entry<String, List<Cid>>> writes = new ArrayList<>();
    String frequent = pick(script.setup, WHOLE_FIELDS);
    for (Random random : script.actions) {
      int index = random.nextInt(devices.size());
      TestDevice device = devices.get(index);
      int choice = random.nextInt(10);
      if (choice < 2) {
        script.log.add(device.name() + ": undo");
        managers.get(index).undo();
      } else if (choice == 2) {
        script.log.add(device.name() + ": redo");
        managers.get(index).redo();
      } else if (choice < 5 && !writes.isEmpty()) {
        script.sync();
        int write = random.nextInt(writes.size());
        List<String> others = new ArrayList<>(script.fields(device));
        others.remove(WHOLE_FIELDS.indexOf(writes.get(write).getKey()));
        script.log.add(device.name() + ": revert write " + write);
        script.team.database(device).revert(writes.get(write).getValue());
        assertThat(script.fields(device)).containsAll(others);
      } else {
        String path = random.nextInt(4) == 0 ? pick(random, WHOLE_FIELDS) : frequent;
        Optional<Value> value =
            random.nextInt(6) == 0
                ? Optional.empty()
                : Document.of("v", wholeValue(random)).get("v");
        List<Cid> commits =
            script.update(
                device,
                value
                    .map(one -> write("$set", path, one))
                    .orElseGet(() -> write("$unset", path, "")));
        writes.add(Map.entry(path, commits));
        written.add(
            path + " " + (value.isEmpty() && path.equals("l.0") ? Optional.of(Value.NULL) : value));
      }
      assertThat(script.fields(device)).isSubsetOf(written);
      if (random.nextBoolean()) {
        script.sync();
        assertThat(script.fields(device)).isSubsetOf(written);
      }
    }
    script.team.connect();
    script.team.network.assertConverged();
    assertThat(script.fields(script.team.ann)).isSubsetOf(written);
    managers.forEach(UndoManager::close);
  }

  private static Object wholeValue(Random random) {
    int number = random.nextInt(1000);
    return switch (random.nextInt(6)) {
      case 0 -> number;
      case 1 -> "word " + number;
      case 2, 3 -> List.of(number, random.nextInt(2));
      case 4 -> Document.of("amount", number, "unit", random.nextInt(2));
      default -> Document.of("k" + random.nextInt(2), wholeValue(random));
    };
  }

  private static void walkBack(Script script) {
    TestDevice device = script.team.ann;
    List<TestDevice> devices = List.of(device, script.team.join("bob"));
    String parent = pick(script.setup, List.of("", "o.", "l.0."));
    List<Integer> kinds = script.setup.ints(2, 0, 5).boxed().toList();
    Deque<Map.Entry<Document, List<Cid>>> writes = new ArrayDeque<>();
    for (Random random : script.actions) {
      Document before = script.read(device);
      List<Cid> commits =
          script.update(device, anyUpdate(random, before, parent, pick(random, kinds)));
      if (!commits.isEmpty()) {
        writes.push(Map.entry(before, commits));
      }
    }
    int mode = script.setup.nextInt(3);
    for (Map.Entry<Document, List<Cid>> write : writes) {
      if (mode == 1 && script.setup.nextBoolean()) {
        script.log.add("restart");
        device.restart();
      } else if (mode == 2) {
        script.sync();
        device = pick(script.setup, devices);
      }
      script.log.add(device.name() + ": revert the newest remaining write");
      script.team.database(device).revert(write.getValue());
      assertThat(script.read(device)).isEqualTo(write.getKey());
    }
  }

  private record Write(String description, Update update) {}

  private static Write write(String operator, String path, Object operand) {
    Document update = Document.of(operator, Document.of(path, operand));
    return new Write(update.toString(), Update.parse(update));
  }

  private static Write anyUpdate(Random random, Document current, String parent, int kind) {
    String path = parent + "ntarp".charAt(kind);
    int number = random.nextInt(4);
    if (random.nextInt(5) == 0) {
      return pick(
          random,
          List.of(
              write("$unset", path, ""),
              write("$rename", "p", "q"),
              write("$unset", "o", ""),
              write("$set", "l", List.of(Document.of("p", number)))));
    }
    int size =
        current.get(path).orElse(Value.NULL) instanceof Value.ListValue list
            ? list.values().size()
            : 0;
    return pick(
        random,
        switch (kind) {
          case 0 ->
              List.of(
                  write("$inc", path, number),
                  write("$inc", path, 0.5),
                  write("$inc", path, new BigDecimal("1.25")),
                  write("$set", path, number),
                  write("$max", path, number),
                  write("$min", path, number),
                  write("$mul", path, 2));
          case 1 ->
              List.of(
                  write("$set", path, "oak elm"),
                  new Write("text " + path, Update.text(path, "oak " + number)),
                  new Write("text " + path, Update.text(path, "")),
                  new Write("editText " + path, Update.editText(path, 0, 0, "x")));
          case 2 ->
              List.of(
                  write("$set", path, List.of(number, 9)),
                  write("$addToSet", path, number),
                  write("$pull", path, number),
                  write("$push", path, number),
                  size > 1
                      ? new Write("move " + path, Update.move(path, 0, size - 1))
                      : write("$push", path, 8));
          case 3 ->
              List.of(
                  write("$unset", path, ""),
                  new Write(
                      "addNode " + path,
                      Update.addNode(
                          path, Document.of("_id", "n" + random.nextInt()), TreePlace.top())));
          default -> List.of(write("$set", path, wholeValue(random)));
        });
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Runs and logs actions on one document. Each action has its own seed. */
  private static final class Script {
    final Team team = new Team(false);
    final List<String> log = new ArrayList<>();
    final Random setup;
    final List<Random> actions;

    Script(long seed, List<Long> actions) {
      this.setup = new Random(new SplittableRandom(~seed).nextLong());
      this.actions = actions.stream().map(Random::new).toList();
      Document object = Document.of("p", List.of(1, 2));
      team.collection(team.ann, "till")
          .insertOne(
              Document.of("_id", "d", "p", List.of(1, 2), "o", object, "l", List.of(object)));
      log.add("start " + read(team.ann));
    }

    /** Checks a law, and reports a failure with a script from which no action can be removed. */
    static void check(long seed, Consumer<Script> law) {
      List<Long> actions = new SplittableRandom(seed).longs(14).boxed().toList();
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
        long seed, List<Long> actions, Consumer<Script> law) {
      Script script = new Script(seed, actions);
      try {
        law.accept(script);
        return Optional.empty();
      } catch (RuntimeException | AssertionError e) {
        String report = "Seed " + seed + ":\n" + String.join("\n", script.log) + "\n" + e;
        return Optional.of(
            new AssertionError(
                report.replaceAll("(?:Int|Text|Float64|Bool)\\[\\w+=([^]]*)]", "$1"), e));
      } finally {
        script.team.close();
      }
    }

    List<Cid> update(TestDevice device, Write write) {
      log.add(device.name() + ": " + write.description());
      List<Cid> commits =
          team.collection(device, "till")
              .updateOne(Filter.eq("_id", "d"), write.update())
              .commits();
      log.add("  gives " + read(device));
      return commits;
    }

    Document read(TestDevice device) {
      return team.collection(device, "till").findById("d").orElseThrow();
    }

    List<String> fields(TestDevice device) {
      Document document = read(device);
      return WHOLE_FIELDS.stream().map(path -> path + " " + document.get(path)).toList();
    }

    void sync() {
      log.add("sync");
      team.connect();
      team.network.disconnectAll();
    }
  }
}
