package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.DocumentUpdates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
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
  void edit_afterManyConcurrentEdits_followsAllOfThem() {
    IntStream.range(0, 40).mapToObj(i -> increment(ann.fork())).toList().forEach(ann::apply);
    ann.edit(editor -> editor.insertText(TEXT, 40, "!"));
    assertThat(LocalDocument.load(ann.save(), random::nextBytes).read().text(TEXT))
        .contains("x".repeat(40) + "!");
  }

  @Example
  @Tag("long")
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
}
