package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DocumentArbitraries;
import dev.pleach.docdb.SimulatedReplica;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.SetLists;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that {@link DocumentPatch} merges the changes that were made in separate copies of a
 * document.
 */
class DocumentPatchTest {
  private final Random random = new Random(1);
  private final SimulatedReplica alice = new SimulatedReplica(1);
  private final SimulatedReplica bob = new SimulatedReplica(2);

  private static void applyPatch(SimulatedReplica replica, Document original, Document changed) {
    SetLists sets = new SetLists();
    changed.get("set").ifPresent(sets::add);
    DocumentPatch patch =
        new DocumentPatch(original, changed, sets, List.of(), changed::equals, _ -> true);
    replica.write(json("{}"), (editor, now, stored) -> patch.apply(editor, now, stored, stored));
  }

  private void sync() {
    alice.receiveAll(bob.blocks(), random);
    bob.receiveAll(alice.blocks(), random);
    assertThat(alice.document()).isEqualTo(bob.document());
  }

  private static final String CASES =
      """
      1                 | 2                 | 1                 | 2
      {'a':1,'b':1}     | {'a':2,'b':1}     | {'a':1,'c':3}     | {'a':2,'c':3}
      ['a','b']         | ['a','b','x']     | ['a','b','y']     | ['a','b','x','y']
      ['a','b','c']     | ['b','c']         | ['a','b','y','c'] | ['b','y','c']
      ['a','b']         | ['x','a','b']     | ['a']             | ['x','a']
      [{'t':1,'d':0},5] | [{'t':1,'d':1},5] | [{'t':2,'d':0},5] | [{'t':2,'d':1},5]
      [{'t':1},{'t':2}] | [{'t':2}]         | [{'t':1},{'t':3}] | [{'t':3}]
      []                | ['x']             | []                | ['x']
      ['a','b','c']     | ['c','a','b']     | ['c','a','b']     | ['c','a','b']
      [{'t':1},{'t':2}] | [{'t':2},{'t':1}] | [{'t':1},{'t':2,'d':3}] | [{'t':2,'d':3},{'t':1}]
      """;

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = CASES)
  void apply_twoConcurrentPatches_mergesBoth(
      String before, String one, String other, String after) {
    Document original = json("{'_id':1,'f':" + before + "}");
    Document expected = json("{'_id':1,'f':" + after + "}");
    alice.write(original, (editor, now, _) -> {});
    sync();
    applyPatch(alice, original, json("{'_id':1,'f':" + one + "}"));
    applyPatch(bob, original, json("{'_id':1,'f':" + other + "}"));
    sync();
    assertThat(sorted(alice.document())).isEqualTo(sorted(expected));
  }

  /**
   * Sorts the list in a document, because the order of two elements that were concurrently inserted
   * at the same position is arbitrary.
   */
  private static Object sorted(Document document) {
    return document
        .list("f")
        .<Object>map(list -> list.stream().sorted(DocumentOrder.INSTANCE).toList())
        .orElse(document);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "['a','b'] | ['a','b','c'] | ['a','b','x'] | ['a','b','x','c']",
        "['a','b'] | ['a','c']     | ['a']         | ['a','c']",
        "['a','b'] | ['a','c']     | ['a','x']     | ['a','x','c']",
        "['a','b'] | ['b']         | ['a','x']     | ['x']",
        "['a','b'] | 5             | ['a','x']     | ['a','x']",
      })
  void apply_patchFromStaleCopy_preservesOtherWrites(
      String original, String now, String changed, String after) {
    alice.write(json("{'f':" + now + "}"), (editor, state, _) -> {});
    applyPatch(alice, json("{'f':" + original + "}"), json("{'f':" + changed + "}"));
    assertThat(alice.document()).isEqualTo(json("{'_id':1,'f':" + after + "}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "['a'] | ['a','x'] | ['a','x'] | ['a','x']",
        "['a'] | ['x']     | ['a','y'] | ['x','y']",
        "[]    | ['x']     | ['y','x'] | ['x','y']",
      })
  void apply_concurrentPatchesOfSet_containsEachMemberOnce(
      String before, String one, String other, String after) {
    Document original = json("{'set':" + before + "}");
    alice.write(original, (editor, now, _) -> {});
    sync();
    applyPatch(alice, original, json("{'set':" + one + "}"));
    applyPatch(bob, original, json("{'set':" + other + "}"));
    sync();
    assertThat(alice.document().list("set").orElseThrow())
        .containsExactlyInAnyOrderElementsOf(json("{'f':" + after + "}").list("f").orElseThrow());
  }

  @Provide
  Arbitrary<Document> documents() {
    return DocumentArbitraries.documents();
  }

  @Property(tries = 2_000, edgeCases = EdgeCasesMode.NONE)
  @Tag("long")
  void apply_patchFromCurrentState_producesChangedDocument(
      @ForAll("documents") Document before, @ForAll("documents") Document after) {
    SimulatedReplica copy = new SimulatedReplica(1);
    copy.write(before, (editor, now, original) -> {});
    applyPatch(copy, before, after);
    assertThat(copy.document()).isEqualTo(after.with("_id", Value.of(1L)));
  }
}
