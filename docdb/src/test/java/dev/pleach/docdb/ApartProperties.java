package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.internal.mapping.Values;
import dev.pleach.docdb.internal.write.UpdateCall;
import dev.pleach.docdb.internal.write.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests that concurrent edits of one document by four devices converge to the same state, and that
 * the state preserves the invariants of the document.
 */
class ApartProperties {
  private static final int PEOPLE = 4;
  private static final Document INSERTED =
      json(
          "{'title':'milk','lists':['Home','Work'],"
              + "'steps':[{'n':0},{'n':1},{'n':2},{'n':3}]}");

  private static final List<String> SORTED =
      List.of(
          "{'$push':{'steps':{'$each':[],'$sort':{'n':1}}}}",
          "{'$push':{'steps':{'$each':[],'$sort':{'n':-1}}}}");

  private static final List<Value> PLACES =
      IntStream.rangeClosed(0, 9).mapToObj(ApartProperties::place).toList();

  private static Value place(int number) {
    return Values.of(List.of(number, number + 0.5));
  }

  private static long number(Value step) {
    return Document.of(((Value.MapValue) step).entries()).int64("n").orElse(-1);
  }

  /** An action that one device performs. */
  enum Call {
    HEAR,
    HEAR_SOME,
    DELETE,
    REPLACE,
    TICK,
    PLACE,
    PUSH,
    PULL,
    COLOUR,
    FADE,
    MOVE,
    MARK,
    SORT,
    MARK_SOME,
    SCORE;

    Writer.Change change(int number) {
      return switch (this) {
        case DELETE -> Writer.DELETION;
        case REPLACE -> Writer.replacement(INSERTED.with("title", "tea"));
        case PLACE -> Update.set("place", place(number))::apply;
        case PUSH -> Update.push("log", "entry " + number)::apply;
        case PULL -> Update.parse(json("{'$pull':{'log':'entry " + number + "'}}"))::apply;
        case COLOUR -> Update.parse(json("{'$addToSet':{'colours':" + number % 4 + "}}"))::apply;
        case FADE -> Update.parse(json("{'$pull':{'colours':" + number % 4 + "}}"))::apply;
        case MOVE -> Update.move("steps", number % 4, number % 3)::apply;
        case MARK -> Update.set("steps." + number % 4 + ".done", number)::apply;
        case SORT -> Update.parse(json(SORTED.get(number % 2)))::apply;
        case MARK_SOME ->
            new UpdateCall(
                Update.set("steps.$[step].seen", number),
                Filter.all(),
                UpdateOptions.defaults().withArrayFilters(Filter.gte("step.n", number % 4)),
                () -> 0);
        case SCORE ->
            Update.parse(
                    json("{'$push':{'best':{'$each':[" + number + "],'$sort':-1,'$slice':3}}}"))
                ::apply;
        default -> Update.set("done", number)::apply;
      };
    }
  }

  record Step(int who, Call call, int number) {}

  @Provide
  Arbitrary<List<Step>> histories() {
    return Combinators.combine(
            Arbitraries.integers().between(0, PEOPLE - 1),
            Arbitraries.of(Call.class),
            Arbitraries.integers().between(0, 9))
        .as(Step::new)
        .list()
        .ofMaxSize(50);
  }

  private static List<Copy> play(List<Step> steps, Random random) {
    List<Copy> people = IntStream.rangeClosed(1, PEOPLE).mapToObj(Copy::new).toList();
    for (Step step : steps) {
      Copy who = people.get(step.who());
      List<Block> told = people.get(step.number() % PEOPLE).blocks();
      switch (step.call()) {
        case HEAR -> who.takeAll(told, random);
        case HEAR_SOME -> who.takeAll(told.subList(0, random.nextInt(told.size() + 1)), random);
        default -> {
          Document before = who.shown();
          who.write(INSERTED, step.call().change(step.number()));
          if (before.get("steps").isPresent()) {
            checkIntention(step.call(), step.number(), before, who.shown());
          }
        }
      }
      checkSense(who);
    }
    return people;
  }

  /**
   * Checks that the writing device immediately sees the intended result, regardless of what other
   * devices have written to the list.
   */
  private static void checkIntention(Call call, int number, Document before, Document after) {
    List<Value> steps = new ArrayList<>(before.list("steps").orElseThrow());
    List<Value> log = new ArrayList<>(before.list("log").orElse(List.of()));
    switch (call) {
      case MOVE -> steps.add(number % 3, steps.remove(number % 4));
      case MARK -> {
        steps.set(number % 4, marked(steps.get(number % 4), "done", number));
      }
      case PUSH -> log.add(Value.of("entry " + number));
      case SORT -> {
        Comparator<Value> order = Comparator.comparing(ApartProperties::number);
        steps.sort(number % 2 == 0 ? order : order.reversed());
      }
      case MARK_SOME ->
          steps.replaceAll(step -> number(step) < number % 4 ? step : marked(step, "seen", number));
      default -> {
        return;
      }
    }
    assertThat(after.list("steps")).hasValue(steps);
    assertThat(after.list("log").orElse(List.of())).isEqualTo(log);
  }

  private static Value marked(Value step, String field, int number) {
    return Document.of(((Value.MapValue) step).entries()).with(field, number).toValue();
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void anyHistory_endsEqualAndWhole(@ForAll("histories") List<Step> steps, @ForAll long seed) {
    Random random = new Random(seed);
    List<Copy> people = play(steps, random);
    for (Copy other : people) {
      people.get(0).takeAll(other.blocks(), random);
    }
    Copy first = people.get(0);
    byte[] state = first.now().canonicalBytes();
    assertThat(first.replayed().canonicalBytes()).isEqualTo(state);
    checkSense(first);
    for (Copy other : people.subList(1, PEOPLE)) {
      other.takeAll(first.blocks(), random);
      assertThat(other.now().canonicalBytes()).isEqualTo(state);
    }
  }

  private static void checkSense(Copy copy) {
    if (copy.now().exists()) {
      Document shown = copy.shown();
      assertThat(copy.now().toValue()).isEqualTo(shown.toValue());
      assertThat(shown.text("title").orElse("lost")).isIn("milk", "tea");
      assertThat(shown.get("lists")).isEqualTo(INSERTED.get("lists"));
      shown.get("place").ifPresent(place -> assertThat(place).isIn(PLACES));
      assertThat(shown.list("colours").orElse(List.of())).doesNotHaveDuplicates();
      assertThat(shown.list("steps").orElseThrow().stream().map(ApartProperties::number))
          .containsExactlyInAnyOrder(0L, 1L, 2L, 3L);
    }
  }
}
