package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Signature;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.BlockColumns;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests that loading and saving reuse the packs of a history without changing their results. */
class HistoryPacksTest {
  private static final int SEGMENT_BLOCKS = 1_024;
  private static final LocalDocument TYPED = typed();
  private static final DocumentUpdates HISTORY =
      DocumentUpdates.decode(TYPED.save()).value().orElseThrow();

  /** Returns a document with one released segment, and five segments whose blocks are retained. */
  private static LocalDocument typed() {
    Random random = new Random(1);
    LocalDocument document = LocalDocument.create("note", random::nextBytes);
    stream(document, 5 * SEGMENT_BLOCKS + 10, random);
    return document;
  }

  private static void stream(LocalDocument document, int keystrokes, Random random) {
    for (int i = 0; i < keystrokes; i++) {
      int index = random.nextInt(i + 1);
      document.edit(editor -> editor.insertText(Path.of("streamed"), index, "x"));
      document.heads();
    }
  }

  /** Returns a checkpoint without a state, in which a function has encoded the segments. */
  private static byte[] checkpoint(
      List<SignedBlock> blocks, int segmentBlocks, Function<List<SignedBlock>, byte[]> encoder) {
    List<HistorySegment> segments = new ArrayList<>();
    for (int from = 0; from < blocks.size(); from += segmentBlocks) {
      List<SignedBlock> part = blocks.subList(from, Math.min(blocks.size(), from + segmentBlocks));
      segments.add(
          new HistorySegment(HISTORY.name().documentId(), from, part.size(), encoder.apply(part)));
    }
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int i = 0; i < blocks.size(); i++) {
      int index = i;
      blocks.get(i).signature().ifPresent(signature -> signatures.put(index, signature));
    }
    return new CheckpointFile(HISTORY.name(), segments, signatures, List.of(), List.of()).encode();
  }

  /** Uses another compression than a document does, so that a reused pack can be recognised. */
  private static byte[] foreignPack(List<SignedBlock> blocks) {
    return BlockColumns.write(
        blocks.stream().map(signed -> new SignedBlock(signed.block(), Optional.empty())).toList());
  }

  private static List<byte[]> packsOf(byte[] checkpoint) {
    return CheckpointFile.decode(checkpoint).segments().stream().map(HistorySegment::pack).toList();
  }

  private static void assertEncodesItsOwnPacks(byte[] checkpoint) {
    LocalDocument loaded = LocalDocument.load(checkpoint, any -> {});
    assertThat(packsOf(loaded.saveCheckpoint()))
        .containsExactlyElementsOf(packsOf(TYPED.saveCheckpoint()));
    assertThat(loaded.save()).isEqualTo(TYPED.save());
  }

  @Example
  void load_checkpoint_reusesThePacksOfCompleteSegments() {
    byte[] file = checkpoint(HISTORY.blocks(), SEGMENT_BLOCKS, HistoryPacksTest::foreignPack);
    assertThat(packsOf(file).get(0)).isNotEqualTo(packsOf(TYPED.saveCheckpoint()).get(0));
    LocalDocument loaded = LocalDocument.load(file, any -> {});
    assertThat(packsOf(loaded.saveCheckpoint()).subList(0, 5))
        .containsExactlyElementsOf(packsOf(file).subList(0, 5));
    assertThat(loaded.save()).isEqualTo(HISTORY.encode());
  }

  @Example
  void load_segmentsOfAnotherLength_reusesNoPack() {
    assertEncodesItsOwnPacks(checkpoint(HISTORY.blocks(), 512, HistoryPacksTest::foreignPack));
  }

  @Example
  void load_repeatedBlock_reusesNoLaterPack() {
    List<SignedBlock> blocks = new ArrayList<>(HISTORY.blocks());
    int signed = 0;
    while (blocks.get(signed).signature().isEmpty()) {
      signed++;
    }
    blocks.add(signed, blocks.get(signed));
    assertEncodesItsOwnPacks(checkpoint(blocks, SEGMENT_BLOCKS, HistoryPacksTest::foreignPack));
  }

  @Example
  void load_packsWithSignatures_reusesNoPack() {
    assertEncodesItsOwnPacks(checkpoint(HISTORY.blocks(), SEGMENT_BLOCKS, BlockColumns::write));
  }

  @Example
  void load_packWithoutASignatureForItsBlocks_throws() {
    List<SignedBlock> blocks = new ArrayList<>(HISTORY.blocks());
    blocks
        .subList(0, SEGMENT_BLOCKS)
        .replaceAll(signed -> new SignedBlock(signed.block(), Optional.empty()));
    byte[] file = checkpoint(blocks, SEGMENT_BLOCKS, HistoryPacksTest::foreignPack);
    assertThatThrownBy(() -> LocalDocument.load(file, any -> {}))
        .hasMessageContaining("has no valid signature");
  }

  @Example
  void save_afterTypingAndAfterLoadTrusted_equalsTheUpdatesForAnEmptyReplica() {
    assertSaveEqualsAllUpdates(TYPED);
    assertSaveEqualsAllUpdates(LocalDocument.loadTrusted(TYPED.saveCheckpoint(), any -> {}));
  }

  @Property(tries = 4)
  @Tag("long")
  void save_randomHistoryWithRestarts_equalsTheUpdatesForAnEmptyReplica(@ForAll long seed) {
    Random random = new Random(seed);
    LocalDocument first = LocalDocument.create("note", random::nextBytes);
    List<LocalDocument> all = new ArrayList<>(List.of(first, first.fork(), first.fork()));
    for (int turn = 0; turn < 60; turn++) {
      int index = random.nextInt(all.size());
      LocalDocument one = all.get(index);
      for (int i = random.nextInt(20); i > 0; i--) {
        LocalDocumentLawsTest.edit(one, random);
        one.heads();
      }
      one.edit(editor -> editor.unset(Path.of("streamed")));
      stream(one, random.nextInt(300), random);
      one.apply(all.get(random.nextInt(all.size())).updatesSince(one.version()));
      switch (random.nextInt(20)) {
        case 0 -> all.set(index, LocalDocument.load(one.saveCheckpoint(), random::nextBytes));
        case 1 ->
            all.set(index, LocalDocument.loadTrusted(one.saveCheckpoint(), random::nextBytes));
        default -> {}
      }
    }
    all.forEach(HistoryPacksTest::assertSaveEqualsAllUpdates);
  }

  /** {@code updatesSince} decodes, hashes and encodes each block. */
  private static void assertSaveEqualsAllUpdates(LocalDocument document) {
    byte[] empty = LocalDocument.create("note", any -> {}).version();
    assertThat(document.save()).isEqualTo(document.updatesSince(empty));
  }
}
