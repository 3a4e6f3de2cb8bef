package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.JoinReceipts.OpenJoin;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Stores the latest join of this device that another member is known to have. A member can have a
 * join without a receipt, so the member log alone is not enough.
 *
 * <p>The state record has the digest of the join, or zeros if the join is unknown. Must be used
 * only on the engine thread.
 */
final class JoinConfirmation {
  private static final int DIGEST_BYTES = 32;

  private final Store store;
  private final String name;
  private Optional<byte[]> value = Optional.empty();

  JoinConfirmation(Store store, ScopeId logScope) {
    this.store = store;
    this.name = StoreSchema.Records.CONFIRMED_JOINS + logScope.hex();
  }

  void load() {
    value = store.states().get(name);
    if (value.filter(digest -> digest.length != DIGEST_BYTES).isPresent()) {
      throw new CorruptDataException("state record " + name + " is corrupt");
    }
  }

  /** Returns true if a member has confirmed any join of this device. */
  boolean exists() {
    return value.isPresent();
  }

  /**
   * Records durably that a member has a join, and so all its ancestors.
   *
   * @return false if the record has named that join already
   */
  boolean put(Cid join) {
    byte[] digest = join.digest().bytes();
    if (value.filter(known -> Arrays.equals(known, digest)).isPresent()) {
      return false;
    }
    store.commit(Batch.ofStates(List.of(StateRecord.put(name, digest))));
    value = Optional.of(digest);
    return true;
  }

  /** Returns those of this device's joins without a receipt that no member is known to have. */
  List<OpenJoin> unconfirmed(List<OpenJoin> open) {
    int confirmed = 0;
    for (int i = 0; i < open.size(); i++) {
      byte[] digest = open.get(i).entry().digest().bytes();
      if (value.filter(known -> Arrays.equals(known, digest)).isPresent()
          || open.get(i).hadReceipt()) {
        confirmed = i + 1;
      }
    }
    // The member that has confirmed a join may have been removed without passing the join on.
    for (int i = 0; i < confirmed; i++) {
      if (open.get(i).isReceiptRevoked()) {
        return open.subList(i, open.size());
      }
    }
    return open.subList(confirmed, open.size());
  }
}
