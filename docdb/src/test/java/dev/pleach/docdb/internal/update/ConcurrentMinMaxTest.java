package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static dev.pleach.docdb.PackageAccess.changeOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.SimulatedReplica;
import dev.pleach.docdb.Update;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how concurrent {@code $max} and {@code $min} updates are merged. */
class ConcurrentMinMaxTest {
  private static final int DEVICE_COUNT = 3;

  private final Random random = new Random(1);
  private final SimulatedReplica alice = new SimulatedReplica(1);
  private final SimulatedReplica bob = new SimulatedReplica(2);

  private static void update(SimulatedReplica who, String update) {
    who.write(json("{}"), changeOf(Update.parse(json(update))));
  }

  private void sync() {
    alice.receiveAll(bob.blocks(), random);
    bob.receiveAll(alice.blocks(), random);
    assertThat(alice.document()).isEqualTo(bob.document());
    assertThat(alice.replay().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  private void insertAndSync(String document) {
    alice.write(json(document), (editor, now, seen) -> {});
    sync();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'f':3}            | {'$max':{'f':7}}            | {'$max':{'f':5}}            | 7",
        "{'f':3}            | {'$max':{'f':5}}            | {'$max':{'f':7}}            | 7",
        "{'f':3}            | {'$min':{'f':1.5}}          | {'$min':{'f':2}}            | 1.5",
        "{}                 | {'$max':{'f':7}}            | {'$max':{'f':5}}            | 7",
        "{'f':null}         | {'$max':{'f':7}}            | {'$max':{'f':5}}            | 7",
        "{'f':'2026-01-01'} | {'$max':{'f':'2026-03-01'}} | {'$max':{'f':'2026-02-01'}} |"
            + " '2026-03-01'",
        "{'f':'b'}          | {'$min':{'f':'Z'}}          | {'$min':{'f':'a'}}          | 'Z'",
        "{'f':10}           | {'$max':{'f':20}}           | {'$inc':{'f':5}}            | 25",
        "{'f':10}           | {'$max':{'f':20}}           | {'$max':{'f':10}}           | 20",
        "{'f':10}           | {'$max':{'f':20}}           | {'$set':{'f':30}}           | 30",
        "{'f':10}           | {'$max':{'f':20}}           | {'$unset':{'f':''}}         | 20",
      })
  void twoConcurrentUpdates_mergeToTheExpectedValue(
      String before, String one, String other, String after) {
    insertAndSync(before);
    update(alice, one);
    update(bob, other);
    sync();
    assertThat(alice.document().get("f")).isEqualTo(json("{'f':" + after + "}").get("f"));
  }

  @Test
  void maxThenMin_concurrentWithASmallerMax_isNotOverridden() {
    insertAndSync("{'f':0}");
    update(alice, "{'$max':{'f':1}}");
    update(bob, "{'$max':{'f':11}}");
    update(bob, "{'$min':{'f':5}}");
    sync();
    assertThat(alice.document().get("f")).hasValue(Value.of(5));
  }

  @Test
  void max_concurrentlyOnAListElement_keepsTheGreatestValue() {
    insertAndSync("{'f':[1,{'best':2}]}");
    update(alice, "{'$max':{'f.0':7,'f.1.best':3}}");
    update(bob, "{'$max':{'f.0':5,'f.1.best':4}}");
    sync();
    assertThat(alice.document().get("f")).isEqualTo(json("{'f':[7,{'best':4}]}").get("f"));
  }

  @Test
  void set_afterMax_discardsTheEarlierMaximum() {
    insertAndSync("{'f':3}");
    update(alice, "{'$max':{'f':9}}");
    update(bob, "{'$max':{'f':8}}");
    sync();
    update(bob, "{'$set':{'f':0}}");
    update(bob, "{'$max':{'f':1}}");
    sync();
    assertThat(alice.document().get("f")).hasValue(Value.of(1));
  }

  enum Call {
    RECEIVE,
    SET,
    MAX,
    MIN
  }

  record Step(int who, Call call, int number) {}

  /** A call that wrote a block, with the indexes of the calls in its causal past. */
  private record RecordedCall(Call call, int number, Set<Integer> past) {}

  private static Arbitrary<List<Step>> steps(Call... calls) {
    return Combinators.combine(
            Arbitraries.integers().between(0, DEVICE_COUNT - 1),
            Arbitraries.of(calls),
            Arbitraries.integers().between(0, 20))
        .as(Step::new)
        .list()
        .ofMaxSize(10);
  }

  @Provide
  Arbitrary<List<Step>> rising() {
    return steps(Call.RECEIVE, Call.SET, Call.MAX, Call.MAX);
  }

  @Provide
  Arbitrary<List<Step>> falling() {
    return steps(Call.RECEIVE, Call.SET, Call.MIN, Call.MIN);
  }

  @Property(tries = 400, edgeCases = EdgeCasesMode.NONE)
  void maxAndSet_anyHistory_equalsSomeSerialOrder(
      @ForAll("rising") List<Step> steps, @ForAll long seed) {
    checkSerializable(steps, new Random(seed));
  }

  @Provide
  Arbitrary<List<Step>> both() {
    return steps(Call.RECEIVE, Call.SET, Call.MAX, Call.MIN);
  }

  @Property(tries = 1_000, edgeCases = EdgeCasesMode.NONE)
  void minMaxAndSet_anyHistory_equalsSomeSerialOrder(
      @ForAll("both") List<Step> steps, @ForAll long seed) {
    checkSerializable(steps, new Random(seed));
  }

  @Property(tries = 400, edgeCases = EdgeCasesMode.NONE)
  void minAndSet_anyHistory_equalsSomeSerialOrder(
      @ForAll("falling") List<Step> steps, @ForAll long seed) {
    checkSerializable(steps, new Random(seed));
  }

  private static void checkSerializable(List<Step> steps, Random random) {
    List<SimulatedReplica> devices =
        IntStream.rangeClosed(1, DEVICE_COUNT).mapToObj(SimulatedReplica::new).toList();
    List<Set<Integer>> known = devices.stream().<Set<Integer>>map(copy -> new HashSet<>()).toList();
    devices.get(0).write(json("{'f':10}"), (editor, now, seen) -> {});
    devices.forEach(copy -> copy.receiveAll(devices.get(0).blocks(), random));
    List<RecordedCall> recorded = new ArrayList<>();
    for (Step step : steps) {
      int other = step.number() % DEVICE_COUNT;
      if (step.call() == Call.RECEIVE) {
        devices.get(step.who()).receiveAll(devices.get(other).blocks(), random);
        known.get(step.who()).addAll(known.get(other));
      } else {
        String operator = "$" + step.call().name().toLowerCase(java.util.Locale.ROOT);
        int before = devices.get(step.who()).blocks().size();
        update(devices.get(step.who()), "{'" + operator + "':{'f':" + step.number() + "}}");
        boolean isWritten = devices.get(step.who()).blocks().size() > before;
        if (isWritten) { // a call without effect writes no block
          recorded.add(
              new RecordedCall(step.call(), step.number(), Set.copyOf(known.get(step.who()))));
          known.get(step.who()).add(recorded.size() - 1);
        }
      }
    }
    devices.forEach(copy -> devices.get(0).receiveAll(copy.blocks(), random));
    devices.get(1).receiveAll(devices.get(0).blocks(), random);
    assertThat(devices.get(1).snapshot().canonicalBytes())
        .isEqualTo(devices.get(0).snapshot().canonicalBytes())
        .isEqualTo(devices.get(0).replay().canonicalBytes());
    long visible = devices.get(0).document().int64("f").orElseThrow();
    Set<Long> possible = new HashSet<>();
    collectSerialResults(recorded, new HashSet<>(), 10, possible, new HashSet<>());
    assertThat(possible).contains(visible);
  }

  private static void collectSerialResults(
      List<RecordedCall> recorded,
      Set<Integer> done,
      long value,
      Set<Long> results,
      Set<Object> visited) {
    if (!visited.add(List.of(Set.copyOf(done), value))) {
      return;
    }
    if (done.size() == recorded.size()) {
      results.add(value);
    }
    for (int i = 0; i < recorded.size(); i++) {
      if (!done.contains(i) && done.containsAll(recorded.get(i).past())) {
        long number = recorded.get(i).number();
        done.add(i);
        switch (recorded.get(i).call()) {
          case MAX ->
              collectSerialResults(recorded, done, Math.max(value, number), results, visited);
          case MIN ->
              collectSerialResults(recorded, done, Math.min(value, number), results, visited);
          default -> collectSerialResults(recorded, done, number, results, visited);
        }
        done.remove(i);
      }
    }
  }
}
