package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.ScopeAgreement;
import dev.pleach.dag.sync.internal.ScopeMemory;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Persists the last agreed sync state for each pair of peer and scope. Each state record is named
 * {@code met/}, the peer's id, a slash and the scope's id. It contains a DAG-CBOR list of the
 * digest (16 bytes), the moving average (uint) and the symbols (bytes, with n = 0). Records are
 * written when a connection ends. Losing a record costs half a round trip. Must be used only on the
 * engine thread.
 */
public final class SyncStateCache {
  public static final String RECORD = StoreSchema.Records.SYNC_STATES;

  /** The maximum number of records, which have about 7 KB each. */
  public static final int RECORDS_MAX = 1_024;

  private final Store store;
  private final PeerClocks clocks;
  private final ReplicaEvents events;
  private final Set<String> names = new LinkedHashSet<>();
  private final Map<String, ScopeAgreement> unwritten = new LinkedHashMap<>();

  /** Creates a cache that also publishes an event when a peer is found to have a document. */
  public SyncStateCache(Store store, PeerClocks clocks, ReplicaEvents events) {
    this.events = events;
    this.store = store;
    this.clocks = clocks;
  }

  /** Loads the names of the stored records. */
  void resume() {
    store.states().forEach(RECORD, (name, _) -> names.add(name));
  }

  /** Returns the object in which a session with this peer stores its sync state. */
  public ScopeMemory forPeer(PeerId peer) {
    return new ScopeMemory() {
      @Override
      public Optional<ScopeAgreement> recall(ScopeId scope) {
        String name = name(peer, scope);
        return Optional.ofNullable(unwritten.get(name)).or(() -> read(name));
      }

      @Override
      public void remember(ScopeId scope, ScopeAgreement agreement) {
        unwritten.put(name(peer, scope), agreement);
      }

      @Override
      public void holds(DocumentId document, long blocks) {
        events.notifyAcknowledgementListeners(any -> any.peerAcknowledged(peer, document, blocks));
      }

      @Override
      public void timeOfDay(long millis) {
        clocks.recordPeerTime(peer, millis);
      }
    };
  }

  /** Deletes the state of a peer and a scope, if there is one. */
  void forget(PeerId peer, ScopeId scope) {
    String name = name(peer, scope);
    unwritten.remove(name);
    if (names.remove(name)) {
      store.commit(Batch.ofStates(List.of(StateRecord.delete(name))));
    }
  }

  private static String name(PeerId peer, ScopeId scope) {
    return RECORD + peer.key().hex() + "/" + scope.hex();
  }

  private Optional<ScopeAgreement> read(String name) {
    return names.contains(name)
        ? store.states().get(name).flatMap(SyncStateCache::decode)
        : Optional.empty();
  }

  /** Writes the states that have changed since the last flush. */
  public void flush() {
    List<StateRecord> records = new ArrayList<>();
    unwritten.forEach(
        (name, agreement) -> {
          names.remove(name);
          names.add(name);
          records.add(StateRecord.put(name, encode(agreement)));
        });
    while (names.size() > RECORDS_MAX) {
      String oldest = names.iterator().next();
      names.remove(oldest);
      records.removeIf(record -> record.name().equals(oldest));
      records.add(StateRecord.delete(oldest));
    }
    unwritten.clear();
    if (!records.isEmpty()) {
      store.commit(Batch.ofStates(records));
    }
  }

  private static byte[] encode(ScopeAgreement agreement) {
    return CborWriter.write(
        8_192,
        writer ->
            writer
                .startList(3)
                .bytes(agreement.digest().bytes())
                .int64((long) Math.ceil(agreement.average()))
                .bytes(agreement.prefix().bytes(0))
                .endList());
  }

  private static Optional<ScopeAgreement> decode(byte[] value) {
    return DagCbor.decodeLenient(value, StateRecord.VALUE_BYTES_MAX, SyncStateCache::readFields)
        .value()
        .flatMap(read -> read);
  }

  private static Optional<ScopeAgreement> readFields(CborReader reader) {
    reader.startList();
    Sum128 digest = Sum128.of(reader.bytesOf("digest", Sum128.BYTES));
    long average = reader.int64("average", 0, Long.MAX_VALUE);
    byte[] symbols = reader.bytes("symbols", StateRecord.VALUE_BYTES_MAX);
    reader.endList();
    return Symbols.parse(SketchKind.DOCUMENTS, 0, 0, symbols)
        .filter(prefix -> prefix.count() == ScopeAgreement.PREFIX_SYMBOLS)
        .map(prefix -> new ScopeAgreement(digest, average, prefix));
  }
}
