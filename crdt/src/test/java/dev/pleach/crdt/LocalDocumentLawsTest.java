package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Checks the laws of local documents in random histories with containers of all types. */
@Tag("long")
class LocalDocumentLawsTest {

  static void edit(LocalDocument document, Random random) {
    Node root = document.read().root();
    try {
      document.edit(
          editor -> {
            if (random.nextInt(200) == 0) {
              editor.clear();
            } else {
              new RandomEdits(random).edit(editor, Path.ROOT, root);
            }
          });
    } catch (EditException refused) {
      // For example, a node cannot be moved into itself.
    }
  }

  private static List<LocalDocument> replicas(long seed) {
    LocalDocument first = LocalDocument.create("note", new Random(seed)::nextBytes);
    return new ArrayList<>(List.of(first, first.fork(), first.fork()));
  }

  private static void pull(LocalDocument to, LocalDocument from) {
    to.apply(from.updatesSince(to.version()));
  }

  @Property(tries = 60)
  void joinedEdits_mergeLikeSeparateCommits(@ForAll long seed) {
    assertThat(statesOf(seed, true)).isEqualTo(statesOf(seed, false));
  }

  private static List<Value> statesOf(long seed, boolean joins) {
    Random random = new Random(seed);
    List<LocalDocument> all = replicas(seed);
    List<Value> states = new ArrayList<>();
    for (int turn = 1; turn < 25; turn++) {
      long now = 100_000L * turn;
      LocalDocument one = all.get(random.nextInt(3)).useClock(() -> now);
      for (int i = random.nextInt(20); i > 0; i--) {
        edit(one, random);
        if (!joins) {
          one.version();
        }
      }
      pull(one, all.get(random.nextInt(3)));
      states.add(one.read().root().canonical());
      assertThat(LocalDocument.load(one.save(), bytes -> {}).read().root().canonical())
          .isEqualTo(one.read().root().canonical());
    }
    return states;
  }

  @Property(tries = 60)
  void patches_turnTheFormerValueIntoTheNewValue(@ForAll long seed, @ForAll TextUnit unit) {
    Random random = new Random(seed);
    List<LocalDocument> all = replicas(seed);
    LocalDocument observed = all.get(0).indexTextBy(unit);
    UndoHistory undo = observed.enableUndo(10);
    Value[] model = {observed.read().toValue()};
    observed.observe(patches -> model[0] = apply(patches, model[0], unit));
    for (int i = 0; i < 300; i++) {
      switch (random.nextInt(20)) {
        case 0 -> undo.undo();
        case 1 -> undo.redo();
        case 2 -> undo.beginStep();
        case 3, 4, 5 -> pull(all.get(random.nextInt(3)), all.get(random.nextInt(3)));
        default -> edit(all.get(random.nextInt(3)), random);
      }
      assertThat(model[0]).isEqualTo(observed.read().toValue());
    }
    assertThat(LocalDocument.load(observed.save(), bytes -> {}).read().contentHash())
        .isEqualTo(observed.read().contentHash());
  }

  private static Value apply(List<Patch> patches, Value before, TextUnit unit) {
    Value value = before;
    for (Patch patch : patches) {
      value = patch.applyTo(value, unit);
    }
    return value;
  }

  @Property(tries = 60)
  void markPatches_giveTheMarksOfAReplay(@ForAll long seed) {
    Random random = new Random(seed);
    Path text = Path.of("text");
    List<LocalDocument> all = replicas(seed);
    all.forEach(one -> one.edit(editor -> editor.make(text, ContainerType.TEXT)));
    LocalDocument observed = all.get(0);
    List<Map<String, Value>> model = new ArrayList<>();
    observed.observe(
        patches ->
            patches.forEach(
                patch -> {
                  if (patch instanceof Patch.SpliceText splice) {
                    model.subList(splice.index(), splice.end()).clear();
                    splice
                        .inserted()
                        .codePoints()
                        .forEach(any -> model.add(splice.index(), Map.of()));
                  } else if (patch instanceof Patch.MarkText mark) {
                    Collections.fill(
                        model.subList(mark.index(), mark.index() + mark.length()), mark.marks());
                  }
                }));
    for (int i = 0; i < 120; i++) {
      LocalDocument one = all.get(random.nextInt(3));
      Node node = one.read().textNode(text).orElseThrow();
      one.edit(editor -> new RandomEdits(random).edit(editor, text, node));
      if (random.nextInt(5) == 0) {
        pull(one, all.get(random.nextInt(3)));
        Node.OfText replayed =
            LocalDocument.load(observed.save(), bytes -> {}).read().textNode(text).orElseThrow();
        assertThat(model).isEqualTo(TextMerge.marks(replayed, replayed.rope().length()));
        assertThat(observed.read().textNode(text).orElseThrow().marks().all())
            .isEqualTo(replayed.marks().all());
      }
    }
  }

  @Property(tries = 30)
  void earlierVersions_canBeReadComparedForkedAndMerged(@ForAll long seed) {
    Random random = new Random(seed);
    List<LocalDocument> all = replicas(seed);
    List<byte[]> versions = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      LocalDocument one = all.get(random.nextInt(all.size()));
      edit(one, random);
      versions.add(one.version());
      values.add(one.read().toValue());
      if (random.nextInt(4) == 0) {
        pull(one, all.get(random.nextInt(all.size())));
      } else if (random.nextInt(8) == 0) {
        byte[] earlier = new RandomEdits(random).pick(one.history()).version();
        LocalDocument fork = LocalDocument.load(one.forkAt(earlier).save(), random::nextBytes);
        assertThat(fork.read().toValue()).isEqualTo(one.readAt(earlier).toValue());
        all.add(fork);
      }
    }
    all.forEach(one -> pull(all.get(all.size() - 1), one));
    LocalDocument merged = LocalDocument.load(all.get(all.size() - 1).save(), random::nextBytes);
    for (int i = 0; i < 10; i++) {
      int from = random.nextInt(versions.size());
      int to = random.nextInt(versions.size());
      assertThat(merged.readAt(versions.get(from)).toValue()).isEqualTo(values.get(from));
      assertThat(
              apply(
                  merged.diff(versions.get(from), versions.get(to)),
                  values.get(from),
                  TextUnit.CODE_POINT))
          .isEqualTo(values.get(to));
    }
  }

  @Property(tries = 60)
  void undoAndRedo_withoutOtherAuthors_visitTheEarlierTexts(@ForAll long seed) {
    Random random = new Random(seed);
    Path text = Path.of("text");
    LocalDocument document =
        LocalDocument.create("note", random::nextBytes).indexTextBy(TextUnit.UTF16);
    UndoHistory undo = document.enableUndo(100);
    StringBuilder model = new StringBuilder();
    document.observeText(
        text, splice -> model.replace(splice.index(), splice.end(), splice.inserted()));
    List<String> texts = new ArrayList<>(List.of(""));
    int at = 0;
    for (int i = 0; i < 60; i++) {
      switch (random.nextInt(3)) {
        case 0 -> {
          assertThat(undo.undo()).isEqualTo(at > 0);
          at = Math.max(0, at - 1);
        }
        case 1 -> {
          assertThat(undo.redo()).isEqualTo(at < texts.size() - 1);
          at = Math.min(texts.size() - 1, at + 1);
        }
        default -> {
          String changed = texts.get(at).replace("" + random.nextInt(10), "🌳") + " n" + i;
          document.edit(
              editor ->
                  assertThat(editor.updateText(text, changed).string(text)).contains(changed));
          texts.subList(++at, texts.size()).clear();
          texts.add(changed);
        }
      }
      assertThat(model).hasToString(texts.get(at));
    }
  }
}
