package dev.pleach.replica.internal.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.remote.StorageMemory.ReadLog;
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
final class LogReading {
  private final String name;
  private final boolean isOwn;
  private final String version;
  private final LogRecord record;
  private final Digest digest;

  /**
   * The entry ends up to which everything was ingested. {@link #apart} has the entries that were
   * ingested after a gap.
   */
  private final Set<Long> ends = new HashSet<>();

  private final Set<Long> apart = new HashSet<>();

  /** The entries that may have to be ingested, newest first. */
  private final List<LogEntry> entries = new ArrayList<>();

  private final Set<Digest> taken = new HashSet<>();

  /**
   * True if the entries reach back to an entry that was ingested earlier, or to the start of the
   * log.
   */
  private boolean hasBottom;

  /** The end of the ingested entry that precedes the entries, if there is one. */
  private Optional<Long> bottom = Optional.empty();

  LogReading(
      String name,
      boolean isOwn,
      String version,
      LogRecord record,
      Digest digest,
      Collection<ReadLog> before) {
    this.name = name;
    this.isOwn = isOwn;
    this.version = version;
    this.record = record;
    this.digest = digest;
    for (ReadLog one : before) {
      if (one.log().equals(record.log())) {
        ends.addAll(one.ends());
        apart.addAll(one.apart());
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
        hasBottom = true;
        bottom = Optional.of(entry.end().prefix64());
        return false;
      }
      entries.add(entry);
      if (apart.contains(entry.id().prefix64())) {
        taken.add(entry.id());
      }
    }
    hasBottom = page.older().isEmpty();
    return !hasBottom;
  }

  /** Returns the entries that remain to be ingested, oldest first. */
  List<LogEntry> todo() {
    List<LogEntry> todo = new ArrayList<>();
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (!taken.contains(entries.get(i).id())) {
        todo.add(entries.get(i));
      }
    }
    return todo;
  }

  void taken(LogEntry entry) {
    taken.add(entry.id());
  }

  boolean isWhole() {
    return hasBottom && todo().isEmpty();
  }

  /** Returns the progress to persist. An incompletely read record is read again later. */
  ReadLog toMemory() {
    Set<Long> shown = new HashSet<>();
    record.page().entries().forEach(entry -> shown.add(entry.end().prefix64()));
    Set<Long> whole = new TreeSet<>(ends);
    if (hasBottom) {
      whole.retainAll(shown); // entries of later records end at ends from this record
      bottom.ifPresent(whole::add);
    }
    int gap = entries.size() - 1;
    while (hasBottom && gap >= 0 && taken.contains(entries.get(gap).id())) {
      long end = entries.get(gap).end().prefix64();
      gap--;
      if (shown.contains(end) || gap < 0 || !taken.contains(entries.get(gap).id())) {
        whole.add(end);
      }
    }
    List<Long> above =
        entries.subList(0, gap + 1).stream()
            .map(LogEntry::id)
            .filter(taken::contains)
            .map(Digest::prefix64)
            .toList();
    return new ReadLog(
        isWhole() ? version : "", record.log(), record.number(), digest, List.copyOf(whole), above);
  }
}
