package dev.pleach.replica.internal.feature.purge;

import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.Entry;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.Listing;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.State;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.StubKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which purge records of one document are no longer needed. The decision uses no encrypted
 * data, so relays reach the same result as all other devices. Must be used only on the engine
 * thread.
 */
final class RecordCoverage {
  private final LocalStore local;
  private final List<Entry> entries;

  /** The result for one record. */
  enum Verdict {
    NEEDED,

    /** The record is needed, but contains an item that an applied record has blanked. */
    OUTDATED,

    SUPERSEDED
  }

  /** Creates an instance for the stored records of a document. */
  RecordCoverage(LocalStore local, List<Entry> entries) {
    this.local = local;
    this.entries = entries;
  }

  Verdict of(Entry entry) {
    List<Entry> others =
        entries.stream()
            .filter(
                other ->
                    other.state() == State.APPLIED
                        && !other.equals(entry)
                        && other.heights().overlaps(entry.heights()))
            .toList();
    if (others.isEmpty() && entry.state() != State.REVOKED) {
      return Verdict.NEEDED;
    }
    PurgeRecord record = local.purges().record(entry).orElseThrow();
    Set<StubKey> needed = new HashSet<>(record.keys());
    boolean isOutdated = false;
    for (Entry other : others) {
      PurgeRecord applied = local.purges().record(other).orElseThrow();
      for (StubKey key : record.keys()) {
        PurgeMask mask = record.maskOf(key).orElseThrow();
        Optional<PurgeMask> theirs = applied.maskOf(key);
        isOutdated |= theirs.isPresent() && !mask.containsAll(theirs.get());
        // The row of a revoked record has no effect beside any applied row.
        if (theirs.isPresent()
            && (entry.state() == State.REVOKED
                || supersedes(applied, theirs.get(), record, mask))) {
          needed.remove(key);
        }
      }
    }
    if (entry.state() == State.REVOKED && !needed.isEmpty()) {
      removeStoredOriginals(entry, needed);
    }
    if (needed.isEmpty()) {
      return Verdict.SUPERSEDED;
    }
    return isOutdated ? Verdict.OUTDATED : Verdict.NEEDED;
  }

  /**
   * Returns true if the row of an applied record is superseded by one of the records that list the
   * same stub.
   */
  static boolean isSuperseded(PurgeRecord record, StubKey key, List<Listing> records) {
    PurgeMask mask = record.maskOf(key).orElseThrow();
    return records.stream()
        .map(Listing::record)
        .anyMatch(other -> supersedes(other, other.maskOf(key).orElseThrow(), record, mask));
  }

  /** Returns true if the applied records list every stub that an unreadable record may list. */
  boolean coversStubsOf(Entry unreadable) {
    List<Entry> applied = entries.stream().filter(one -> one.state() == State.APPLIED).toList();
    List<Block> unlisted = new ArrayList<>();
    local
        .blocks()
        .forEachPage(
            unreadable.target(),
            page ->
                page.stream()
                    .filter(
                        block -> block.isStub() && unreadable.heights().contains(block.height()))
                    .filter(
                        stub -> local.purges().listing(applied, stub, StubKey.of(stub)).isEmpty())
                    .findFirst()
                    .ifPresent(unlisted::add));
    return !applied.isEmpty() && unlisted.isEmpty();
  }

  /** This is a strict order, so for each block at least one row remains. */
  private static boolean supersedes(
      PurgeRecord one, PurgeMask oneMask, PurgeRecord other, PurgeMask otherMask) {
    if (!oneMask.equals(otherMask)) {
      return oneMask.containsAll(otherMask);
    }
    return one.generation() != other.generation()
        ? one.generation() > other.generation()
        : one.id().compareTo(other.id()) < 0;
  }

  private void removeStoredOriginals(Entry entry, Set<StubKey> keys) {
    local
        .blocks()
        .forEachPage(
            entry.target(),
            page -> {
              for (Block block : page) {
                if (!block.isStub() && entry.heights().contains(block.height())) {
                  keys.remove(StubKey.of(block));
                }
              }
            });
  }
}
