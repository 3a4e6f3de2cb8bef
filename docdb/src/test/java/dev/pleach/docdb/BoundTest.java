package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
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
class BoundTest {
  private static final int PEOPLE = 3;

  private final Random random = new Random(1);
  private final Copy alice = new Copy(1);
  private final Copy bob = new Copy(2);

  private static void update(Copy who, String update) {
    who.write(json("{}"), Update.parse(json(update))::apply);
  }

  private void meet() {
    alice.takeAll(bob.blocks(), random);
    bob.takeAll(alice.blocks(), random);
    assertThat(alice.shown()).isEqualTo(bob.shown());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.now().canonicalBytes());
  }

  private void begin(String document) {
    alice.write(json(document), (editor, now, seen) -> {});
    meet();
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
  void twoApart(String before, String one, String other, String after) {
    begin(before);
    update(alice, one);
    update(bob, other);
    meet();
    assertThat(alice.shown().get("f")).isEqualTo(json("{'f':" + after + "}").get("f"));
  }

  @Test
  void whoeverRaisesAndBounds_isNotOverruledByWhoRaisesLess() {
    begin("{'f':0}");
    update(alice, "{'$max':{'f':1}}");
    update(bob, "{'$max':{'f':11}}");
    update(bob, "{'$min':{'f':5}}");
    meet();
    assertThat(alice.shown().get("f")).hasValue(Value.of(5));
  }

  @Test
  void elementOfAList_hasTheGreatest() {
    begin("{'f':[1,{'best':2}]}");
    update(alice, "{'$max':{'f.0':7,'f.1.best':3}}");
    update(bob, "{'$max':{'f.0':5,'f.1.best':4}}");
    meet();
    assertThat(alice.shown().get("f")).isEqualTo(json("{'f':[7,{'best':4}]}").get("f"));
  }

  @Test
  void setThatHasSeenIt_countsAnew() {
    begin("{'f':3}");
    update(alice, "{'$max':{'f':9}}");
    update(bob, "{'$max':{'f':8}}");
    meet();
    update(bob, "{'$set':{'f':0}}");
    update(bob, "{'$max':{'f':1}}");
    meet();
    assertThat(alice.shown().get("f")).hasValue(Value.of(1));
  }

  enum Call {
    HEAR,
    SET,
    MAX,
    MIN
  }

  record Step(int who, Call call, int number) {}

  /** A call that wrote a block, with the indexes of the calls in its causal past. */
  private record Made(Call call, int number, Set<Integer> past) {}

  private static Arbitrary<List<Step>> steps(Call... calls) {
    return Combinators.combine(
            Arbitraries.integers().between(0, PEOPLE - 1),
            Arbitraries.of(calls),
            Arbitraries.integers().between(0, 20))
        .as(Step::new)
        .list()
        .ofMaxSize(10);
  }

  @Provide
  Arbitrary<List<Step>> rising() {
    return steps(Call.HEAR, Call.SET, Call.MAX, Call.MAX);
  }

  @Provide
  Arbitrary<List<Step>> falling() {
    return steps(Call.HEAR, Call.SET, Call.MIN, Call.MIN);
  }

  @Property(tries = 400, edgeCases = EdgeCasesMode.NONE)
  void greatest_isWhatSomeOrderOfTheCallsGives(
      @ForAll("rising") List<Step> steps, @ForAll long seed) {
    check(steps, new Random(seed));
  }

  @Provide
  Arbitrary<List<Step>> both() {
    return steps(Call.HEAR, Call.SET, Call.MAX, Call.MIN);
  }

  @Property(tries = 1_000, edgeCases = EdgeCasesMode.NONE)
  void valueWithinBounds_isWhatSomeOrderOfTheCallsGives(
      @ForAll("both") List<Step> steps, @ForAll long seed) {
    check(steps, new Random(seed));
  }

  @Property(tries = 400, edgeCases = EdgeCasesMode.NONE)
  void least_isWhatSomeOrderOfTheCallsGives(
      @ForAll("falling") List<Step> steps, @ForAll long seed) {
    check(steps, new Random(seed));
  }

  private static void check(List<Step> steps, Random random) {
    List<Copy> people = IntStream.rangeClosed(1, PEOPLE).mapToObj(Copy::new).toList();
    List<Set<Integer>> known = people.stream().<Set<Integer>>map(copy -> new HashSet<>()).toList();
    people.get(0).write(json("{'f':10}"), (editor, now, seen) -> {});
    people.forEach(copy -> copy.takeAll(people.get(0).blocks(), random));
    List<Made> made = new ArrayList<>();
    for (Step step : steps) {
      int other = step.number() % PEOPLE;
      if (step.call() == Call.HEAR) {
        people.get(step.who()).takeAll(people.get(other).blocks(), random);
        known.get(step.who()).addAll(known.get(other));
      } else {
        String operator = "$" + step.call().name().toLowerCase(java.util.Locale.ROOT);
        int before = people.get(step.who()).blocks().size();
        update(people.get(step.who()), "{'" + operator + "':{'f':" + step.number() + "}}");
        boolean isWritten = people.get(step.who()).blocks().size() > before;
        if (isWritten) { // a call without effect writes no block
          made.add(new Made(step.call(), step.number(), Set.copyOf(known.get(step.who()))));
          known.get(step.who()).add(made.size() - 1);
        }
      }
    }
    people.forEach(copy -> people.get(0).takeAll(copy.blocks(), random));
    people.get(1).takeAll(people.get(0).blocks(), random);
    assertThat(people.get(1).now().canonicalBytes())
        .isEqualTo(people.get(0).now().canonicalBytes())
        .isEqualTo(people.get(0).replayed().canonicalBytes());
    long shown = people.get(0).shown().int64("f").orElseThrow();
    Set<Long> possible = new HashSet<>();
    play(made, new HashSet<>(), 10, possible, new HashSet<>());
    assertThat(possible).contains(shown);
  }

  private static void play(
      List<Made> made, Set<Integer> done, long value, Set<Long> ends, Set<Object> been) {
    if (!been.add(List.of(Set.copyOf(done), value))) {
      return;
    }
    if (done.size() == made.size()) {
      ends.add(value);
    }
    for (int i = 0; i < made.size(); i++) {
      if (!done.contains(i) && done.containsAll(made.get(i).past())) {
        long number = made.get(i).number();
        done.add(i);
        switch (made.get(i).call()) {
          case MAX -> play(made, done, Math.max(value, number), ends, been);
          case MIN -> play(made, done, Math.min(value, number), ends, been);
          default -> play(made, done, number, ends, been);
        }
        done.remove(i);
      }
    }
  }
}
