package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.JoinReceipts.OpenJoin;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Stores the latest join of this device that another member is known to have. Members of earlier
 * releases write no receipts, so the member log alone is not enough.
 *
 * <p>The state record has the digest of the join. Earlier releases have written one byte, and test
 * only whether the record exists. Must be used only on the engine thread.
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

  /**
   * Returns those of this device's joins without a receipt that no member is known to have. The
   * record of an earlier release names no join, and so confirms each join that the log does not
   * show to be late.
   */
  List<OpenJoin> unconfirmed(List<OpenJoin> open) {
    int confirmed = 0;
    for (int i = 0; i < open.size(); i++) {
      byte[] digest = open.get(i).entry().digest().bytes();
      if (value.filter(known -> Arrays.equals(known, digest)).isPresent()
          || open.get(i).hadReceipt()
          || (isOfEarlierRelease() && confirmed == i && !open.get(i).isLate(Long.MIN_VALUE))) {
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

  /** Converts the record of an earlier release, which would otherwise confirm the next join too. */
  void prepareForNextJoin(List<OpenJoin> open) {
    if (isOfEarlierRelease()) {
      int confirmed = open.size() - unconfirmed(open).size();
      put(
          confirmed == 0
              ? Cid.ofBlock(Digest.of(new byte[DIGEST_BYTES]))
              : open.get(confirmed - 1).entry());
    }
  }

  private boolean isOfEarlierRelease() {
    return value.filter(known -> known.length != DIGEST_BYTES).isPresent();
  }
}
