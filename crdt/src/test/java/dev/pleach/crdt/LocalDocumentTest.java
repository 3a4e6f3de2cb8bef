package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests replicas that exchange updates as byte arrays. */
class LocalDocumentTest {
  private static final Path TEXT = Path.of("text");
  private static final Path COUNT = Path.of("count");
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);

  private final Random random = new Random(1);
  private final LocalDocument ann = LocalDocument.create("note", random::nextBytes);

  private static byte[] increment(LocalDocument document) {
    byte[] before = document.version();
    document.edit(editor -> editor.increment(COUNT, Value.of(1)).insertText(TEXT, 0, "x"));
    return document.updatesSince(before);
  }

  /** Returns the number of bytes that were exchanged. */
  private static int exchange(LocalDocument one, LocalDocument other) {
    int versions = one.version().length + other.version().length;
    byte[] there = one.updatesSince(other.version());
    byte[] back = other.updatesSince(one.version());
    other.apply(there);
    one.apply(back);
    return versions + there.length + back.length;
  }

  @Example
  void thousandKeystrokes_saveAndExchangeInFewBytes() {
    IntStream.range(0, 1_000)
        .forEach(
            i ->
                ann.edit(
                    editor -> editor.insertText(TEXT, i, String.valueOf((char) ('a' + i % 26)))));
    LocalDocument bob = LocalDocument.load(ann.save(), random::nextBytes);
    int saved = ann.save().length;
    increment(ann);
    increment(bob);
    int exchanged = exchange(ann, bob);
    System.out.printf("saved: %d bytes, exchanged: %d bytes%n", saved, exchanged);
    assertThat(saved).isLessThan(600);
    assertThat(exchanged).isLessThan(1_000);
    assertThat(bob.read().toValue()).isEqualTo(ann.read().toValue());
  }

  @Property(tries = 300)
  @Tag("long")
  void replicas_withReorderingRestoresAndSharedKeys_countEachEditOnce(@ForAll long seed) {
    Random steps = new Random(seed);
    LocalDocument first = LocalDocument.create("note", steps::nextBytes);
    List<byte[]> sent = new ArrayList<>(List.of(first.save(), increment(first)));
    List<LocalDocument> all = new ArrayList<>(List.of(first.signWith(KEY)));
    for (int i = 0; i < 40; i++) {
      LocalDocument one = all.get(steps.nextInt(all.size()));
      switch (steps.nextInt(12)) {
        case 0 -> all.add(one.fork());
        case 1 -> all.add(LocalDocument.load(one.save(), steps::nextBytes).signWith(KEY));
        case 2, 3 -> one.apply(sent.get(steps.nextInt(sent.size())));
        case 4 -> exchange(one, all.get(steps.nextInt(all.size())));
        default -> sent.add(increment(one));
      }
    }
    for (int round = 0; round < 4; round++) {
      all.forEach(one -> exchange(first, one));
    }
    LocalDocument late = LocalDocument.create("note", steps::nextBytes);
    Collections.shuffle(sent, steps);
    sent.forEach(late::apply);

    assertThat(first.read().get(COUNT)).contains(Value.of(sent.size() - 1));
    assertThat(late.hasPendingUpdates()).isFalse();
    assertThat(late.read().toValue()).isEqualTo(first.read().toValue());
    for (LocalDocument one : all) {
      assertThat(one.version()).isEqualTo(first.version());
      assertThat(one.read().contentHash()).isEqualTo(first.read().contentHash());
    }
  }

  @Example
  void apply_anyCorruptByte_isRefusedOrHarmless() {
    LocalDocument bob = ann.fork();
    byte[] updates = increment(ann);
    for (int i = 0; i < updates.length; i++) {
      byte[] corrupt = updates.clone();
      corrupt[i] ^= 1;
      LocalDocument receiver = bob.fork();
      try {
        receiver.apply(corrupt);
        assertThat(receiver.version()).isEqualTo(ann.version());
      } catch (IllegalArgumentException e) {
        assertThat(receiver.version()).isEqualTo(bob.version());
      }
    }
  }

  @Example
  void apply_unsignedBlock_isRefused() {
    DocumentName name = DocumentUpdates.decode(ann.save()).orThrow().name();
    Block block =
        Block.append(
            AuthorId.of(KEY.publicKey()),
            name.documentId(),
            Optional.empty(),
            List.of(),
            0,
            new byte[0]);
    byte[] forged = DocumentUpdates.encode(name, List.of(new SignedBlock(block, Optional.empty())));
    assertThatThrownBy(() -> ann.apply(forged)).hasMessageContaining("no valid signature");
  }

  @Example
  void wrongBytes_areRefusedWithTheRemedy() {
    assertThatThrownBy(() -> ann.apply(LocalDocument.create("other", random::nextBytes).save()))
        .hasMessageContaining("another document");
    assertThatThrownBy(() -> ann.apply(ann.version())).hasMessageContaining("updatesSince");
    assertThatThrownBy(() -> ann.updatesSince(ann.save())).hasMessageContaining("not a version");
    assertThatThrownBy(() -> LocalDocument.load(increment(ann), random::nextBytes))
        .hasMessageContaining("not a whole document");
  }

  @Example
  void edit_failsAfterSeveralBlocks_changesNothing() {
    byte[] saved = ann.save();
    assertThatThrownBy(
            () ->
                ann.edit(
                    editor -> {
                      editor.insertText(TEXT, 0, "x".repeat(200_000));
                      increment(ann);
                    }))
        .isInstanceOf(IllegalStateException.class);
    assertThat(ann.save()).isEqualTo(saved);
    assertThat(ann.read().get(TEXT)).isEmpty();
  }

  @Example
  void edit_throwsCheckedExceptionAfterSeveralBlocks_changesNothing() {
    assertThatThrownBy(
            () ->
                ann.edit(
                    editor -> {
                      editor.insertText(TEXT, 0, "x".repeat(70_000));
                      throwUndeclared(new IOException());
                    }))
        .isInstanceOf(IOException.class);
    assertThat(ann.read().type(TEXT)).isEmpty();
  }

  /** Throws as a Kotlin function can. */
  @SuppressWarnings("unchecked")
  private static <E extends Exception> void throwUndeclared(Exception exception) throws E {
    throw (E) exception;
  }

  @Example
  void edit_afterManyConcurrentEdits_followsAllOfThem() {
    IntStream.range(0, 40).mapToObj(i -> increment(ann.fork())).toList().forEach(ann::apply);
    ann.edit(editor -> editor.insertText(TEXT, 40, "!"));
    assertThat(LocalDocument.load(ann.save(), random::nextBytes).read().text(TEXT))
        .contains("x".repeat(40) + "!");
  }

  @Example
  @Tag("long")
  @Tag("extended")
  void apply_tooManyEarlyUpdates_isRefused() {
    LocalDocument bob = ann.fork();
    increment(ann);
    byte[] version = ann.version();
    Value large = Value.of(new byte[250_000]);
    IntStream.range(0, 270).forEach(i -> ann.edit(editor -> editor.set(Path.of("data"), large)));
    assertThatThrownBy(() -> bob.apply(ann.updatesSince(version)))
        .hasMessageContaining("would wait");
    assertThat(bob.hasPendingUpdates()).isFalse();
  }

  @Example
  void editor_afterItsEdit_throws() {
    List<DocumentEditor> kept = new ArrayList<>();
    ann.edit(kept::add);
    assertThatThrownBy(() -> kept.get(0).insertText(TEXT, 0, "lost"))
        .hasMessageContaining("has ended");
  }

  @Example
  void editorGet_includesTheWritesOfTheEdit() {
    Value.MapValue fields = (Value.MapValue) Value.of(Map.of("n", Value.of(1)));
    List<Value> read = new ArrayList<>();
    for (String id : List.of("a", "b")) {
      ann.edit(
          editor -> {
            editor
                .increment(COUNT, Value.of(2))
                .addToCounter(Path.of("votes"), 3)
                .addToSet(Path.of("tags"), Value.of(id))
                .insertText(TEXT, 0, "xy")
                .deleteText(TEXT, 1, 1);
            editor
                .push(Path.of("list"), List.of(fields))
                .increment(Path.parse("list.0.n"), Value.of(1));
            editor
                .addNode(Path.of("tree"), id, fields, TreePlace.top())
                .set(Path.parse("tree.a.n"), Value.of(id));
            read.add(editor.get(Path.ROOT).orElseThrow());
          });
      assertThat(read).last().isEqualTo(ann.read().toValue());
    }
  }

  @Example
  void utf16Indexes_applyToEditsCursorsAndAuthors() {
    ann.indexTextBy(TextUnit.UTF16).edit(editor -> editor.insertText(TEXT, 0, "🌳 oak elm"));
    TextCursor afterOak = ann.cursor(TEXT, 6);
    LocalDocument bob = ann.fork();
    bob.edit(editor -> editor.deleteText(TEXT, 6, 4).insertText(TEXT, 2, "🌲"));

    assertThat(bob.read().string(TEXT)).contains("🌳🌲 oak");
    assertThat(bob.indexOf(TEXT, afterOak)).hasValue(8);
    assertThat(bob.authors(TEXT))
        .containsExactly(
            new AuthorRange(0, 2, ann.author()),
            new AuthorRange(2, 2, bob.author()),
            new AuthorRange(4, 4, ann.author()));
    assertThatThrownBy(() -> bob.edit(editor -> editor.deleteText(TEXT, 0, 1)))
        .hasMessageContaining("would split");
  }

  @Example
  void cursor_insideAnEditOfAJoinedString_keepsTheEdit() {
    ann.edit(editor -> editor.set(TEXT, Value.of("ab")));
    List<TextCursor> cursors = new ArrayList<>();
    ann.edit(editor -> cursors.add(editor.insertText(TEXT, 0, "x").cursor(TEXT, 1)));
    assertThat(LocalDocument.load(ann.save(), random::nextBytes).indexOf(TEXT, cursors.get(0)))
        .hasValue(2);
  }

  @Example
  void history_listsAuthorsTimesAndMessages() {
    ann.useClock(() -> 1_000_000);
    IntStream.range(0, 50).forEach(i -> ann.edit(editor -> editor.insertText(TEXT, i, "x")));
    ann.useClock(() -> 1_005_000).edit("Kürzen", editor -> editor.deleteText(TEXT, 0, 49));

    List<DocumentCommit> commits = LocalDocument.load(ann.save(), random::nextBytes).history();

    assertThat(commits).extracting(DocumentCommit::author).containsOnly(ann.author());
    assertThat(commits)
        .extracting(commit -> commit.message().orElse(""))
        .containsExactly("", "", "Kürzen");
    assertThat(commits.get(2).time()).hasValue(1_005);
    assertThat(ann.readAt(commits.get(1).version()).string(TEXT)).contains("x".repeat(50));
  }

  @Example
  void apply_authorIsNotAccepted_mergesNothing() {
    LocalDocument bob = ann.fork();
    bob.apply(increment(ann.fork()));
    increment(bob);
    assertThatThrownBy(() -> ann.apply(bob.save(), bob.author()::equals))
        .hasMessageContaining("not an accepted author");
    assertThat(ann.read().get(COUNT)).isEmpty();
    assertThat(ann.apply(bob.save(), author -> !author.equals(ann.author()))).isTrue();
  }

  @Example
  void apply_proofOfAnotherAuthor_isRefused() {
    DocumentUpdates saved = DocumentUpdates.decode(ann.save()).orThrow();
    Block first = saved.blocks().get(0).block();
    Block proof =
        Block.of(
            new BlockFields(
                AuthorId.of(KEY.publicKey()),
                Optional.of(first.cid()),
                List.of(),
                first.document(),
                2,
                first.nextLamport(),
                0,
                new byte[0],
                List.of(),
                2,
                Block.TYPE_OPS));
    byte[] forged =
        new DocumentUpdates(
                saved.name(),
                List.of(new SignedBlock(first, Optional.empty())),
                List.of(SignedBlock.sign(proof, KEY)))
            .encode();
    assertThatThrownBy(() -> LocalDocument.load(forged, random::nextBytes))
        .hasMessageContaining("no valid signature");
  }

  @Example
  void longStreamedHistory_isSavedFromPackedPagesWithFewSignatures() {
    LocalDocument bob = ann.fork();
    for (int i = 1; i <= 2_400; i++) {
      ann.edit(editor -> editor.insertText(TEXT, 0, "a"));
      ann.version();
      if (i % 600 == 0 || i > 2_350) {
        increment(bob);
        exchange(ann, bob);
      }
    }
    assertThat(LocalDocument.load(bob.save(), random::nextBytes).version())
        .isEqualTo(ann.version());
    assertThat(DocumentUpdates.decode(bob.save()).orThrow().blocks())
        .filteredOn(one -> one.signature().isPresent())
        .hasSizeLessThan(12);
  }

  @Example
  void listeners_thatEditOrThrow_doNotDisturbOtherListeners() {
    ann.edit(editor -> editor.insertText(TEXT, 0, "aaa"));
    List<Patch> seen = new ArrayList<>();
    ann.observeText(
        TEXT,
        splice -> {
          if (splice.inserted().equals("a")) {
            ann.edit(editor -> editor.insertText(TEXT, 0, "!"));
            throw new IllegalStateException("listener");
          }
        });
    Runnable stop = ann.observe(seen::addAll);
    assertThatThrownBy(() -> ann.edit(editor -> editor.insertText(TEXT, 1, "a")))
        .hasMessage("listener");
    stop.run();
    increment(ann);
    assertThat(seen)
        .containsExactly(
            new Patch.SpliceText(TEXT, 1, 0, "a"), new Patch.SpliceText(TEXT, 0, 0, "!"));
  }

  @Example
  void undo_ofAStepAroundRemoteEdits_keepsThoseEdits() {
    ann.edit(editor -> editor.insertText(TEXT, 0, "hedge"));
    LocalDocument bob = ann.fork();
    UndoHistory undo = ann.enableUndo(1);
    undo.beginStep();
    ann.edit(editor -> editor.insertText(TEXT, 5, "r"));
    ann.apply(increment(bob));
    assertThatThrownBy(
            () ->
                ann.edit(
                    editor ->
                        editor.insertText(TEXT, 0, "y".repeat(100_000)).deleteText(TEXT, -1, 1)))
        .isInstanceOf(EditException.class);
    ann.edit(editor -> editor.insertText(TEXT, 7, "ow"));

    assertThat(undo.undo()).isTrue();
    assertThat(ann.read().string(TEXT)).contains("xhedge");
    assertThat(undo.canUndo()).isFalse();
    assertThat(undo.redo()).isTrue();
    assertThat(ann.read().string(TEXT)).contains("xhedgerow");
  }

  @Example
  void streamingRecipe_deliversEachEdit() {
    ann.save();
    LocalDocument bob = LocalDocument.create("note", random::nextBytes);
    byte[] sent = bob.version();
    int caret = 0;
    for (String typedSinceLastTick : List.of("hedge", "row")) {
      for (char key : typedSinceLastTick.toCharArray()) {
        int index = caret++;
        ann.edit(doc -> doc.insertText(Path.of("text"), index, String.valueOf(key)));
      }
      byte[] updates = ann.updatesSince(sent);
      sent = ann.heads();
      bob.apply(updates);
    }
    assertThat(bob.read().string(TEXT)).contains("hedgerow");
  }

  @Example
  void undo_ofADeletion_keepsAConcurrentInsertionInPlace() {
    ann.edit(editor -> editor.insertText(TEXT, 0, "hello world"));
    LocalDocument bob = ann.fork();
    UndoHistory undo = ann.enableUndo(1);
    ann.edit(editor -> editor.deleteText(TEXT, 0, 11));
    bob.edit(editor -> editor.insertText(TEXT, 6, "big "));
    exchange(ann, bob);
    undo.undo();
    assertThat(ann.read().string(TEXT)).contains("hello big world");
  }
}
