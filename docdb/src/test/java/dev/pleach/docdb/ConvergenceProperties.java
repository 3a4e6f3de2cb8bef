package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests that two nodes have byte-identical state after they sync, whatever they have written
 * concurrently.
 */
class ConvergenceProperties {
  private static final Value SORTED_PUSH =
      Document.parse("{\"$each\":[2,1,\"x\"],\"$sort\":1}").toValue();
  private static final Value SORTED_AND_SLICED_PUSH =
      Document.parse("{\"$each\":[3],\"$sort\":-1,\"$slice\":2}").toValue();

  /** One step of a history: either a write by one of the two nodes, or a sync of both nodes. */
  record Step(int who, String call, int id, Value operand) {
    void run(NodePair pair) {
      Collection collection = who == 0 ? pair.aliceCollection() : pair.bobCollection();
      Filter filter = Filter.eq("_id", id);
      try {
        switch (call) {
          case "insert" -> collection.insertOne(fields().with("_id", id));
          case "replace" ->
              collection.replaceOne(filter, fields().without("_id"), UpdateOptions.upsert());
          case "delete" -> collection.deleteOne(filter);
          case "meet" -> pair.sync();
          default -> collection.updateOne(filter, Update.parse(Document.of(call, operand)));
        }
      } catch (DuplicateIdException | InvalidQueryException e) {
        // A rejected call has no effect, and the other node never receives anything from the call.
      }
    }

    private Document fields() {
      return Document.of(((Value.MapValue) operand).entries());
    }
  }

  @Provide
  Arbitrary<List<Step>> histories() {
    Arbitrary<String> calls =
        Arbitraries.of(
            "insert",
            "insert",
            "replace",
            "delete",
            "meet",
            "$set",
            "$set",
            "$unset",
            "$inc",
            "$push",
            "$push",
            "$addToSet",
            "$editText",
            "$editText",
            "$min",
            "$currentDate",
            "$mul");
    return calls
        .flatMap(
            call ->
                Combinators.combine(Arbitraries.of(0, 1), Arbitraries.of(1, 2, 3), operands(call))
                    .as((who, id, operand) -> new Step(who, call, id, operand)))
        .list()
        .ofMinSize(10)
        .ofMaxSize(60);
  }

  private static Arbitrary<Value> operands(String call) {
    return switch (call) {
      case "$inc", "$mul" -> singleFieldOperand(Value.of(1L), Value.of(-2L), Value.of(0.5));
      case "$editText" ->
          singleFieldOperand(
              Value.of("a text"),
              Document.of("$at", 1).with("$delete", 1).with("$insert", "xy").toValue(),
              Value.of(
                  List.of(
                      Document.of("insert", "w").toValue(),
                      Document.parse("{\"retain\":2,\"attributes\":{\"bold\":true}}").toValue())));
      case "$currentDate" -> singleFieldOperand(Value.of(true));
      case "$push" ->
          Arbitraries.oneOf(
              DocumentArbitraries.maps(2), singleFieldOperand(SORTED_PUSH, SORTED_AND_SLICED_PUSH));
      default -> DocumentArbitraries.maps(2);
    };
  }

  private static Arbitrary<Value> singleFieldOperand(Value... values) {
    return Arbitraries.maps(Arbitraries.of("a", "b", "b.a", "a.$[]"), Arbitraries.of(values))
        .ofMinSize(1)
        .ofMaxSize(1)
        .map(map -> Value.of(map));
  }

  @Property(tries = 40, edgeCases = EdgeCasesMode.NONE)
  void anyHistory_converges(@ForAll("histories") List<Step> steps) {
    try (NodePair pair = new NodePair()) {
      steps.forEach(step -> step.run(pair));
      pair.sync();
    }
  }
}
