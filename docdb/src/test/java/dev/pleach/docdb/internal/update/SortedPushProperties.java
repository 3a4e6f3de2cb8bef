package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.PackageAccess.changeOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.SimulatedReplica;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.write.CollectionWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

/** Tests that {@code $push} with {@code $sort} gives the same result as sorting the entire list. */
class SortedPushProperties {
  @Provide
  Arbitrary<List<Integer>> numbers() {
    return Arbitraries.integers().between(0, 9).list().ofMaxSize(9);
  }

  private static Value pushOperand(List<Integer> added, int direction, int position, int slice) {
    return ValueConverter.of(
        Map.of("$each", added, "$sort", direction, "$position", position, "$slice", slice));
  }

  private static List<Value> expected(
      List<Integer> existing, List<Integer> added, int direction, int slice) {
    List<Value> all = new ArrayList<>();
    existing.forEach(number -> all.add(Value.of((long) number)));
    added.forEach(number -> all.add(Value.of((long) number)));
    Comparator<Value> order = ValueOrder.INSTANCE;
    all.sort(direction > 0 ? order : order.reversed());
    int size = all.size();
    return slice < 0
        ? all.subList(Math.max(0, size + slice), size)
        : all.subList(0, Math.min(size, slice));
  }

  @Property(tries = 1_000, edgeCases = EdgeCasesMode.NONE)
  void push_anyListAndValues_equalsSortingEntireList(
      @ForAll("numbers") List<Integer> existing,
      @ForAll("numbers") List<Integer> added,
      @ForAll boolean isAscending,
      @ForAll @IntRange(min = -9, max = 9) int position,
      @ForAll @IntRange(min = -12, max = 12) int slice) {
    int direction = isAscending ? 1 : -1;
    SimulatedReplica copy = new SimulatedReplica(1);
    copy.write(Document.of("list", existing), CollectionWriter.DELETION);
    Document update =
        Document.of("$push", Map.of("list", pushOperand(added, direction, position, slice)));
    copy.write(Document.EMPTY, changeOf(Update.parse(update)));
    assertThat(copy.document().list("list")).hasValue(expected(existing, added, direction, slice));
  }

  /**
   * Elements that keep their position cause no writes, and therefore cannot conflict with
   * concurrent edits.
   */
  @Property(tries = 200, edgeCases = EdgeCasesMode.NONE)
  void push_nothingAddedToSortedList_writesNoBlock(@ForAll("numbers") List<Integer> existing) {
    SimulatedReplica copy = new SimulatedReplica(1);
    copy.write(Document.of("list", existing.stream().sorted().toList()), CollectionWriter.DELETION);
    int blocks = copy.blocks().size();
    Document update = Document.of("$push", Map.of("list", pushOperand(List.of(), 1, 0, 99)));
    copy.write(Document.EMPTY, changeOf(Update.parse(update)));
    assertThat(copy.blocks()).hasSize(blocks);
  }
}
