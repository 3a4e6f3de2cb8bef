package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.WallClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the older work of this device's log readable in the folder of a sync tool, whichever part
 * of an upload reaches the cloud.
 *
 * <p>Each new entry updates the current {@link LogManifest}. A manifest never stops listing an
 * object, because the next manifest begins before that would happen. The cloud therefore lists all
 * work of the last complete upload in any version of the manifest that was current then. A manifest
 * and its replaced objects stay until another device has read the next manifest's record, or until
 * that record is a month old.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class ManifestWriter {
  /**
   * The number of records that share a manifest. These records replace fewer objects than a record
   * can list, so the last of them still lists all those objects.
   */
  static final int RECORDS_PER_MANIFEST = 64;

  /** The longest outage of a sync tool that is safe if no other device reads the log. */
  private static final long RETENTION_SECONDS = 30L * 24 * 60 * 60;

  /** Keeps a manifest below the maximum size of a record. */
  private static final int REPLACED_MAX = 1_024;

  private final ScopeFolder folder;
  private final WallClock clock;

  /** The name of the manifest that was written last. */
  private String current = "";

  ManifestWriter(ScopeFolder folder, WallClock clock) {
    this.folder = folder;
    this.clock = clock;
  }

  /**
   * Updates the manifests after the storage has accepted a record with a new entry.
   *
   * @param replaced the replaced objects that the record lists, oldest first
   * @param confirmed the newest number of the log that another device has read
   */
  void update(LogRecord record, List<Digest> replaced, long confirmed) {
    Optional<Digest> older = record.page().older();
    String name =
        LogManifest.prefixOf(folder, record.log())
            + "-"
            + record.number() / RECORDS_PER_MANIFEST
            + older.map(page -> "-" + page.hex().substring(0, 16)).orElse("");
    List<Digest> referenced = new ArrayList<>();
    record.page().entries().forEach(entry -> entry.address().ifPresent(referenced::add));
    Collections.reverse(referenced);
    new LogManifest(name, record.number(), nowSeconds(), older, referenced, replaced).write(folder);
    if (!name.equals(current)) {
      deleteExpired(record, confirmed);
      current = name;
    }
  }

  /**
   * Retains the objects of a log that is about to be rewritten, and returns the number from which
   * the log continues. That number belongs to a new manifest, so the existing manifests stay.
   */
  long retain(String log, long number, List<Digest> objects) {
    long next = (number / RECORDS_PER_MANIFEST + 1) * RECORDS_PER_MANIFEST;
    for (int from = 0; from < objects.size(); from += REPLACED_MAX) {
      String name = LogManifest.prefixOf(folder, log) + "-rewritten-" + next + "-" + from;
      List<Digest> part = objects.subList(from, Math.min(from + REPLACED_MAX, objects.size()));
      new LogManifest(name, next, nowSeconds(), Optional.empty(), List.of(), part).write(folder);
    }
    return next;
  }

  private void deleteExpired(LogRecord record, long confirmed) {
    List<LogManifest> all = LogManifest.readAll(folder, record.log());
    for (int i = 0; i + 1 < all.size(); i++) {
      LogManifest manifest = all.get(i);
      LogManifest next = all.get(i + 1);
      boolean isExpired =
          next.number() <= confirmed || next.seconds() + RETENTION_SECONDS < nowSeconds();
      if (!isExpired || !Collections.disjoint(manifest.replaced(), record.replaced())) {
        return;
      }
      manifest.replaced().forEach(folder.storage().contents()::drop);
      folder.storage().names().delete(manifest.name());
    }
  }

  private long nowSeconds() {
    return clock.millis() / 1_000;
  }
}
