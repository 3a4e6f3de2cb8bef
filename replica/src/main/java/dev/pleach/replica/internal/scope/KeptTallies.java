package dev.pleach.replica.internal.scope;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sketch.SketchKind;
import dev.pleach.dag.sketch.Symbols;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The tallies of scopes as the last orderly end left them, so that a start need not look at every
 * document, nor the first peer that has something else. State records named {@code tally/} and the
 * scope in hexadecimal hold time(8) documents(8) digest(16) and, of a scope with many documents,
 * the symbols of its sketch as they are sent; they count only at that time, and are deleted as soon
 * as they are read.
 */
final class KeptTallies {
  private static final String RECORD = StoreSchema.Records.SCOPE_SUMMARIES;

  private final Map<ScopeId, Tally> kept = new HashMap<>();

  private static final int SUMS = 2 * Long.BYTES + Sum128.BYTES;

  /** What is kept of one scope; the sketch only if it takes long to make. */
  record Tally(long documents, Sum128 digest, Optional<Symbols> sketch) {
    static final Tally NONE = new Tally(0, Sum128.ZERO, Optional.empty());
  }

  /** Takes up what the store has, if nothing has moved since. */
  void resume(Store store, long now) {
    List<StateRecord> read = new ArrayList<>();
    store
        .states()
        .forEach(
            RECORD,
            (name, value) -> {
              read.add(StateRecord.delete(name));
              if (value.length >= SUMS && ByteBuffer.wrap(value).getLong() == now) {
                kept.put(ScopeId.parse(name.substring(RECORD.length())), read(value));
              }
            });
    if (!read.isEmpty()) {
      store.commit(Batch.ofStates(read));
    }
  }

  private static Tally read(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value, Long.BYTES, SUMS - Long.BYTES);
    long documents = in.getLong();
    Sum128 digest = new Sum128(in.getLong(), in.getLong());
    byte[] symbols = Arrays.copyOfRange(value, SUMS, value.length);
    Optional<Symbols> sketch =
        symbols.length == 0
            ? Optional.empty()
            : Symbols.parse(SketchKind.DOCUMENTS, 0, documents, symbols);
    return new Tally(documents, digest, sketch);
  }

  /** Returns what is kept of a scope, once. */
  Optional<Tally> take(ScopeId scope) {
    return Optional.ofNullable(kept.remove(scope));
  }

  static StateRecord record(ScopeId scope, long now, Tally tally) {
    byte[] symbols =
        tally.sketch().map(sketch -> sketch.bytes(tally.documents())).orElse(new byte[0]);
    byte[] value =
        ByteBuffer.allocate(SUMS + symbols.length)
            .putLong(now)
            .putLong(tally.documents())
            .put(tally.digest().bytes())
            .put(symbols)
            .array();
    return StateRecord.put(RECORD + scope.hex(), value);
  }
}
