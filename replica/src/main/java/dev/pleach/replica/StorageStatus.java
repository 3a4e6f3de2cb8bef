package dev.pleach.replica;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The status of the sync through a remote storage.
 *
 * @param address the address of the storage, as users write it
 * @param lastSync the last time, by this device's clock, at which all remote data had been read and
 *     all local data had been written; empty if that has not happened since the start
 * @param isBusy whether a read or write is in progress
 * @param blocksIn the number of blocks received since the start
 * @param blocksOut the number of blocks written since the start
 * @param unwritten the number of local commits that are not in the storage yet; when the number is
 *     0, a removable drive can be unplugged. Until the first sync, the number includes an estimate
 *     of the earlier changes.
 * @param findings the known anomalies in the logs
 * @param trouble the reason why the storage cannot be used at present, if any
 */
public record StorageStatus(
    String address,
    Optional<Instant> lastSync,
    boolean isBusy,
    long blocksIn,
    long blocksOut,
    long unwritten,
    List<StorageFinding> findings,
    Optional<String> trouble) {
  /** Copies the list. */
  public StorageStatus {
    findings = List.copyOf(findings);
  }
}
