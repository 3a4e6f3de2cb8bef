package dev.pleach.verification.laws;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.block.Block;
import dev.pleach.testkit.arbitraries.Change;
import dev.pleach.testkit.arbitraries.DocumentShape;
import dev.pleach.testkit.arbitraries.Edit;
import dev.pleach.testkit.arbitraries.Histories;
import dev.pleach.testkit.arbitraries.History;
import dev.pleach.testkit.arbitraries.Payloads;
import dev.pleach.testkit.arbitraries.Step;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;

/** Tests that a copy of a document state equals the original and is independent of it. */
@Tag("long")
@Tag("extended")
class DocumentCopyTest {
  /**
   * A history with its root type. If the root itself is a list or a text, concurrent edits collide
   * in the root.
   */
  record Case(DocumentCrdt documents, History<Payload> history) {}

  @Provide
  Arbitrary<Case> cases() {
    return Arbitraries.of(ContainerType.MAP, ContainerType.LIST, ContainerType.TEXT)
        .flatMap(
            root -> {
              DocumentCrdt documents = new DocumentCrdt(root);
              return Histories.scripts(changes(root), 40).map(script -> play(documents, script));
            });
  }

  private static Arbitrary<Change<DocumentState, Payload>> changes(ContainerType root) {
    Arbitrary<Change<DocumentState, Payload>> raw =
        Payloads.payloads(Payloads.ops(Payloads.containers()), 4).map(Change::of);
    return Arbitraries.frequencyOf(Tuple.of(4, Edit.edits(root)), Tuple.of(1, raw));
  }

  private static Case play(DocumentCrdt documents, List<Step<DocumentState, Payload>> script) {
    History<Payload> history = new History<>();
    Histories.play(documents, script, Payload::opCount, Payload::bytes).forEach(history::pull);
    return new Case(documents, history);
  }

  @Property(tries = 200, edgeCases = EdgeCasesMode.NONE)
  void copy_isEqualAndIndependent(@ForAll("cases") Case testCase, @ForAll long seed) {
    check(testCase, seed);
  }

  @Property(tries = 20)
  void copy_longDocument_isEqualAndIndependent(@ForAll DocumentShape shape, @ForAll long seed) {
    check(new Case(DocumentCrdt.MAP, shape.history(100, 3, seed)), seed);
  }

  private static void check(Case testCase, long seed) {
    Random random = new Random(seed);
    List<Block> blocks = testCase.history().shuffled(random);
    int first = random.nextInt(blocks.size() + 1);
    int second = first + random.nextInt(blocks.size() - first + 1);
    List<EventGraph<Payload>> graphs =
        Stream.of(first, second, blocks.size())
            .map(end -> testCase.history().graph(blocks.subList(0, end)))
            .toList();

    DocumentState original = testCase.documents().replay(graphs.get(0));
    if (random.nextBoolean()) {
      original.snapshot(); // Fills the snapshot cache, which is copied with the rest.
    }
    DocumentState copy = original.copy();
    DocumentState untouched = copy.copy();
    // Compares field by field, because a field that the copy omits may matter only for rare
    // documents.
    assertThat(copy)
        .usingRecursiveComparison()
        .ignoringFields("run", "fieldRun") // Buffers for the last decoded op.
        .ignoringFieldsMatchingRegexes(".*\\.(scratch|targetPairs)")
        .withComparatorForType(StringBuilder::compareTo, StringBuilder.class)
        .isEqualTo(original);
    for (int step = 1; step < graphs.size(); step++) {
      for (DocumentState state : List.of(copy, original)) {
        testCase.documents().advance(state, graphs.get(step), graphs.get(step - 1).size());
        expectReplayed(testCase, state, graphs.get(step));
      }
      expectReplayed(testCase, untouched, graphs.get(0));
    }
    testCase.documents().advance(untouched, graphs.get(2), graphs.get(0).size());
    expectReplayed(testCase, untouched, graphs.get(2));
  }

  private static void expectReplayed(
      Case testCase, DocumentState state, EventGraph<Payload> graph) {
    DocumentCrdt documents = testCase.documents();
    assertThat(documents.canonicalBytes(state))
        .isEqualTo(documents.canonicalBytes(documents.replay(graph)));
  }
}
