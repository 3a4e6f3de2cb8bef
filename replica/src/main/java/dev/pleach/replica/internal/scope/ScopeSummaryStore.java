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
 * Stores the summaries of scopes at a clean shutdown, so that neither the next start nor the first
 * comparison with a differing peer must scan every document.
 *
 * <p>Each state record is named {@code tally/} and the scope id in hexadecimal. It contains the
 * commit sequence number (8), the number of documents (8), the digest (16) and, for a scope with
 * many documents, the symbols of its sketch in wire format. A record is valid only at that commit
 * sequence number, and is deleted as soon as it is read.
 */
final class ScopeSummaryStore {
  private static final String RECORD = StoreSchema.Records.SCOPE_SUMMARIES;

  private final Map<ScopeId, SavedSummary> loaded = new HashMap<>();

  private static final int HEADER_BYTES = 2 * Long.BYTES + Sum128.BYTES;

  /**
   * The stored summary of one scope. It includes the sketch only if the sketch is slow to build.
   */
  record SavedSummary(long documents, Sum128 digest, Optional<Symbols> sketch) {
    static final SavedSummary NONE = new SavedSummary(0, Sum128.ZERO, Optional.empty());
  }

  /**
   * Loads the stored summaries if no document has changed since they were written, and deletes
   * their records.
   */
  void resume(Store store, long commitSequence) {
    List<StateRecord> read = new ArrayList<>();
    store
        .states()
        .forEach(
            RECORD,
            (name, value) -> {
              read.add(StateRecord.delete(name));
              if (value.length >= HEADER_BYTES
                  && ByteBuffer.wrap(value).getLong() == commitSequence) {
                loaded.put(ScopeId.parse(name.substring(RECORD.length())), read(value));
              }
            });
    if (!read.isEmpty()) {
      store.commit(Batch.ofStates(read));
    }
  }

  private static SavedSummary read(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value, Long.BYTES, HEADER_BYTES - Long.BYTES);
    long documents = in.getLong();
    Sum128 digest = new Sum128(in.getLong(), in.getLong());
    byte[] symbols = Arrays.copyOfRange(value, HEADER_BYTES, value.length);
    Optional<Symbols> sketch =
        symbols.length == 0
            ? Optional.empty()
            : Symbols.parse(SketchKind.DOCUMENTS, 0, documents, symbols);
    return new SavedSummary(documents, digest, sketch);
  }

  /** Removes and returns the loaded summary of a scope. */
  Optional<SavedSummary> take(ScopeId scope) {
    return Optional.ofNullable(loaded.remove(scope));
  }

  static StateRecord record(ScopeId scope, long commitSequence, SavedSummary summary) {
    byte[] symbols =
        summary.sketch().map(sketch -> sketch.bytes(summary.documents())).orElse(new byte[0]);
    byte[] value =
        ByteBuffer.allocate(HEADER_BYTES + symbols.length)
            .putLong(commitSequence)
            .putLong(summary.documents())
            .put(summary.digest().bytes())
            .put(symbols)
            .array();
    return StateRecord.put(RECORD + scope.hex(), value);
  }
}
