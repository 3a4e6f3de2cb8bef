package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests that purges do not change how a document merges. A purged history is compared with its
 * twin, which has the same blocks and no purges. {@link PurgeHistory} also asserts after each purge
 * that the state is unchanged.
 */
class PurgeLawTest {
  @Property(tries = 500)
  @Tag("long")
  void merge_ofConcurrentHistory_equalsTwinUnlessContentIsMissing(@ForAll long seed) {
    checkAgainstTwin(new PurgeHistory(seed, false));
  }

  @Example
  void merge_nullWinsOverIncompleteStringAndObject_showsTheNull() {
    PurgeHistory history = new PurgeHistory(-715_918, false);
    assertThat(checkAgainstTwin(history)).isTrue();
    Value shown = history.merge(history.allMasks()).snapshot().toValue();
    assertThat(((Value.MapValue) shown).entries()).containsEntry("a", Value.NULL);
  }

  @Example
  void merge_boundThatWonAgainstAPurgedString_isAConflict() {
    assertThat(checkAgainstTwin(new PurgeHistory(-26_514, false))).isTrue();
  }

  /** Returns true if the history, with all its masks, lacks purged content. */
  static boolean checkAgainstTwin(PurgeHistory history) {
    checkAgainstTwin(history, history.someMasks());
    return checkAgainstTwin(history, history.allMasks());
  }

  private static boolean checkAgainstTwin(PurgeHistory history, Map<Cid, PurgeMask> masks) {
    DocumentSnapshot twin = history.merge(Map.of()).snapshot();
    DocumentState purged = history.merge(masks);
    if (!purged.lacksPurgedContent()) {
      assertSameState(purged.snapshot(), twin, history);
      return false;
    }
    assertThat(history.hasRevocation() || history.hasEditConcurrentWithPurge())
        .withFailMessage(() -> "content is missing without a cause in " + history)
        .isTrue();
    Set<Integer> remaining = remainingItems(history, masks);
    // A later mask may blank the key of a value that only an omitted, earlier mask blanks.
    Set<Integer> neverPurged = remainingItems(history, history.allMasks());
    List<String> shown = editedStrings(purged.snapshot());
    for (String string : editedStrings(twin)) {
      String expected = replacePurgedLetters(string, remaining);
      if (expected.codePoints().anyMatch(neverPurged::contains)) {
        assertThat(shown)
            .withFailMessage(
                () -> expected + " is not in " + describe(purged.snapshot(), twin, history))
            .contains(expected);
      }
    }
    nodesOf(purged.snapshot().root())
        .forEach(node -> assertIncompleteStringsAreLast(node, history));
    return true;
  }

  private static Set<Integer> remainingItems(PurgeHistory history, Map<Cid, PurgeMask> masks) {
    Set<Integer> remaining = new HashSet<>();
    for (Cid block : history.blocks.keySet()) {
      remaining.addAll(UniqueEdits.itemsOf(history.payload(block, masks)));
    }
    return remaining;
  }

  /** Returns the texts and strings, except for those that can occur in several places. */
  private static List<String> editedStrings(DocumentSnapshot state) {
    return nodesOf(state.root()).stream()
        .filter(node -> node.type() == ContainerType.TEXT || node.type() == ContainerType.REGISTER)
        .flatMap(node -> node.conflicts().stream())
        .filter(Value.Text.class::isInstance)
        .map(value -> ((Value.Text) value).value())
        .filter(string -> string.codePoints().noneMatch(UniqueEdits::isReused))
        .toList();
  }

  private static String replacePurgedLetters(String string, Set<Integer> remaining) {
    StringBuilder replaced = new StringBuilder();
    string.codePoints().forEach(c -> replaced.appendCodePoint(remaining.contains(c) ? c : 0xfffd));
    return replaced.toString();
  }

  private static void assertIncompleteStringsAreLast(Node node, PurgeHistory history) {
    for (Node.Slot slot : slotsOf(node)) {
      List<Value> values = slot.conflicts().stream().filter(v -> !v.equals(Value.NULL)).toList();
      assertThat(
              values.isEmpty()
                  || !isIncomplete(slot.conflicts().get(0))
                  || values.stream().allMatch(PurgeLawTest::isIncomplete))
          .withFailMessage(() -> "an incomplete string wins among " + values + " in " + history)
          .isTrue();
    }
  }

  private static boolean isIncomplete(Value value) {
    return value instanceof Value.Text text && text.value().indexOf(0xfffd) >= 0;
  }

  @Property(tries = 100)
  void merge_ofLinearHistory_equalsTwin(@ForAll long seed) {
    PurgeHistory history = new PurgeHistory(seed, true);
    assertThat(checkAgainstTwin(history)).isFalse();
  }

  @Property(tries = 200)
  void merge_inAnyOrderAndBatches_converges(@ForAll long seed) {
    checkConvergence(new PurgeHistory(seed, false));
  }

  static void checkConvergence(PurgeHistory history) {
    Random random = history.random;
    Map<Cid, PurgeMask> masks = random.nextBoolean() ? history.allMasks() : history.someMasks();
    boolean isMarking = random.nextInt(4) == 0;
    DocumentState expected = emptyState(history, isMarking);
    history.crdt.advance(
        expected, history.graph(history.blocks.values(), masks, history::counts), 0);
    Map<Cid, Block> stored = new HashMap<>();
    for (Block block : history.blocks.values()) {
      Payload payload = history.payload(block.cid(), masks);
      stored.put(block.cid(), payload.isPurged() ? openedStub(block, payload) : block);
    }
    EventGraph<Payload> graph = new EventGraph<>(cid -> Payload.of(stored.get(cid)));
    DocumentState state = emptyState(history, isMarking);
    for (Block original : history.shuffledBlocks()) {
      Block block = stored.get(original.cid());
      graph.append(block, Payload.of(block), history.counts(block));
      if (random.nextInt(3) > 0) {
        history.crdt.advance(state, graph, state.eventCount());
      }
      switch (random.nextInt(8)) {
        case 0 -> state = state.copy();
        case 1 -> graph = graph.copy();
        case 2 -> graph.releaseOps();
        case 3 -> state.lacksPurgedContent();
        default -> state.snapshot();
      }
    }
    history.crdt.advance(state, graph, state.eventCount());
    assertSameState(state.snapshot(), expected.snapshot(), history);
    assertThat(state.lacksPurgedContent()).isEqualTo(expected.lacksPurgedContent());
  }

  private static DocumentState emptyState(PurgeHistory history, boolean isMarking) {
    return isMarking
        ? DocumentState.markingPurgedValues(history.crdt.rootType())
        : history.crdt.empty();
  }

  @Property(tries = 100)
  void blank_withTwoMasks_equalsBlankWithTheirUnion(@ForAll long seed) {
    checkMasks(new PurgeHistory(seed, false));
  }

  static void checkMasks(PurgeHistory history) {
    Map<Cid, PurgeMask> first = history.someMasks();
    Map<Cid, PurgeMask> second = history.someMasks();
    for (Block block : history.blocks.values()) {
      checkUnion(
          block,
          first.getOrDefault(block.cid(), PurgeMask.NONE),
          second.getOrDefault(block.cid(), PurgeMask.NONE));
    }
  }

  private static void checkUnion(Block block, PurgeMask first, PurgeMask second) {
    PurgeMask union = first.union(second);
    assertThat(union).isEqualTo(second.union(first));
    assertThat(union.containsAll(first) && union.containsAll(second)).isTrue();
    assertThat(first.containsAll(second)).isEqualTo(union.equals(first));
    assertThat(PurgeMask.read(ByteBuffer.wrap(union.toBytes()))).isEqualTo(union);
    Payload once = Payload.of(block).blank(Replica.DOCUMENT, union);
    Payload received =
        Payload.of(openedStub(block, Payload.of(block).blank(Replica.DOCUMENT, first)));
    assertThat(received.blank(Replica.DOCUMENT, second)).isEqualTo(once);
    assertThat(Payload.of(openedStub(block, once))).isEqualTo(once);
    assertThat(once.opCount()).isEqualTo(block.opCount());
  }

  @Property(tries = 200)
  void blank_ofArbitraryOpsWithArbitraryMasks_dependsOnlyOnTheUnion(@ForAll long seed) {
    Random random = new Random(seed);
    Block block = Replica.map(1).commit(Payload.of(new RandomOps(random).ops()));
    checkUnion(block, randomMask(random, block.opCount()), randomMask(random, block.opCount()));
  }

  @Property(tries = 100)
  void merge_ofForgedStubs_convergesWithoutThrowing(@ForAll long seed) {
    checkForgedStubs(new PurgeHistory(seed, false));
  }

  static void checkForgedStubs(PurgeHistory history) {
    Map<Cid, Payload> forged = new HashMap<>();
    for (Block block : history.blocks.values()) {
      forged.put(block.cid(), forge(history.random, block));
    }
    boolean isMarking = history.random.nextBoolean();
    List<DocumentSnapshot> results = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      EventGraph<Payload> graph = new EventGraph<>();
      DocumentState state = emptyState(history, isMarking);
      for (Block block : history.shuffledBlocks()) {
        graph.append(block, forged.get(block.cid()), history.counts(block));
        history.crdt.advance(state, graph, state.eventCount()).snapshot();
      }
      state.lacksPurgedContent();
      DeadContent dead = new DeadContent(history.crdt.rootType(), graph);
      dead.retain(state);
      for (int event = 0; event < graph.size(); event++) {
        graph.op(event).blank(Replica.DOCUMENT, dead.of(event, graph.op(event)));
      }
      results.add(state.snapshot());
    }
    assertSameState(results.get(0), results.get(1), history);
  }

  /** Returns a payload with an arbitrary mask, with a mask of other ops, or with a changed byte. */
  private static Payload forge(Random random, Block block) {
    PurgeMask mask = randomMask(random, block.opCount());
    Payload blanked = Payload.of(block).blank(Replica.DOCUMENT, mask);
    byte[] changed = wireForm(mask, blanked);
    changed[random.nextInt(changed.length)] = (byte) random.nextInt(256);
    return switch (random.nextInt(6)) {
      case 0 -> blanked;
      case 1 -> Payload.of(openedStub(block, wireForm(mask, Payload.of(block))));
      case 2 -> Payload.of(openedStub(block, changed));
      default -> Payload.of(block);
    };
  }

  private static PurgeMask randomMask(Random random, int opCount) {
    PurgeMask.Builder mask = new PurgeMask.Builder();
    for (int op = 0; op <= opCount; op++) {
      int from = random.nextInt(3);
      switch (random.nextInt(4)) {
        case 0 -> mask.addOp(op);
        case 1 -> mask.addCharacters(op, from, from + 1 + random.nextInt(3));
        default -> {}
      }
    }
    for (int name = 0; name < 4; name++) {
      if (random.nextInt(3) == 0) {
        mask.addName(name);
      }
    }
    return mask.build();
  }

  @Property(tries = 200)
  @Tag("long")
  void purge_ofAnyState_leavesNoDeadItem(@ForAll long seed) {
    checkCompleteness(new PurgeHistory(seed, false));
  }

  /**
   * A write under a bound, a field under a losing object and a value under a purged key are live
   * although they are not shown. Histories with such content are checked only after the document
   * has been cleared.
   */
  static void checkCompleteness(PurgeHistory history) {
    for (PurgeHistory.Purge purge : history.purges) {
      List<Node> nodes =
          purge.retained().stream().flatMap(state -> nodesOf(state.root()).stream()).toList();
      if (!history.hasBounds
          && !purge.lacksContent()
          && nodes.stream().noneMatch(PurgeLawTest::hidesFields)) {
        Set<Integer> left = itemsAfter(purge);
        nodes.forEach(node -> left.removeAll(UniqueEdits.itemsOf(node.canonical())));
        nodes.forEach(node -> left.removeAll(itemsOfInsertionMarks(node)));
        assertThat(left).withFailMessage(() -> left + " remain in " + history).isEmpty();
      }
    }
    if (!history.hasRevocation()) {
      history.editAndPurge(DocumentEditor::clear);
      Set<Integer> left = itemsAfter(history.purges.get(history.purges.size() - 1));
      assertThat(left).withFailMessage(() -> left + " remain at the end of " + history).isEmpty();
    }
  }

  private static boolean hidesFields(Node node) {
    return node instanceof Node.OfMap map && !map.hidden().isEmpty();
  }

  private static Set<Integer> itemsAfter(PurgeHistory.Purge purge) {
    Set<Integer> items = new HashSet<>();
    purge
        .merged()
        .forEach(
            (block, payload) -> {
              PurgeMask mask = purge.masks().getOrDefault(block, PurgeMask.NONE);
              items.addAll(UniqueEdits.itemsOf(payload.blank(Replica.DOCUMENT, mask)));
            });
    return items;
  }

  private static Set<Integer> itemsOfInsertionMarks(Node node) {
    Stream<Node.OfText> texts =
        node instanceof Node.OfRegister register
            ? register.edited().values().stream()
            : Stream.of(node).filter(Node.OfText.class::isInstance).map(Node.OfText.class::cast);
    return UniqueEdits.itemsOf(
        Value.of(
            texts
                .flatMap(text -> text.marks().all().stream())
                .map(span -> (Value) Value.of(span.marks()))
                .toList()));
  }

  /** Returns a node and its descendants, including those that lost a conflict. */
  private static List<Node> nodesOf(Node root) {
    List<Node> all = new ArrayList<>(List.of(root));
    for (int i = 0; i < all.size(); i++) {
      Node node = all.get(i);
      slotsOf(node).forEach(slot -> all.addAll(slot.candidates()));
      if (node instanceof Node.OfTree tree) {
        tree.items().forEach(item -> all.add(item.fields));
      } else if (node instanceof Node.OfMap || node instanceof Node.OfList) {
        all.addAll(node.losers());
      }
    }
    return all;
  }

  private static List<Node.Slot> slotsOf(Node node) {
    if (node instanceof Node.OfMap map) {
      return List.copyOf(map.slots().values());
    }
    return node instanceof Node.OfList list ? list.slots() : List.of();
  }

  static void assertSameState(DocumentSnapshot actual, DocumentSnapshot expected, Object history) {
    assertThat(actual.canonicalBytes())
        .withFailMessage(() -> describe(actual, expected, history))
        .isEqualTo(expected.canonicalBytes());
  }

  private static String describe(DocumentSnapshot actual, DocumentSnapshot other, Object history) {
    return actual.root().canonical() + "\ninstead of " + other.root().canonical() + "\n" + history;
  }

  /** Returns the block as a device reads the block after a purge. */
  static Block openedStub(Block original, Payload purged) {
    return openedStub(original, wireForm(purged.mask(), purged));
  }

  private static Block openedStub(Block original, byte[] payload) {
    return original.toStub().opened(original.fields().withPayload(Block.TYPE_STUB, payload));
  }

  private static byte[] wireForm(PurgeMask mask, Payload payload) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(mask.toBytes());
    out.writeBytes(payload.bytes());
    return out.toByteArray();
  }
}
