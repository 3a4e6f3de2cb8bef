package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link LocalDocument#applyAll}, mostly by comparison with single calls of apply. */
class ApplyAllTest {
  private static final Path TEXT = Path.of("text");
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);

  private final Random keys = new Random(1);
  private final LocalDocument writer = create(keys);
  private final LocalDocument reader = create(keys);

  private static LocalDocument create(Random random) {
    return LocalDocument.create("note", random::nextBytes);
  }

  private static DocumentUpdates decode(byte[] update) {
    return DocumentUpdates.decode(update).value().orElseThrow();
  }

  /** Makes edits that each have a commit, and returns the commits as one update. */
  private static byte[] update(LocalDocument author, int commits, Consumer<DocumentEditor> edit) {
    byte[] sent = author.heads();
    for (int i = 0; i < commits; i++) {
      author.edit(edit);
      author.heads();
    }
    return author.updatesSince(sent);
  }

  private byte[] type(String letters) {
    return update(writer, 1, editor -> editor.insertText(TEXT, 0, letters));
  }

  @Property(tries = 8)
  void applyAll_fewRandomLogs_equalsSingleCalls(@ForAll long seed) {
    compareWithSingleCalls(new Random(seed), 25, 3);
  }

  @Tag("long")
  @Property(tries = 100)
  void applyAll_randomLogs_equalsSingleCalls(@ForAll long seed) {
    compareWithSingleCalls(new Random(seed), 40, 3);
  }

  @Tag("long")
  @Property(tries = 12)
  void applyAll_chainsBeyondTheSignatureLimit_equalsSingleCalls(@ForAll long seed) {
    compareWithSingleCalls(new Random(seed), 30, 600);
  }

  private static void compareWithSingleCalls(Random random, int steps, int commitsMax) {
    List<byte[]> log = randomLog(random, steps, commitsMax);
    List<byte[]> delivered = new ArrayList<>(log);
    for (int i = random.nextInt(5); i > 0; i--) {
      delivered.add(random.nextInt(delivered.size()), log.get(random.nextInt(log.size())));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      delivered.remove(random.nextInt(delivered.size()));
    }
    switch (random.nextInt(4)) {
      case 0 -> Collections.shuffle(delivered, random);
      case 1 -> Collections.reverse(delivered);
      case 2 -> Collections.rotate(delivered, random.nextInt(delivered.size()));
      default -> {}
    }
    LocalDocument single = create(random);
    LocalDocument batched = create(random);
    for (int from = 0, to; from < delivered.size(); from = to) {
      to = Math.min(delivered.size(), from + 1 + random.nextInt(delivered.size()));
      compareBatch(delivered.subList(from, to), single, batched);
    }
    compareBatch(log, single, batched);
    assertThat(batched.hasPendingUpdates()).isFalse();
  }

  private static void compareBatch(
      List<byte[]> batch, LocalDocument single, LocalDocument batched) {
    batch.forEach(single::apply);
    boolean isComplete = batch.stream().allMatch(single::apply);

    assertThat(batched.applyAll(batch)).isEqualTo(isComplete);

    assertThat(batched.version()).isEqualTo(single.version());
    assertThat(batched.read().contentHash()).isEqualTo(single.read().contentHash());
    List<DocumentCommit> commits = batched.history();
    if (!commits.isEmpty()) {
      assertThat(LocalDocument.load(batched.save(), bytes -> {}).heads())
          .endsWith(withoutFlag(single.heads()));
      LocalDocument peer = batched.forkAt(commits.get(commits.size() / 2).version());
      peer = LocalDocument.load(peer.save(), bytes -> {});
      peer.apply(batched.updatesSince(peer.heads()));
      assertThat(peer.read().contentHash()).isEqualTo(single.read().contentHash());
    }
  }

  /** Removes the first byte of a version, which says whether updates are pending. */
  private static byte[] withoutFlag(byte[] version) {
    return Arrays.copyOfRange(version, 1, version.length);
  }

  /** Returns updates of several authors, with a shared key, undone deletes, proofs and files. */
  private static List<byte[]> randomLog(Random random, int steps, int commitsMax) {
    List<LocalDocument> authors =
        List.of(create(random), create(random).signWith(KEY), create(random).signWith(KEY));
    authors.forEach(author -> author.enableUndo(5));
    List<byte[]> log = new ArrayList<>();
    for (int step = 0; step < steps; step++) {
      LocalDocument author = authors.get(random.nextInt(authors.size()));
      byte[] sent = author.heads();
      LocalDocumentLawsTest.edit(author, random);
      log.add(author.updatesSince(sent));
      switch (random.nextInt(10)) {
        case 0, 1 -> authors.get(random.nextInt(authors.size())).apply(author.save());
        case 2, 3 -> {
          Value next = Value.of(step);
          int commits = 1 + random.nextInt(commitsMax);
          log.add(update(author, commits, editor -> editor.set(Path.of("step"), next)));
        }
        case 4 -> {
          byte[] earlier = new RandomEdits(random).pick(author.fork().history()).version();
          log.add(author.forkAt(earlier).save());
        }
        case 5 -> log.add(random.nextBoolean() ? author.save() : author.saveCheckpoint());
        case 6 -> {
          author.edit(DocumentEditor::clear);
          author.enableUndo(5).undo();
          log.add(author.updatesSince(sent));
        }
        default -> {}
      }
    }
    return log;
  }

  @Test
  void applyAll_longUpdates_retainsSignaturesWithinBothLimits() {
    List<byte[]> log = new ArrayList<>();
    for (int commits : new int[] {500, 20, 20, 490, 1, 1}) {
      log.add(update(writer, commits, editor -> editor.insertText(TEXT, 0, "a")));
    }
    for (int i = 0; i < 6; i++) {
      log.add(type("b".repeat(50_000)));
    }

    assertThat(reader.applyAll(log)).isTrue();

    int blocks = 0;
    int bytes = 0;
    for (SignedBlock signed : decode(reader.save()).blocks()) {
      blocks++;
      bytes += signed.block().length();
      assertThat(blocks).isLessThanOrEqualTo(SignedBlock.UNSIGNED_MAX);
      assertThat(bytes).isLessThanOrEqualTo(SignedBlock.UNSIGNED_BYTES_MAX);
      if (signed.signature().isPresent()) {
        blocks = 0;
        bytes = 0;
      }
    }
    assertThat(blocks).isZero();
    assertThat(reader.version()).isEqualTo(writer.version());
  }

  @Test
  void join_logOfOneAuthor_verifiesOnlyTheLastSignature() {
    List<byte[]> log = List.of(type("a"), type("b"), type("c"));

    DocumentUpdates joined =
        UpdateJoiner.join(log, new BlockGraph(decode(log.get(0)).name())).joined();

    assertThat(joined.blocks())
        .map(signed -> signed.signature().isPresent())
        .containsExactly(false, false, false, true);
  }

  @Test
  void applyAll_laterCommitOfTheAuthorMustWait_passesOnTheEarlierCommit() {
    byte[] first = type("a");
    byte[] foreign = update(create(keys), 1, editor -> editor.set(Path.of("n"), Value.of(1)));
    writer.apply(foreign);

    assertThat(reader.applyAll(List.of(first, type("b")))).isFalse();

    assertThat(LocalDocument.load(reader.save(), keys::nextBytes).read().get(TEXT))
        .contains(Value.of("a"));
    reader.apply(foreign);
    assertThat(reader.read().get(TEXT)).contains(Value.of("ba"));
  }

  @Test
  void applyAll_forgedCommitAtAnyPosition_changesNothing() {
    List<byte[]> log = List.of(type("a"), type("b"), type("c"));
    byte[] empty = reader.version();
    for (byte[] genuine : log) {
      List<SignedBlock> blocks = decode(genuine).blocks();
      SignedBlock last = blocks.get(blocks.size() - 1);
      Block parent = last.block();
      Block forged =
          Block.append(
              parent.author(),
              parent.document(),
              Optional.of(parent),
              List.of(parent),
              Payload.EMPTY.opCount(),
              Payload.EMPTY.bytes());
      for (Optional<Signature> signature : List.of(last.signature(), Optional.<Signature>empty())) {
        byte[] update =
            DocumentUpdates.encode(
                decode(genuine).name(), List.of(new SignedBlock(forged, signature)));
        for (int at = 0; at <= log.size(); at++) {
          List<byte[]> batch = new ArrayList<>(log);
          batch.add(at, update);
          assertThatThrownBy(() -> reader.applyAll(batch)).hasMessageContaining("no valid sig");
          // Without the first update, all other updates would have to wait.
          batch.remove(log.get(0));
          assertThatThrownBy(() -> reader.applyAll(batch)).hasMessageContaining("no valid sig");
        }
      }
    }
    assertThat(reader.version()).isEqualTo(empty);
  }

  @Test
  void applyAll_anyCorruptByte_isRefusedOrGivesTheGenuineHistory() {
    List<byte[]> log = List.of(type("a"), type("b"), type("c"));
    int refused = 0;
    for (int i = 0; i < log.size(); i++) {
      for (int at = 0; at < log.get(i).length; at++) {
        List<byte[]> batch = new ArrayList<>(log);
        batch.set(i, log.get(i).clone());
        batch.get(i)[at] ^= 1;
        LocalDocument target = create(keys);
        try {
          target.applyAll(batch);
        } catch (IllegalArgumentException e) {
          assertThat(target.history()).isEmpty();
          refused++;
          continue;
        }
        assertThat(target.save()).isEqualTo(writer.save());
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void applyAll_updateOfAnotherDocument_changesNothing() {
    List<byte[]> batch = List.of(type("a"), LocalDocument.create("other", keys::nextBytes).save());

    assertThatThrownBy(() -> reader.applyAll(batch)).hasMessageContaining("another document");

    assertThat(reader.history()).isEmpty();
  }

  @Test
  void applyAll_withListenerAndUndo_isOneRemoteChange() {
    UndoHistory undo = reader.enableUndo(5);
    reader.apply(type("a"));
    undo.beginStep();
    reader.edit(editor -> editor.insertText(TEXT, 1, "!"));
    List<String> observed = new ArrayList<>();
    reader.observe(patches -> observed.add(reader.read().string(TEXT).orElseThrow()));

    assertThat(reader.applyAll(List.of())).isTrue();
    reader.applyAll(List.of(type("b"), type("c")));

    assertThat(observed).containsExactly("cba!");
    undo.undo();
    assertThat(reader.read().get(TEXT)).contains(Value.of("cba"));
  }
}
