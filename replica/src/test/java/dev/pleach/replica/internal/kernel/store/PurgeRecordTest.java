package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.replica.Histories;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the format of purge records (docs/spec/purges.md). */
class PurgeRecordTest {
  private static final DocumentId TARGET = Histories.NAME.documentId();
  private static final AuthorId AUTHOR = Histories.author(1);

  private final Payload written =
      DocumentEditor.on(DocumentCrdt.MAP.empty()).set(Path.of("k"), Value.of("secret")).finish();
  private final Block original =
      Block.append(AUTHOR, TARGET, Optional.empty(), List.of(), written.opCount(), written.bytes());
  private final PurgeRecord.StubKey key = PurgeRecord.StubKey.of(original);
  private final PurgeMask mask =
      PurgeMask.read(ByteBuffer.wrap(HexFormat.of().parseHex("0200808040")));
  private final Payload blank = written.blank(TARGET, mask);
  private final byte[] payload =
      PurgeRecord.encode(
          TARGET,
          3,
          Frontier.of(List.of(original.cid())),
          List.of(new PurgeRecord.Row(key, 1, mask, blank.bytes())),
          AUTHOR,
          UnaryOperator.identity());
  private final DocumentName name = PurgeRecord.nameFor(Histories.NAME, block(AUTHOR, payload), 0);

  private static Block block(AuthorId author, byte[] payload) {
    return Block.append(author, TARGET, Optional.empty(), List.of(), Block.TYPE_PURGE, 1, payload);
  }

  /** The output of deflate may differ between JDKs, so only the inflated bytes are compared. */
  private static Value inflate(Value compressed) {
    return Value.of(
        Compression.inflate(((Value.ByteString) compressed).bytes(), 0, 1_000).orElseThrow());
  }

  @Test
  void encode_oneRow_hasGoldenBytes() {
    List<Value> items =
        new ArrayList<>(
            ((Value.ListValue) DagCbor.decode(payload, payload.length).orThrow()).values());
    items.set(6, inflate(items.get(6)));
    items.set(8, inflate(items.get(8)));
    assertThat(HexFormat.of().formatHex(DagCbor.encode(Value.of(items))))
        .isEqualTo(
            "89"
                + "58200ba8118db40926c481ef40f1e59a7ac9e4c0d5bac8bc71d1dd3afa954bfe6f86" // target
                + "03" // generation
                + "5820125f60916ea3d9a8af528960122186f92f61c50e32016c2f31904bbeae7674d0" // heads
                + "0101" // lowest, highest
                + "507703f72332df37be91563a17d39350c0" // keys
                + "450200808040" // masks
                + "04" // type
                + "570000001300010202100202010000000106000400616b04");
  }

  @Test
  void nameFor_fixedPayload_hasGoldenIdHashAndSortsBeforeTarget() {
    DocumentName fixed =
        PurgeRecord.nameFor(Histories.NAME, block(AUTHOR, new byte[] {1, 2, 3}), 0);
    assertThat(fixed.idHash().hex())
        .isEqualTo("50d1bcd588d17b684955947b5afc0292385d9f9bfa46ea7d000000000000000b");
    assertThat(fixed.documentId()).isLessThan(TARGET);
  }

  @Test
  void of_encodedRecord_returnsItsFields() {
    PurgeRecord record = PurgeRecord.of(name, block(AUTHOR, payload)).orElseThrow();
    assertThat(record.target()).isEqualTo(TARGET);
    assertThat(record.generation()).isEqualTo(3);
    assertThat(record.heads()).containsExactly(original.cid());
    assertThat(record.heights()).isEqualTo(new PurgeRecord.Heights(1, 1));
    assertThat(record.keys()).containsExactly(key);
    assertThat(record.open(original.toStub(), key, UnaryOperator.identity()).map(Payload::of))
        .contains(blank);
  }

  @Test
  void of_otherAuthorPayloadOrMemberState_isNoRecord() {
    byte[] changed = payload.clone();
    changed[5]++;
    BlockFields otherState =
        new BlockFields(
            AUTHOR,
            Optional.empty(),
            List.of(original.cid()),
            TARGET,
            1,
            1,
            1,
            payload,
            List.of(),
            1,
            Block.TYPE_PURGE);
    assertThat(PurgeRecord.of(name, block(Histories.author(2), payload))).isEmpty();
    assertThat(PurgeRecord.of(name, block(AUTHOR, changed))).isEmpty();
    assertThat(PurgeRecord.of(name, Block.of(otherState))).isEmpty();
  }

  @Test
  void decode_arbitraryBytes_neverThrows() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      byte[] bytes = Arrays.copyOf(payload, i % 10 == 0 ? random.nextInt(200) : payload.length);
      for (int change = 0; change <= i % 4 && bytes.length > 0; change++) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      Optional<PurgeRecord> record = PurgeRecord.decode(block(AUTHOR, bytes));
      record.ifPresent(one -> assertThat(one.weight()).isPositive());
      record
          .flatMap(one -> one.open(original.toStub(), key, UnaryOperator.identity()))
          .ifPresent(
              view ->
                  assertThat(Payload.of(view).blank(TARGET, mask).opCount())
                      .isEqualTo(written.opCount()));
    }
  }

  @Test
  @Tag("long")
  void blank_arbitraryMask_neverThrows() {
    List<Value> two = List.of(Value.of("a"), Value.of(2));
    Payload all =
        DocumentEditor.on(DocumentCrdt.MAP.empty())
            .writtenAt(5)
            .set(Path.of("a", "b"), Value.of("x\ud83d\ude00"))
            .make(Path.of("text"), ContainerType.TEXT)
            .insertText(Path.of("text"), 0, "hedge")
            .markText(Path.of("text"), 0, 2, "link", Value.of("to"))
            .push(Path.of("list"), two)
            .move(Path.of("list"), 0, 1)
            .addToSet(Path.of("set"), Value.of("member"))
            .addToCounter(Path.of("counter"), 2)
            .increment(Path.of("number"), Value.of(1))
            .finish(new byte[8]);
    Block stub =
        Block.append(AUTHOR, TARGET, Optional.empty(), List.of(), all.opCount(), all.bytes())
            .toStub();
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      PurgeMask arbitrary = PurgeMask.NONE;
      for (int range = 0; range <= i % 8; range++) {
        long start =
            random.nextInt(4) == 0
                ? (1L << 36) + random.nextInt(8)
                : (long) random.nextInt(all.opCount()) << 20;
        arbitrary = arbitrary.union(maskOf(start, random.nextBoolean() ? 1 : 1 << 20));
      }
      // A row's ops need not match its mask.
      for (Payload ops : List.of(all, all.blank(TARGET, arbitrary))) {
        Block view = PurgeRecord.view(stub, arbitrary, ops.bytes()).orElseThrow();
        EventGraph<Payload> events = new EventGraph<>();
        events.append(view, Payload.of(view).blank(TARGET, mask));
        assertThat(
                DocumentCrdt.MAP
                    .advance(DocumentCrdt.MAP.empty(), events, 0)
                    .snapshot()
                    .canonicalBytes())
            .isNotEmpty();
      }
    }
  }

  private static PurgeMask maskOf(long start, long length) {
    ByteBuffer out = ByteBuffer.allocate(32).put((byte) 2);
    for (long number : new long[] {start, length}) {
      for (; number >= 0x80; number >>= 7) {
        out.put((byte) (number | 0x80));
      }
      out.put((byte) number);
    }
    return PurgeMask.read(out.flip());
  }
}
