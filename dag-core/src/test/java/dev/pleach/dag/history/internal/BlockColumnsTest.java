package dev.pleach.dag.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Goldens;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.columns.ColumnsWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that blocks round-trip through {@link BlockColumns}, and that corrupt bytes never decode to
 * other blocks.
 */
class BlockColumnsTest {

  // ---- golden files ----

  @Test
  void columns_matchGoldenFile() {
    // Only the uncompressed columns are compared, because the deflated bytes depend on the JDK's
    // zlib.
    byte[] columns = ColumnsWriter.write(blocks(RandomBlockSequences.GOLDEN));
    assertThat(hex(columns)).isEqualTo(golden("columns"));
  }

  @Test
  void read_goldenBytes_returnsTheirBlocks() {
    byte[] bytes = HexFormat.of().parseHex(golden("deflated"));
    assertThat(BlockColumns.read(RandomBlockSequences.DOCUMENT, bytes))
        .isEqualTo(RandomBlockSequences.GOLDEN);
  }

  @Test
  void read_goldenBytesWithRepeatsRemoved_returnsTheirBlocks() {
    byte[] bytes = HexFormat.of().parseHex(golden("repeats"));
    assertThat(BlockColumns.read(RandomBlockSequences.DOCUMENT, bytes)).isEqualTo(chain(7_000));
  }

  private static String golden(String name) {
    return Goldens.lines("history.txt").stream()
        .filter(line -> line.startsWith(name + ": "))
        .map(line -> line.substring(name.length() + 2))
        .findFirst()
        .orElseThrow();
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  // ---- round trips ----

  @Property(tries = 500)
  void randomBlockSequence_roundTrips(@ForAll long seed) {
    List<SignedBlock> run = RandomBlockSequences.generate(new Random(seed));
    assertThat(BlockColumns.read(RandomBlockSequences.DOCUMENT, BlockColumns.write(run)))
        .isEqualTo(run);
  }

  @Test
  void emptyList_roundTrips() {
    assertThat(BlockColumns.read(RandomBlockSequences.DOCUMENT, BlockColumns.write(List.of())))
        .isEmpty();
  }

  @Test
  @Tag("long")
  void blocksThatCompressBeyondTheMaximumRatio_roundTrip() {
    List<SignedBlock> run = chain(20_000);
    byte[] bytes = BlockColumns.write(run);
    assertThat(bytes.length).isLessThan(2 * run.size());
    assertThat(BlockColumns.read(RandomBlockSequences.DOCUMENT, bytes)).isEqualTo(run);
  }

  private static List<SignedBlock> chain(int length) {
    List<SignedBlock> chain = new ArrayList<>();
    Optional<Block> tip = Optional.empty();
    for (int i = 0; i < length; i++) {
      tip =
          Optional.of(
              Block.append(
                  RandomBlockSequences.author(1),
                  RandomBlockSequences.DOCUMENT,
                  tip,
                  List.of(),
                  1,
                  new byte[] {2, 0}));
      chain.add(new SignedBlock(tip.get(), Optional.empty()));
    }
    return chain;
  }

  @Test
  void write_blocksOfSeveralDocuments_throws() {
    SignedBlock one = RandomBlockSequences.GOLDEN.get(0);
    Block other =
        Block.append(
            RandomBlockSequences.author(1),
            RandomBlockSequences.document(2),
            Optional.empty(),
            List.of(),
            0,
            new byte[0]);
    assertThatThrownBy(
            () -> BlockColumns.write(List.of(one, new SignedBlock(other, Optional.empty()))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(other.cid().toString());
  }

  // ---- appending encoded blocks ----

  @Property(tries = 500)
  void addAll_anyDivisionOfASequence_equalsWrite(@ForAll long seed) {
    Random random = new Random(seed);
    List<SignedBlock> all = withPayloadLinks(RandomBlockSequences.generate(random), random);
    BlockColumns.Writer writer = new BlockColumns.Writer(RandomBlockSequences.DOCUMENT);
    for (int from = 0; from < all.size(); ) {
      List<SignedBlock> part = all.subList(from, from + random.nextInt(all.size() - from + 1));
      switch (random.nextInt(3)) {
        case 0 -> part.forEach(writer::add);
        case 1 -> writer.addAll(BlockColumns.write(part), null, i -> part.get(i).signature());
        default ->
            writer.addAll(
                BlockColumns.writeQuickly(part),
                i -> part.get(i).block().cid(),
                i -> part.get(i).signature());
      }
      from += part.size();
    }
    assertThat(writer.finish(false)).isEqualTo(BlockColumns.write(all));
  }

  /** Appends blocks whose payloads end with the digest of an earlier block. */
  private static List<SignedBlock> withPayloadLinks(List<SignedBlock> start, Random random) {
    List<SignedBlock> all = new ArrayList<>(start);
    for (int i = start.isEmpty() ? 0 : random.nextInt(8); i > 0; i--) {
      Block back = all.get(all.size() - 1).block();
      if (back.height() < Block.COUNT_MAX && back.nextLamport() <= Block.COUNT_MAX) {
        String linked = all.get(random.nextInt(all.size())).block().cid().digest().hex();
        byte[] payload =
            HexFormat.of()
                .parseHex("00010202340202010000040105000002418000070064747265650c20" + linked);
        all.add(
            new SignedBlock(
                Block.append(
                    back.author(), back.document(), Optional.of(back), List.of(), 1, payload),
                Optional.empty()));
      }
    }
    return all;
  }

  @Test
  void addAll_withoutCids_verifiesTheChecksum() {
    BlockColumns.Writer writer = new BlockColumns.Writer(RandomBlockSequences.document(2));
    assertThatThrownBy(
            () -> writer.addAll(BlockColumns.write(chain(3)), null, i -> Optional.empty()))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("not those that were written");
  }

  // ---- corruption ----

  @Test
  void read_forAnotherDocument_throws() {
    byte[] bytes = BlockColumns.write(RandomBlockSequences.GOLDEN);
    assertThatThrownBy(() -> BlockColumns.read(RandomBlockSequences.document(2), bytes))
        .isInstanceOf(MalformedException.class);
  }

  @Property(tries = 3_000)
  void read_corruptBytes_throwsOrReturnsTheOriginalBlocks(@ForAll long seed) {
    Random random = new Random(seed);
    List<SignedBlock> run = RandomBlockSequences.generate(random);
    byte[] bytes = BlockColumns.write(run);
    if (random.nextBoolean()) {
      bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length + 8));
    }
    for (int i = random.nextInt(4); i > 0 && bytes.length > 0; i--) {
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
    }
    try {
      assertThat(BlockColumns.read(RandomBlockSequences.DOCUMENT, bytes)).isEqualTo(run);
    } catch (MalformedException e) {
      assertThat(e).message().isNotBlank().hasLineCount(1);
    }
  }

  private static List<Block> blocks(List<SignedBlock> signed) {
    return signed.stream().map(SignedBlock::block).toList();
  }
}
