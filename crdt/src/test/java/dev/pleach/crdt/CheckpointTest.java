package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests that a restored state with later blocks equals a replay. */
class CheckpointTest {

  private static final class MemoryStorage implements Checkpoint.Storage {
    final List<byte[]> pages = new ArrayList<>();
    final EventGraph<Payload> all = new EventGraph<>();
    final int pageLength;
    int reads;

    MemoryStorage(int pageLength) {
      this.pageLength = pageLength;
    }

    @Override
    public int pageLength() {
      return pageLength;
    }

    @Override
    public long writePage(byte[] page) {
      pages.add(page);
      return pages.size() - 1L;
    }

    @Override
    public byte[] readPage(long id) {
      reads++;
      return pages.get((int) id);
    }

    @Override
    public Cid cidOf(int event) {
      reads += 1_000;
      return all.id(event);
    }

    @Override
    public int eventOf(Cid block) {
      reads += 1_000;
      return all.find(block).orElse(-1);
    }

    @Override
    public Payload payloadOf(Cid block) {
      return all.op(eventOf(block));
    }
  }

  @Property(tries = 150)
  @Tag("long")
  void restoredState_withLateSkippedAndPurgedBlocks_equalsAReplay(@ForAll long seed) {
    Random random = new Random(seed);
    Replica history = randomHistory(random);
    assertRestoredEqualsReplay(history, random, seed);
  }

  static void assertRestoredEqualsReplay(Replica history, Random random, long seed) {
    DeadContent dead = new DeadContent(ContainerType.MAP, history.graph);
    dead.retain(history.query(DocumentEditor::state));
    int purged = random.nextInt(3) == 0 ? history.graph.size() / 2 : 0;
    MemoryStorage storage = new MemoryStorage(1 + random.nextInt(8));
    DocumentState expected = DocumentCrdt.MAP.empty();
    Checkpoint actual = new Checkpoint(new EventGraph<>(), DocumentCrdt.MAP.empty());
    for (Block block : history.blocks.values()) {
      int event = storage.all.size();
      Payload payload =
          event < purged
              ? Payload.of(block).blank(Replica.DOCUMENT, dead.of(event, Payload.of(block)))
              : Payload.of(block);
      storage.all.append(block, payload, history.graph.counts(event));
      actual.events().append(block, payload, history.graph.counts(event));
      expected.advance(storage.all, event);
      actual.state().advance(actual.events(), event);
      if (random.nextInt(6) == 0) {
        actual = Checkpoint.read(ContainerType.MAP, actual.write(storage), storage);
        assertThat(actual.state().snapshot().root().canonical())
            .isEqualTo(expected.snapshot().root().canonical());
        assertThat(randomEdit(actual.state(), seed + event))
            .isEqualTo(randomEdit(expected, seed + event));
        assertThat(actual.state().lacksPurgedContent()).isEqualTo(expected.lacksPurgedContent());
      }
    }
    assertThat(actual.state().copy().snapshot().contentHash())
        .isEqualTo(expected.snapshot().contentHash());
  }

  private static Replica randomHistory(Random random) {
    RandomEdits edits = new RandomEdits(random);
    List<Replica> all = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    if (random.nextInt(3) == 0) {
      all.get(0).skipped.put(all.get(2).author, 1 + random.nextInt(30));
    }
    for (int turn = 0; turn < 40; turn++) {
      Replica one = edits.pick(all);
      one.clock = random.nextInt(turn + 1);
      one.usesCurrentRules = turn > 5;
      Reversible.Start start = one.query(Reversible::start);
      edits.edit(one, 10);
      switch (random.nextInt(8)) {
        case 0 ->
            one.query(start::end)
                .ifPresent(
                    step -> one.editInBlocks(editor -> step.undo(editor, new Reversible.Copies())));
        case 1 ->
            one.edit(
                editor ->
                    editor
                        .setAtLeast(Path.of("max"), Value.of(random.nextInt(9)))
                        .pushOnce(Path.of("once"), List.of(Value.of(random.nextInt(3)))));
        default -> one.pull(edits.pick(all));
      }
    }
    return all.get(0).pull(all.get(1), all.get(2));
  }

  private static List<Op> randomEdit(DocumentState state, long seed) {
    DocumentEditor editor = DocumentEditor.on(state);
    try {
      new RandomEdits(new Random(seed)).edit(editor, Path.ROOT, state.snapshot().root());
      return editor.finish().ops();
    } catch (EditException refused) {
      return List.of();
    }
  }

  @Example
  void editAfterARestore_readsFewPagesAndNoBlock() {
    MemoryStorage storage = new MemoryStorage(64);
    Checkpoint document = new Checkpoint(new EventGraph<>(), DocumentCrdt.MAP.empty());
    Optional<Block> last = Optional.empty();
    for (int i = 0; i <= 5_000; i++) {
      if (i == 5_000) {
        document = Checkpoint.read(ContainerType.MAP, document.write(storage), storage);
      }
      DocumentEditor editor = DocumentEditor.on(document.state()).useCurrentRules();
      if (i == 0) {
        editor.set(Path.of("text"), Value.of("a")).set(Path.of("sum"), Value.of(0));
      }
      Payload payload =
          editor
              .increment(Path.of("sum"), Value.of(0.1))
              .insertText(Path.of("text"), i / 2, "x")
              .finish();
      last =
          Optional.of(
              Block.append(
                  Replica.map(1).author,
                  Replica.DOCUMENT,
                  last,
                  List.of(),
                  payload.opCount(),
                  payload.bytes()));
      document.state().advance(document.events(), document.events().append(last.get(), payload));
    }
    assertThat(document.state().snapshot().get(Path.of("sum"))).contains(Value.of(500.1));
    assertThat(storage.pages).hasSizeGreaterThan(500);
    assertThat(storage.reads).isLessThan(8);
  }
}
