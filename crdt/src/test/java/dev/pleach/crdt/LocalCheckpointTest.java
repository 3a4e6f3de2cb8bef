package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests the checkpoints of local documents. */
class LocalCheckpointTest {
  private static final Path TEXT = Path.of("streamed");
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);

  private static void stream(LocalDocument document, int keystrokes, Random random) {
    for (int i = 0; i < keystrokes; i++) {
      int index = random.nextInt(i + 1);
      document.edit(editor -> editor.insertText(TEXT, index, "x"));
      document.heads();
    }
  }

  @Property(tries = 60)
  @Tag("long")
  void trustedAndVerifiedLoad_giveEqualDocumentsHistoriesAndMerges(@ForAll long seed) {
    assertEqualRuns(seed, 3);
  }

  @Property(tries = 3)
  @Tag("long")
  @Tag("extended")
  void trustedAndVerifiedLoad_withManySegmentsAndPages_areEqual(@ForAll long seed) {
    assertEqualRuns(seed, 4_000);
  }

  private static void assertEqualRuns(long seed, int keystrokesMax) {
    assertThat(
            run(
                seed,
                keystrokesMax,
                (document, keys) ->
                    LocalDocument.loadTrusted(document.saveCheckpoint(), keys::nextBytes)))
        .isEqualTo(
            run(
                seed,
                keystrokesMax,
                (document, keys) -> LocalDocument.load(document.save(), keys::nextBytes)));
  }

  /** Returns what the replicas showed and sent in a random history with restarts. */
  private static List<Object> run(
      long seed, int keystrokesMax, BiFunction<LocalDocument, Random, LocalDocument> restart) {
    Random random = new Random(seed);
    LocalDocument first = LocalDocument.create("note", random::nextBytes);
    List<LocalDocument> all = new ArrayList<>(List.of(first, first.fork(), first.fork()));
    List<Object> seen = new ArrayList<>();
    for (int turn = 0; turn < 60; turn++) {
      int index = random.nextInt(all.size());
      LocalDocument one = all.get(index);
      UndoHistory undo = one.enableUndo(5);
      for (int i = random.nextInt(6); i > 0; i--) {
        LocalDocumentLawsTest.edit(one, random);
      }
      switch (random.nextInt(12)) {
        case 0 -> undo.undo();
        case 1 -> one.signWith(KEY);
        case 2, 3 -> {
          one.edit(editor -> editor.unset(editor.string(TEXT).isEmpty() ? TEXT : Path.of("other")));
          stream(one, random.nextInt(keystrokesMax), random);
        }
        case 4 -> {
          byte[] earlier = new RandomEdits(random).pick(one.history()).version();
          seen.add(one.readAt(earlier).toValue());
          all.add(restart.apply(one.forkAt(earlier), random));
        }
        case 5, 6, 7, 8 -> {
          byte[] updates = all.get(random.nextInt(all.size())).updatesSince(one.version());
          seen.add(Digest.sha256(updates));
          one.apply(updates);
        }
        default -> {
          all.set(index, restart.apply(one, random));
          assertThat(all.get(index).read().toValue()).isEqualTo(one.read().toValue());
        }
      }
      seen.add(all.get(index).read().contentHash());
    }
    LocalDocument merged = restart.apply(all.get(0), random);
    all.forEach(one -> merged.apply(one.saveCheckpoint()));
    assertThat(LocalDocument.load(merged.saveCheckpoint(), random::nextBytes).read().contentHash())
        .isEqualTo(merged.read().contentHash());
    seen.addAll(
        List.of(merged.read().contentHash(), merged.history(), Digest.sha256(merged.save())));
    return seen;
  }

  private static LocalDocument note(String text) {
    LocalDocument document = LocalDocument.create("note", new Random(1)::nextBytes);
    document.edit(editor -> editor.insertText(TEXT, 0, text));
    return document;
  }

  private static byte[] withChecksum(byte[] changed) {
    int end = changed.length - 32;
    System.arraycopy(Digest.sha256(Arrays.copyOf(changed, end)).bytes(), 0, changed, end, 32);
    return changed;
  }

  @Example
  void loadTrusted_anyDamagedOrMissingByte_isRefused() {
    byte[] saved = note("hedge").saveCheckpoint();
    for (int i = 0; i < saved.length; i++) {
      byte[] damaged = saved.clone();
      damaged[i] ^= 1;
      for (byte[] bytes : List.of(damaged, Arrays.copyOf(saved, i))) {
        assertThatThrownBy(() -> LocalDocument.loadTrusted(bytes, any -> {}))
            .isInstanceOf(IllegalArgumentException.class);
      }
    }
  }

  @Property(tries = 1_000)
  void load_changedByteWithAValidChecksum_isRefusedOrHarmless(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] changed = note("hedge").saveCheckpoint();
    changed[random.nextInt(changed.length)] = (byte) random.nextInt();
    try {
      assertThat(LocalDocument.load(withChecksum(changed), any -> {}).read().string(TEXT))
          .contains("hedge");
    } catch (IllegalArgumentException e) {
      assertThat(e).hasMessageContaining("save");
    }
  }

  @Example
  void load_stateOfAnotherHistory_usesOnlyTheSignedHistory() {
    CheckpointFile real = CheckpointFile.decode(note("hedge").saveCheckpoint());
    byte[] forged =
        new CheckpointFile(
                real.name(),
                real.segments(),
                real.signatures(),
                real.proofs(),
                CheckpointFile.decode(note("fence").saveCheckpoint()).statePages())
            .encode();
    assertThat(LocalDocument.load(forged, any -> {}).read().string(TEXT)).contains("hedge");
    forged["plc2".length()]--; // an earlier layout of the state
    assertThat(LocalDocument.loadTrusted(withChecksum(forged), any -> {}).read().string(TEXT))
        .contains("hedge");
  }

  /** Fails if the layout of the state changes while {@link Checkpoint#VERSION} stays the same. */
  @Example
  void goldenCheckpoint_opensAndMergesLikeItsHistory() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/golden/checkpoint.plc1")) {
      byte[] saved = in.readAllBytes();
      Random random = new Random(7);
      LocalDocument trusted = LocalDocument.loadTrusted(saved, random::nextBytes);
      LocalDocument verified = LocalDocument.load(saved, random::nextBytes);
      assertThat(trusted.read().string(TEXT)).contains("x".repeat(9_000));
      LocalDocument late = verified.forkAt(verified.history().get(100).version());
      IntStream.range(0, 50).forEach(i -> LocalDocumentLawsTest.edit(late, random));
      trusted.apply(late.save());
      verified.apply(late.save());
      assertThat(trusted.read().root().canonical()).isEqualTo(verified.read().root().canonical());
      assertThat(trusted.save()).isEqualTo(verified.save());
    }
  }
}
