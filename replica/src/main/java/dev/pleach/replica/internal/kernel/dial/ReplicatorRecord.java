package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.Direction;
import dev.pleach.replica.internal.kernel.scope.Selection;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The persistent settings of a replicator. The state record is named {@code replicator/} and the
 * address. It contains a DAG-CBOR list of: whether the replicator is paused (bool), whether
 * everything is replicated (bool), otherwise the ids of the scopes (a list, 32 bytes each), and the
 * key of the peer that answered last (32 bytes, or null). For one-way replication, 1 for pull or 2
 * for push follows.
 *
 * <p>The record {@code added-by/} and the address contains 01 for a hint or else 00, and the owners
 * (32 bytes each).
 *
 * @param peer the peer that answered last; stored so that the selection applies from the first
 *     message, regardless of which side dials
 * @param owners the common scopes of the databases whose invites or hosts have added the
 *     replicator; empty if the application has added the replicator
 * @param isHint true if only invites have named the address
 */
public record ReplicatorRecord(
    Selection selection,
    boolean isPaused,
    Optional<PeerId> peer,
    Set<ScopeId> owners,
    boolean isHint) {
  static final String PREFIX = StoreSchema.Records.REPLICATORS;
  private static final String OWNERS = StoreSchema.Records.REPLICATOR_OWNERS;
  private static final int ID_BYTES = 32;
  private static final List<Direction> DIRECTIONS =
      List.of(Direction.BOTH, Direction.PULL, Direction.PUSH);

  /** The settings that replicate everything with any peer that answers. */
  public static final ReplicatorRecord DEFAULT =
      new ReplicatorRecord(Selection.ALL, false, Optional.empty(), Set.of(), false);

  ReplicatorRecord withSelection(Selection other) {
    return new ReplicatorRecord(other, isPaused, peer, owners, isHint);
  }

  ReplicatorRecord withPaused(boolean other) {
    return new ReplicatorRecord(selection, other, peer, owners, isHint);
  }

  ReplicatorRecord withPeer(PeerId other) {
    return new ReplicatorRecord(selection, isPaused, Optional.of(other), owners, isHint);
  }

  public ReplicatorRecord withOwners(Set<ScopeId> others, boolean hint) {
    return new ReplicatorRecord(selection, isPaused, peer, Set.copyOf(others), hint);
  }

  /**
   * Returns true if a peer has answered last, or if no peer has answered yet and the address
   * contains the id of the peer.
   */
  public boolean appliesTo(PeerAddress address, PeerId other) {
    return peer.map(other::equals).orElseGet(() -> address.text().endsWith("/p2p/" + other));
  }

  /** Returns the scopes that are currently exchanged with the peer. */
  Selection effectiveSelection() {
    return isPaused ? Selection.NOTHING.with(selection.direction()) : selection;
  }

  public static List<StateRecord> removal(PeerAddress address) {
    return List.of(
        StateRecord.delete(PREFIX + address.text()), StateRecord.delete(OWNERS + address.text()));
  }

  public List<StateRecord> toStateRecords(PeerAddress address) {
    ByteBuffer value =
        ByteBuffer.allocate(1 + owners.size() * ID_BYTES).put((byte) (isHint ? 1 : 0));
    owners.stream().sorted().forEach(owner -> value.put(owner.bytes()));
    String name = OWNERS + address.text();
    return List.of(
        toStateRecord(address),
        owners.isEmpty() ? StateRecord.delete(name) : StateRecord.put(name, value.array()));
  }

  public ReplicatorRecord withStoredOwners(Store store, PeerAddress address) {
    byte[] value = store.states().get(OWNERS + address.text()).orElse(new byte[0]);
    Set<ScopeId> stored = new HashSet<>();
    for (int at = 1; at + ID_BYTES <= value.length; at += ID_BYTES) {
      stored.add(ScopeId.of(Arrays.copyOfRange(value, at, at + ID_BYTES)));
    }
    return withOwners(stored, !stored.isEmpty() && value[0] == 1);
  }

  public StateRecord toStateRecord(PeerAddress address) {
    byte[] value =
        CborWriter.write(
            64 + selection.scopes().size() * (ID_BYTES + 2),
            writer -> {
              Direction direction = selection.direction();
              writer
                  .startList(direction == Direction.BOTH ? 4 : 5)
                  .bool(isPaused)
                  .bool(selection.isAll());
              writer.startList(selection.scopes().size());
              selection.scopes().stream().sorted().forEach(scope -> writer.bytes(scope.bytes()));
              writer.endList();
              peer.ifPresentOrElse(id -> writer.bytes(id.key().bytes()), writer::nil);
              if (direction != Direction.BOTH) {
                writer.int64(DIRECTIONS.indexOf(direction));
              }

              writer.endList();
            });
    return StateRecord.put(PREFIX + address.text(), value);
  }

  public static ReplicatorRecord read(String name, byte[] value) {
    return DagCbor.decodeLenient(value, StateRecord.VALUE_BYTES_MAX, ReplicatorRecord::readFields)
        .value()
        .orElseThrow(() -> new CorruptDataException("state record " + name + " is corrupt"));
  }

  private static ReplicatorRecord readFields(CborReader reader) {
    reader.startList();
    boolean isPaused = reader.bool();
    boolean isAll = reader.bool();
    Set<ScopeId> scopes = readScopes(reader);
    Optional<PeerId> peer = Optional.empty();
    if (reader.atNull()) {
      reader.nil();
    } else {
      peer = Optional.of(new PeerId(PublicKey.of(reader.bytesOf("peer key", ID_BYTES))));
    }
    Direction direction = Direction.BOTH;
    if (!reader.atEnd()) {
      direction = DIRECTIONS.get((int) reader.int64("direction", 1, 2));
    }

    reader.endList();
    return new ReplicatorRecord(
        new Selection(isAll, scopes, direction), isPaused, peer, Set.of(), false);
  }

  private static Set<ScopeId> readScopes(CborReader reader) {
    Set<ScopeId> scopes = new HashSet<>();
    reader.startList();
    while (!reader.atEnd()) {
      scopes.add(ScopeId.of(reader.bytesOf("scope id", ID_BYTES)));
    }
    reader.endList();
    return scopes;
  }
}
