package dev.pleach.dag.sync.internal.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SymbolStream;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.OpenBody;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.TipItem;
import java.util.List;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when {@link TipReader} gives up on a tip sketch that cannot be decoded. */
class TipReaderTest {
  private static final Sum128 KEY = new Sum128(7, 9);
  private static final int CLAIMED = 9_000;
  private static final int FIXED_BYTES = SketchKind.TIPS.itemBytes() + Long.BYTES;

  private final List<Tip> tips = tips(9_000);
  private final TipReader reader = new TipReader(new TipListBuffer.TipQuota());
  private final Random random = new Random(5);

  @Test
  void symbols_notRequested_areRefused() {
    TipReader.Outcome.NeedsMore more = opened(64, i -> 0);
    int requested = more.from() + more.count();

    assertThat(reader.readSymbols(symbols(64, requested - 64 + 1, i -> 0)))
        .isEqualTo(new TipReader.Outcome.Undecodable(CLAIMED));
  }

  @Test
  void symbols_neverDecodable_areRequestedTwelveTimes() {
    TipReader.Outcome outcome = opened(64, i -> 0);
    int requestCount = 0;
    while (outcome instanceof TipReader.Outcome.NeedsMore more && requestCount < 100) {
      requestCount++;
      outcome = reader.readSymbols(symbols(more.from(), more.count(), i -> 0));
    }
    assertThat(outcome).isEqualTo(new TipReader.Outcome.Undecodable(CLAIMED));
    assertThat(requestCount).isEqualTo(TipAdvertiser.ROUNDS_MAX);
  }

  @Test
  void symbols_farMoreThanEstimate_endDecoding() {
    // The first counts indicate a large difference, and the later counts indicate none.
    TipReader.Outcome.NeedsMore more = opened(64, i -> i < 4 ? 0 : 8);
    assertThat(more.from() + more.count()).isGreaterThan(1_024);

    assertThat(reader.readSymbols(symbols(more.from(), more.count(), i -> 0)))
        .isEqualTo(new TipReader.Outcome.Undecodable(CLAIMED));
  }

  private TipReader.Outcome.NeedsMore opened(int count, LongUnaryOperator countOffset) {
    OpenBody body = new OpenBody.Sketched(KEY, CLAIMED, bytes(0, count, countOffset));
    TipReader.Outcome outcome = reader.readOpen(new TipsOnlyDocument(tips), body);
    assertThat(outcome).isInstanceOf(TipReader.Outcome.NeedsMore.class);
    return (TipReader.Outcome.NeedsMore) outcome;
  }

  private Message.DocSymbols symbols(int from, int count, LongUnaryOperator countOffset) {
    return new Message.DocSymbols(2, from, bytes(from, count, countOffset));
  }

  /**
   * Returns symbols that reveal no item, and whose counts differ from the local counts by the given
   * offsets.
   */
  private byte[] bytes(int from, int count, LongUnaryOperator countOffset) {
    List<TipItem> items = tips.stream().map(TipItem::of).toList();
    SymbolStream own =
        new SymbolStream(SketchKind.TIPS, SketchKey.of(KEY.bytes()), TipAdvertiser.items(items));
    own.next(from);
    Column out = new Column();
    for (int i = from; i < from + count; i++) {
      byte[] symbol = own.next(1).bytes(tips.size());
      byte[] fixed = new byte[FIXED_BYTES];
      random.nextBytes(fixed);
      out.put(fixed);
      out.putSigned(count(symbol) + countOffset.applyAsLong(i));
    }
    return out.toBytes();
  }

  private static long count(byte[] symbol) {
    long value = 0;
    for (int i = FIXED_BYTES; i < symbol.length; i++) {
      value |= (symbol[i] & 0x7fL) << 7 * (i - FIXED_BYTES);
    }
    return value >>> 1 ^ -(value & 1);
  }

  private static List<Tip> tips(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Digest.sha256(new byte[] {(byte) i, (byte) (i >> 8)}))
        .map(digest -> new Tip(AuthorId.of(digest.bytes()), 1, Cid.ofBlock(digest)))
        .sorted()
        .toList();
  }
}
