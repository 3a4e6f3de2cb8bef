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
 * A record of a log that is being read: which of its entries were taken in before, which still are
 * to be. An entry that stands for several is known by the last of them, so that merging entries
 * makes nobody read them again.
 */
final class LogReading {
  private final String name;
  private final boolean isOwn;
  private final String version;
  private final LogRecord record;
  private final Digest digest;

  /** Ends up to which everything was taken in, and entries that were above a gap. */
  private final Set<Long> ends = new HashSet<>();

  private final Set<Long> apart = new HashSet<>();

  /** Entries that may have to be taken in, the newest first. */
  private final List<LogEntry> entries = new ArrayList<>();

  private final Set<Digest> taken = new HashSet<>();

  /** Whether the entries go down to what was taken in before, or to the beginning. */
  private boolean hasBottom;

  /** The end of the entry below them, if there is one. */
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

  /** Returns true for the log that this device writes now. */
  boolean isOwn() {
    return isOwn;
  }

  PeerId writer() {
    return new PeerId(record.writer());
  }

  LogRecord record() {
    return record;
  }

  /** Adds a page, the newest first; returns false if nothing before it is needed. */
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

  /** Returns what is to be taken in, the oldest first. */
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

  /** Returns what is to be remembered of it; it is looked at again while it is not whole. */
  ReadLog toMemory() {
    Set<Long> shown = new HashSet<>();
    record.page().entries().forEach(entry -> shown.add(entry.end().prefix64()));
    Set<Long> whole = new TreeSet<>(ends);
    if (hasBottom) {
      whole.retainAll(shown); // later records end entries at some of those that this one shows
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
