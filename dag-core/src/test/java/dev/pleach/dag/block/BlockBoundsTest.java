package dev.pleach.dag.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pleach.dag.Cid;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.Decoded;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Tests every limit of the block format at the limit and just beyond it, for both encoding and
 * decoding.
 */
class BlockBoundsTest {
  private static final long LIMIT_53 = (1L << 53) - 1;
  private static final long LIMIT_32 = (1L << 32) - 1;

  @Test
  void height_isLimitedTo1Through53Bits() {
    assertAccepted(new FieldsBuilder().height(1), w -> w.put("h", x -> x.int64(1)));
    assertAccepted(new FieldsBuilder().height(LIMIT_53), w -> w.put("h", x -> x.int64(LIMIT_53)));
    assertRejected(() -> new FieldsBuilder().height(0).build(), w -> w.put("h", x -> x.int64(0)));
    assertRejected(
        () -> new FieldsBuilder().height(LIMIT_53 + 1).build(),
        w -> w.put("h", x -> x.int64(LIMIT_53 + 1)));
    assertRejected(() -> new FieldsBuilder().height(-1).build(), w -> w.put("h", x -> x.int64(-1)));
  }

  @Test
  void lamport_isLimitedTo1Through53Bits() {
    assertAccepted(new FieldsBuilder().lamport(1), w -> w.put("l", x -> x.int64(1)));
    assertAccepted(new FieldsBuilder().lamport(LIMIT_53), w -> w.put("l", x -> x.int64(LIMIT_53)));
    assertRejected(() -> new FieldsBuilder().lamport(0).build(), w -> w.put("l", x -> x.int64(0)));
    assertRejected(
        () -> new FieldsBuilder().lamport(LIMIT_53 + 1).build(),
        w -> w.put("l", x -> x.int64(LIMIT_53 + 1)));
  }

  @Test
  void opCount_isLimitedTo0Through65535() {
    assertAccepted(new FieldsBuilder().opCount(0), w -> w.put("n", x -> x.int64(0)));
    assertAccepted(new FieldsBuilder().opCount(65_535), w -> w.put("n", x -> x.int64(65_535)));
    assertRejected(
        () -> new FieldsBuilder().opCount(-1).build(), w -> w.put("n", x -> x.int64(-1)));
    assertRejected(
        () -> new FieldsBuilder().opCount(65_536).build(), w -> w.put("n", x -> x.int64(65_536)));
    assertBytesRejected(w -> w.put("n", x -> x.int64(1L << 32)));
  }

  @Test
  void seq_isLimitedTo1Through32Bits() {
    assertAccepted(
        new FieldsBuilder().second().seq(LIMIT_32),
        w -> w.put("b", x -> x.link(TestBlocks.cid(1_000))).put("s", x -> x.int64(LIMIT_32)));
    assertRejected(
        () -> new FieldsBuilder().second().seq(LIMIT_32 + 1).build(),
        w -> w.put("b", x -> x.link(TestBlocks.cid(1_000))).put("s", x -> x.int64(LIMIT_32 + 1)));
    assertRejected(() -> new FieldsBuilder().seq(0).build(), w -> w.put("s", x -> x.int64(0)));
  }

  @Test
  void back_isNullIfAndOnlyIfSeqIsOne() {
    assertRejected(() -> new FieldsBuilder().seq(2).build(), w -> w.put("s", x -> x.int64(2)));
    assertRejected(
        () -> new FieldsBuilder().back(TestBlocks.cid(1)).build(),
        w -> w.put("b", x -> x.link(TestBlocks.cid(1))));
  }

  @Test
  void back_isNotAmongTheParents() {
    Cid back = TestBlocks.cid(1_000);
    assertRejected(
        () -> new FieldsBuilder().second().parents(List.of(back)).build(),
        w ->
            w.put("b", x -> x.link(back))
                .put("s", x -> x.int64(2))
                .put("p", x -> links(x, List.of(back))));
  }

  @Test
  void payloadType_mustNotBeNegative() {
    assertAccepted(new FieldsBuilder().payloadType(4), w -> w.put("t", x -> x.int64(4)));
    assertAccepted(
        new FieldsBuilder().payloadType(Long.MAX_VALUE),
        w -> w.put("t", x -> x.int64(Long.MAX_VALUE)));
    assertRejected(
        () -> new FieldsBuilder().payloadType(-1).build(), w -> w.put("t", x -> x.int64(-1)));
  }

  @Test
  void payload_isLimitedTo262144Bytes() {
    byte[] atLimit = TestBlocks.filled(262_144);
    byte[] tooMuch = TestBlocks.filled(262_145);
    assertAccepted(
        new FieldsBuilder().payload(new byte[0]), w -> w.put("o", x -> x.bytes(new byte[0])));
    assertAccepted(new FieldsBuilder().payload(atLimit), w -> w.put("o", x -> x.bytes(atLimit)));
    assertRejected(
        () -> new FieldsBuilder().payload(tooMuch).build(), w -> w.put("o", x -> x.bytes(tooMuch)));
  }

  @Test
  void parentsAndAuthority_areLimitedToSixteenLinks() {
    List<Cid> atLimit = TestBlocks.cids(16);
    List<Cid> tooMany = TestBlocks.cids(17);
    assertAccepted(new FieldsBuilder().parents(atLimit), w -> w.put("p", x -> links(x, atLimit)));
    assertAccepted(new FieldsBuilder().authority(atLimit), w -> w.put("c", x -> links(x, atLimit)));
    assertRejected(
        () -> new FieldsBuilder().parents(tooMany).build(),
        w -> w.put("p", x -> links(x, tooMany)));
    assertRejected(
        () -> new FieldsBuilder().authority(tooMany).build(),
        w -> w.put("c", x -> links(x, tooMany)));
  }

  @Test
  void d3_decode_thousandsOfParents_isRejectedAtTheSeventeenth() {
    List<Cid> many = TestBlocks.cids(6_000);
    Decoded<Block> result = Block.decode(encoded(w -> w.put("p", x -> links(x, many))));
    assertThat(result.refusal()).contains("more than 16 links");
  }

  @Test
  void d3_links_unsortedOrDuplicate_areRejected() {
    List<Cid> sorted = TestBlocks.cids(2);
    for (List<Cid> wrong :
        List.of(
            List.of(sorted.get(1), sorted.get(0)),
            List.of(sorted.get(0), sorted.get(0)),
            List.of(sorted.get(0), sorted.get(1), sorted.get(1)))) {
      assertRejected(
          () -> new FieldsBuilder().parents(wrong).build(), w -> w.put("p", x -> links(x, wrong)));
      assertRejected(
          () -> new FieldsBuilder().authority(wrong).build(),
          w -> w.put("c", x -> links(x, wrong)));
    }
  }

  @Test
  void d3_links_toOtherCodecsAndHashes_areRejected() {
    List<Cid> nonBlockCids = new ArrayList<>();
    nonBlockCids.add(Cid.ofRaw(new byte[1]));
    nonBlockCids.add(Cid.parse("QmbWqxBEKC3P8tqsKc98xmWNzrzDtRLMiMPL8wBuTGsMnR"));
    nonBlockCids.add(Cid.parse("bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi"));
    for (Cid wrong : nonBlockCids) {
      assertRejected(
          () -> new FieldsBuilder().parents(List.of(wrong)).build(),
          w -> w.put("p", x -> links(x, List.of(wrong))));
      assertRejected(
          () -> new FieldsBuilder().authority(List.of(wrong)).build(),
          w -> w.put("c", x -> links(x, List.of(wrong))));
      assertRejected(
          () -> new FieldsBuilder().second().back(wrong).build(),
          w -> w.put("b", x -> x.link(wrong)).put("s", x -> x.int64(2)));
    }
  }

  @Test
  void decode_idWithout32Bytes_isRejected() {
    for (int length : new int[] {0, 31, 33}) {
      assertBytesRejected(w -> w.put("a", x -> x.bytes(new byte[length])));
      assertBytesRejected(w -> w.put("d", x -> x.bytes(new byte[length])));
    }
  }

  @Test
  void decode_missingOrExtraKey_isRejected() {
    for (String key : RawBlock.KEYS) {
      assertBytesRejected(w -> w.remove(key));
    }
    assertBytesRejected(w -> w.put("w", CborWriter::nil));
    assertBytesRejected(w -> w.put("aa", CborWriter::nil));
  }

  @Test
  void decode_fieldOfWrongType_isRejected() {
    for (String key : RawBlock.KEYS) {
      assertBytesRejected(w -> w.put(key, x -> x.text("text")));
      assertBytesRejected(w -> w.put(key, x -> x.bool(true)));
      assertBytesRejected(w -> w.put(key, x -> x.startMap(0).endMap()));
    }
    assertBytesRejected(w -> w.put("a", x -> x.link(TestBlocks.cid(1))));
    assertBytesRejected(w -> w.put("o", x -> x.link(TestBlocks.cid(1))));
  }

  @Test
  void version_otherThanOneIsUnsupported() {
    for (long version : new long[] {0, 2, 1L << 40}) {
      Decoded<Block> result = Block.decode(encoded(w -> w.put("v", x -> x.int64(version))));
      assertThat(result.refusal()).contains("unsupported version " + version);
    }
  }

  @Test
  void length_ofLargestPossibleBlock_isWithinTheLimit() {
    FieldsBuilder greatest =
        new FieldsBuilder()
            .second()
            .seq(LIMIT_32)
            .height(LIMIT_53)
            .lamport(LIMIT_53)
            .opCount(65_535)
            .payloadType(Long.MAX_VALUE)
            .parents(TestBlocks.cids(16))
            .authority(TestBlocks.cids(16))
            .payload(TestBlocks.filled(262_144));
    assertThat(greatest.build().length()).isEqualTo(263_633).isLessThanOrEqualTo(Block.BYTES_MAX);
  }

  @Test
  void b5_decode_inputAboveSizeLimit_isRejectedBeforeParsing() {
    assertThat(Block.decode(new byte[Block.BYTES_MAX + 1]).refusal())
        .contains("264193 bytes, at most 264192 are allowed");
    assertThat(Block.decode(new byte[Block.BYTES_MAX]).refusal().orElseThrow())
        .contains("bytes follow");
  }

  private static void links(CborWriter writer, List<Cid> links) {
    writer.startList(links.size());
    links.forEach(writer::link);
    writer.endList();
  }

  private static void assertAccepted(FieldsBuilder fields, Consumer<RawBlock> change) {
    Block written = fields.build();
    Block read = Block.decode(written.bytes()).orThrow();
    assertThat(read).isEqualTo(written).hasSameHashCodeAs(written);
    assertThat(read.bytes()).isEqualTo(written.bytes());
    Decoded<Block> raw = Block.decode(encoded(change));
    assertThat(raw.refusal()).isEmpty();
  }

  private static void assertRejected(Runnable write, Consumer<RawBlock> change) {
    assertThatIllegalArgumentException().isThrownBy(write::run);
    assertBytesRejected(change);
  }

  private static void assertBytesRejected(Consumer<RawBlock> change) {
    Decoded<Block> result = Block.decode(encoded(change));
    assertThat(result.value()).isEmpty();
    assertThat(result.refusal().orElseThrow()).isNotBlank().hasLineCount(1);
  }

  private static byte[] encoded(Consumer<RawBlock> change) {
    RawBlock raw = new RawBlock();
    change.accept(raw);
    return raw.encode();
  }
}
