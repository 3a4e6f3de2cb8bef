package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static dev.pleach.docdb.PackageAccess.changeOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.SimulatedReplica;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.write.CollectionWriter;
import dev.pleach.docdb.internal.write.Replacement;
import dev.pleach.docdb.internal.write.UpdateCall;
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
class ConcurrentEditProperties {
  private static final int DEVICE_COUNT = 4;
  private static final Document INSERTED =
      json(
          "{'title':'milk','lists':['Home','Work'],"
              + "'steps':[{'n':0},{'n':1},{'n':2},{'n':3}]}");

  private static final List<String> SORT_UPDATES =
      List.of(
          "{'$push':{'steps':{'$each':[],'$sort':{'n':1}}}}",
          "{'$push':{'steps':{'$each':[],'$sort':{'n':-1}}}}");

  private static final List<Value> PLACES =
      IntStream.rangeClosed(0, 9).mapToObj(ConcurrentEditProperties::place).toList();

  private static Value place(int number) {
    return ValueConverter.of(List.of(number, number + 0.5));
  }

  private static long number(Value step) {
    return Document.of(((Value.MapValue) step).entries()).int64("n").orElse(-1);
  }

  /** An action that one device performs. */
  enum Call {
    RECEIVE_ALL,
    RECEIVE_SOME,
    DELETE,
    REPLACE,
    SET_DONE,
    SET_PLACE,
    PUSH,
    PULL,
    ADD_COLOUR,
    REMOVE_COLOUR,
    MOVE,
    MARK_STEP,
    SORT,
    MARK_MATCHING_STEPS,
    PUSH_SCORE;

    CollectionWriter.Change change(int number) {
      return switch (this) {
        case DELETE -> CollectionWriter.DELETION;
        case REPLACE -> Replacement.of(INSERTED.with("title", "tea"));
        case SET_PLACE -> changeOf(Update.set("place", place(number)));
        case PUSH -> changeOf(Update.push("log", "entry " + number));
        case PULL -> changeOf(Update.parse(json("{'$pull':{'log':'entry " + number + "'}}")));
        case ADD_COLOUR ->
            changeOf(Update.parse(json("{'$addToSet':{'colours':" + number % 4 + "}}")));
        case REMOVE_COLOUR ->
            changeOf(Update.parse(json("{'$pull':{'colours':" + number % 4 + "}}")));
        case MOVE -> changeOf(Update.move("steps", number % 4, number % 3));
        case MARK_STEP -> changeOf(Update.set("steps." + number % 4 + ".done", number));
        case SORT -> changeOf(Update.parse(json(SORT_UPDATES.get(number % 2))));
        case MARK_MATCHING_STEPS ->
            new UpdateCall(
                Update.set("steps.$[step].seen", number),
                Filter.all(),
                UpdateOptions.defaults().withArrayFilters(Filter.gte("step.n", number % 4)),
                () -> 0,
                (old, replacement) -> replacement);
        case PUSH_SCORE ->
            changeOf(
                Update.parse(
                    json("{'$push':{'best':{'$each':[" + number + "],'$sort':-1,'$slice':3}}}")));
        default -> changeOf(Update.set("done", number));
      };
    }
  }

  record Step(int who, Call call, int number) {}

  @Provide
  Arbitrary<List<Step>> histories() {
    return Combinators.combine(
            Arbitraries.integers().between(0, DEVICE_COUNT - 1),
            Arbitraries.of(Call.class),
            Arbitraries.integers().between(0, 9))
        .as(Step::new)
        .list()
        .ofMaxSize(50);
  }

  private static List<SimulatedReplica> runSteps(List<Step> steps, Random random) {
    List<SimulatedReplica> devices =
        IntStream.rangeClosed(1, DEVICE_COUNT).mapToObj(SimulatedReplica::new).toList();
    for (Step step : steps) {
      SimulatedReplica who = devices.get(step.who());
      List<Block> remoteBlocks = devices.get(step.number() % DEVICE_COUNT).blocks();
      switch (step.call()) {
        case RECEIVE_ALL -> who.receiveAll(remoteBlocks, random);
        case RECEIVE_SOME ->
            who.receiveAll(
                remoteBlocks.subList(0, random.nextInt(remoteBlocks.size() + 1)), random);
        default -> {
          Document before = who.document();
          who.write(INSERTED, step.call().change(step.number()));
          if (before.get("steps").isPresent()) {
            checkIntention(step.call(), step.number(), before, who.document());
          }
        }
      }
      checkInvariants(who);
    }
    return devices;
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
      case MARK_STEP -> {
        steps.set(number % 4, withField(steps.get(number % 4), "done", number));
      }
      case PUSH -> log.add(Value.of("entry " + number));
      case SORT -> {
        Comparator<Value> order = Comparator.comparing(ConcurrentEditProperties::number);
        steps.sort(number % 2 == 0 ? order : order.reversed());
      }
      case MARK_MATCHING_STEPS ->
          steps.replaceAll(
              step -> number(step) < number % 4 ? step : withField(step, "seen", number));
      default -> {
        return;
      }
    }
    assertThat(after.list("steps")).hasValue(steps);
    assertThat(after.list("log").orElse(List.of())).isEqualTo(log);
  }

  private static Value withField(Value step, String field, int number) {
    return Document.of(((Value.MapValue) step).entries()).with(field, number).toValue();
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void anyHistory_convergesAndPreservesInvariants(
      @ForAll("histories") List<Step> steps, @ForAll long seed) {
    Random random = new Random(seed);
    List<SimulatedReplica> devices = runSteps(steps, random);
    for (SimulatedReplica other : devices) {
      devices.get(0).receiveAll(other.blocks(), random);
    }
    SimulatedReplica first = devices.get(0);
    byte[] state = first.snapshot().canonicalBytes();
    assertThat(first.replay().canonicalBytes()).isEqualTo(state);
    checkInvariants(first);
    for (SimulatedReplica other : devices.subList(1, DEVICE_COUNT)) {
      other.receiveAll(first.blocks(), random);
      assertThat(other.snapshot().canonicalBytes()).isEqualTo(state);
    }
  }

  private static void checkInvariants(SimulatedReplica copy) {
    if (copy.snapshot().exists()) {
      Document visible = copy.document();
      assertThat(copy.snapshot().toValue()).isEqualTo(visible.toValue());
      assertThat(visible.text("title").orElse("lost")).isIn("milk", "tea");
      assertThat(visible.get("lists")).isEqualTo(INSERTED.get("lists"));
      visible.get("place").ifPresent(place -> assertThat(place).isIn(PLACES));
      assertThat(visible.list("colours").orElse(List.of())).doesNotHaveDuplicates();
      assertThat(visible.list("steps").orElseThrow().stream().map(ConcurrentEditProperties::number))
          .containsExactlyInAnyOrder(0L, 1L, 2L, 3L);
    }
  }
}
