package dev.pleach.replica.internal.kernel.scope;

import com.google.common.collect.Sets;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the summaries of scopes, so that neither the next start nor the first comparison with a
 * differing peer must scan every document.
 *
 * <p>Each state record is named {@code tally/} and the scope id in hexadecimal. It contains the
 * commit sequence number (8), the number of documents (8), the digest (16) and, for a scope with
 * many documents, the symbols of its sketch in wire format.
 *
 * <p>Only changed summaries are written. The record {@code tally-check} contains the commit
 * sequence number (8) at which all records are valid, and the sum of their checksums (8). Each
 * change of a document raises that number, which invalidates the records.
 */
final class ScopeSummaryStore {
  private static final Logger LOG = LoggerFactory.getLogger(ScopeSummaryStore.class);
  private static final String RECORD = StoreSchema.Records.SCOPE_SUMMARIES;

  private static final String CHECK = StoreSchema.Records.SCOPE_SUMMARY_CHECK;

  private final Map<ScopeId, SavedSummary> loaded = new HashMap<>();

  /** The records in the store. A record with unknown or outdated content has no digest. */
  private final Map<ScopeId, Written> written = new HashMap<>();

  /** The sum of the checksums in {@link #written}. */
  private long checksums;

  private byte[] writtenCheck = new byte[0];

  /** The scopes whose records may be outdated, unless {@link #mustExamineAll} is true. */
  private Set<ScopeId> changed = new LinkedHashSet<>();

  private boolean mustExamineAll = true;

  private record Written(Optional<Sum128> digest, boolean hasSketch, long checksum) {
    static final Written UNKNOWN = new Written(Optional.empty(), false, 0);

    static Written of(ScopeId scope, SavedSummary summary, byte[] value) {
      return new Written(
          Optional.of(summary.digest()), summary.sketch().isPresent(), checksumOf(scope, value));
    }

    boolean matches(JoinedScope scope) {
      return digest.equals(Optional.of(scope.digest())) && (hasSketch || !scope.savesSketch());
    }
  }

  private static final int HEADER_BYTES = 2 * Long.BYTES + Sum128.BYTES;

  /**
   * The stored summary of one scope. It includes the sketch only if the sketch is slow to build.
   */
  record SavedSummary(long documents, Sum128 digest, Optional<Symbols> sketch) {
    static final SavedSummary NONE = new SavedSummary(0, Sum128.ZERO, Optional.empty());
  }

  /** Loads the stored summaries if they are intact, and no document has changed since. */
  void resume(Store store, long commitSequence) {
    Map<ScopeId, byte[]> values = new HashMap<>();
    try {
      store
          .states()
          .forEach(
              RECORD,
              (name, value) -> values.put(ScopeId.parse(name.substring(RECORD.length())), value));
      writtenCheck = store.states().get(CHECK).orElse(writtenCheck);
    } catch (CorruptDataException e) {
      LOG.warn("the stored summaries are corrupt, so all documents are read: {}", e.getMessage());
    }
    long sum =
        values.entrySet().stream().mapToLong(one -> checksumOf(one.getKey(), one.getValue())).sum();
    boolean areValid = Arrays.equals(writtenCheck, toCheck(commitSequence, sum));
    values.forEach(
        (scope, value) -> {
          if (areValid) {
            SavedSummary summary = read(value);
            loaded.put(scope, summary);
            setWritten(scope, Optional.of(Written.of(scope, summary, value)));
          } else {
            written.put(scope, Written.UNKNOWN);
          }
        });
  }

  private static long checksumOf(ScopeId scope, byte[] value) {
    CRC32 crc = new CRC32();
    crc.update(scope.bytes());
    crc.update(value);
    return crc.getValue();
  }

  private static byte[] toCheck(long commitSequence, long checksums) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(commitSequence).putLong(checksums).array();
  }

  /** Discards the summaries that were not taken, which must happen before any document changes. */
  void discardLoaded() {
    loaded.clear();
  }

  /** Lets the next save examine a scope that was joined or left, or whose summary has changed. */
  void markChanged(ScopeId scope) {
    if (!mustExamineAll) {
      changed.add(scope);
    }
  }

  /**
   * Passes the records that update the store to a function that commits the records or throws.
   *
   * @param joined all joined scopes, or none while their summaries may be wrong
   */
  void save(
      Map<ScopeId, JoinedScope> joined, long commitSequence, Consumer<List<StateRecord>> commit) {
    Set<ScopeId> examined =
        mustExamineAll || joined.isEmpty()
            ? Sets.union(written.keySet(), joined.keySet())
            : changed;
    List<StateRecord> records = new ArrayList<>();
    Map<ScopeId, Optional<Written>> updates = new HashMap<>();
    for (ScopeId id : examined) {
      JoinedScope scope = joined.get(id);
      if (scope == null && written.containsKey(id)) {
        records.add(StateRecord.delete(RECORD + id.hex()));
        updates.put(id, Optional.empty());
      } else if (scope != null && !written.getOrDefault(id, Written.UNKNOWN).matches(scope)) {
        SavedSummary summary = scope.savedSummary();
        byte[] value = encode(commitSequence, summary);
        records.add(StateRecord.put(RECORD + id.hex(), value));
        updates.put(id, Optional.of(Written.of(id, summary, value)));
      }
    }
    updates.forEach(this::setWritten);
    byte[] check = toCheck(commitSequence, checksums);
    if (!records.isEmpty() || (!joined.isEmpty() && !Arrays.equals(check, writtenCheck))) {
      records.add(StateRecord.put(CHECK, check));
    }
    changed = new LinkedHashSet<>();
    mustExamineAll = joined.isEmpty();
    try {
      commit.accept(records);
    } catch (StoreException e) {
      updates.keySet().forEach(this::markUnknown); // The failed commit may have reached the store.
      throw e;
    }
    writtenCheck = check;
  }

  private void setWritten(ScopeId scope, Optional<Written> state) {
    Written before = state.isPresent() ? written.put(scope, state.get()) : written.remove(scope);
    checksums += state.map(Written::checksum).orElse(0L) - (before == null ? 0 : before.checksum());
  }

  private void markUnknown(ScopeId scope) {
    setWritten(scope, Optional.of(Written.UNKNOWN));
    markChanged(scope);
  }

  /**
   * Returns the deletion of a scope's record, if there is a record. The caller's commit may fail.
   */
  Optional<StateRecord> deletion(ScopeId scope) {
    if (!written.containsKey(scope)) {
      return Optional.empty();
    }
    markUnknown(scope);
    return Optional.of(StateRecord.delete(RECORD + scope.hex()));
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

  private static byte[] encode(long commitSequence, SavedSummary summary) {
    byte[] symbols =
        summary.sketch().map(sketch -> sketch.bytes(summary.documents())).orElse(new byte[0]);
    return ByteBuffer.allocate(HEADER_BYTES + symbols.length)
        .putLong(commitSequence)
        .putLong(summary.documents())
        .put(summary.digest().bytes())
        .put(symbols)
        .array();
  }
}
