package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.JoinReceipts;
import dev.pleach.dag.member.internal.JoinReceipts.OpenJoin;
import dev.pleach.port.KeyStore;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.List;

/**
 * Converts the records that say that a member has confirmed a join of this device, but not which
 * join. Such a record has one byte, and confirms each join that the log does not show to be late.
 */
final class JoinConfirmations {
  private static final String RECORD = StoreSchema.Records.CONFIRMED_JOINS;
  private static final int DIGEST_BYTES = 32;

  private JoinConfirmations() {}

  static void convert(UpgradeStore store, KeyStore keys) {
    LocalStore local = new LocalStore(store, new ReplicaEvents());
    PublicKey self = keys.peerKey().publicKey();
    store.forEachRecord(
        RECORD,
        (name, value) -> {
          if (value.length == 1) {
            List<OpenJoin> open =
                StoredMemberLogs.read(local, ScopeId.parse(name.substring(RECORD.length())))
                    .map(log -> new JoinReceipts(log).openJoinsOf(self))
                    .orElse(List.of());
            store.write(StateRecord.put(name, lastConfirmed(open)));
          }
        });
  }

  /** Returns the digest of the last confirmed join, or zeros if no open join is confirmed. */
  private static byte[] lastConfirmed(List<OpenJoin> open) {
    byte[] digest = new byte[DIGEST_BYTES];
    boolean isConfirmed = true;
    for (OpenJoin join : open) {
      isConfirmed = join.hadReceipt() || (isConfirmed && !join.isLate(Long.MIN_VALUE));
      if (isConfirmed) {
        digest = join.entry().digest().bytes();
      }
    }
    return digest;
  }
}
