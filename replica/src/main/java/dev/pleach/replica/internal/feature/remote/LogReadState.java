package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the reading of one log record: which entries have been ingested, and which remain. A
 * merged entry is identified by its last original message, so that merging entries does not cause
 * readers to read them again.
 */
final class LogReadState {
  private final String name;
  private final boolean isOwn;
  private final String version;
  private final LogRecord record;
  private final Digest digest;

  /**
   * The entry ends up to which everything was ingested. {@link #ingestedAfterGap} has the entries
   * that were ingested after a gap.
   */
  private final Set<Long> ends = new HashSet<>();

  private final Set<Long> ingestedAfterGap = new HashSet<>();

  /** The entries that may have to be ingested, newest first. */
  private final List<LogEntry> entries = new ArrayList<>();

  private final Set<Digest> ingested = new HashSet<>();
  private final Set<Digest> missingFiles = new HashSet<>();

  /**
   * True if the entries reach back to an entry that was ingested earlier, or to the start of the
   * log.
   */
  private boolean reachesBase;

  /** The end of the ingested entry that precedes the entries, if there is one. */
  private Optional<Long> baseEnd = Optional.empty();

  LogReadState(
      String name,
      boolean isOwn,
      String version,
      LogRecord record,
      Digest digest,
      Collection<ReadProgress> before) {
    this.name = name;
    this.isOwn = isOwn;
    this.version = version;
    this.record = record;
    this.digest = digest;
    for (ReadProgress one : before) {
      if (one.log().equals(record.log())) {
        ends.addAll(one.ends());
        ingestedAfterGap.addAll(one.ingestedAfterGap());
      }
    }
  }

  String name() {
    return name;
  }

  /** Returns true for the log that this device currently writes. */
  boolean isOwn() {
    return isOwn;
  }

  PeerId writer() {
    return new PeerId(record.writer());
  }

  Digest digest() {
    return digest;
  }

  LogRecord record() {
    return record;
  }

  /**
   * Adds the entries of a page. Pages must be added newest first. Returns false if no older page is
   * needed.
   */
  boolean add(LogPage page) {
    for (LogEntry entry : page.entries()) {
      if (ends.contains(entry.end().prefix64())) {
        reachesBase = true;
        baseEnd = Optional.of(entry.end().prefix64());
        return false;
      }
      entries.add(entry);
      if (ingestedAfterGap.contains(entry.id().prefix64())) {
        ingested.add(entry.id());
      }
    }
    reachesBase = page.older().isEmpty();
    return !reachesBase;
  }

  /** Returns the entries of the added pages that are not known from an earlier record. */
  List<LogEntry> entries() {
    return entries;
  }

  /** Returns the entries that remain to be ingested, oldest first. */
  List<LogEntry> remaining() {
    List<LogEntry> remaining = new ArrayList<>();
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (!ingested.contains(entries.get(i).id())) {
        remaining.add(entries.get(i));
      }
    }
    return remaining;
  }

  /** Returns the objects and the page that the storage has not delivered. */
  Set<Digest> missingFiles() {
    return missingFiles;
  }

  void addMissingFile(Digest address) {
    missingFiles.add(address);
  }

  void markIngested(LogEntry entry) {
    ingested.add(entry.id());
  }

  /** Records that this device has all blocks of the record, including those of missing pages. */
  void markAllIngested() {
    entries.forEach(this::markIngested);
    reachesBase = true;
  }

  /**
   * Records that this device has all blocks up to the newest entry that has one of the given ends.
   */
  void markIngestedUpTo(Set<Long> knownEnds) {
    boolean isKnown = false;
    for (LogEntry entry : entries) {
      isKnown |= knownEnds.contains(entry.end().prefix64());
      if (isKnown) {
        markIngested(entry);
      }
    }
    reachesBase |= isKnown;
  }

  /** Returns false if a page is missing that may have entries which remain to be ingested. */
  boolean hasAllPages() {
    return reachesBase;
  }

  boolean isComplete() {
    return reachesBase && remaining().isEmpty();
  }

  /**
   * Returns the progress to persist. An incompletely read record is read again later.
   *
   * @param confirmed the number up to which the writer has read this device's log
   */
  ReadProgress toProgress(long confirmed) {
    Set<Long> endsOnPage = new HashSet<>();
    record.page().entries().forEach(entry -> endsOnPage.add(entry.end().prefix64()));
    Set<Long> completeEnds = new TreeSet<>(ends);
    if (reachesBase) {
      completeEnds.retainAll(endsOnPage); // entries of later records end at ends from this record
      baseEnd.ifPresent(completeEnds::add);
    }
    int gap = entries.size() - 1;
    while (reachesBase && gap >= 0 && ingested.contains(entries.get(gap).id())) {
      long end = entries.get(gap).end().prefix64();
      gap--;
      if (endsOnPage.contains(end) || gap < 0 || !ingested.contains(entries.get(gap).id())) {
        completeEnds.add(end);
      }
    }
    List<Long> afterGap =
        entries.subList(0, gap + 1).stream()
            .map(LogEntry::id)
            .filter(ingested::contains)
            .map(Digest::prefix64)
            .toList();
    return new ReadProgress(
        isComplete() ? version : "",
        record.log(),
        record.number(),
        digest,
        List.copyOf(completeEnds),
        afterGap,
        record.request(),
        confirmed);
  }
}
