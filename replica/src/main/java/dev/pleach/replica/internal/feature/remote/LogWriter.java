package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.ContentStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Appends messages to the newest page of a log, and keeps that page short. A few messages are
 * stored inline in the page. Further messages become separate objects in the storage, adjacent
 * small objects are merged, and the oldest entries move to a page of their own. A small log is
 * therefore one record, and a long log is a few objects of some hundred kilobytes each. A reader
 * that lacks only the latest messages reads little else.
 */
final class LogWriter {
  /** The maximum total size of the inline messages of a page, in bytes. */
  static final int INLINE_BYTES_MAX = 2_048;

  /** The size below which an object is merged with its neighbours. */
  static final int SMALL_OBJECT_BYTES = 1 << 18;

  /**
   * That size in the folder of a sync tool. Each merge copies the oldest small object, and such a
   * folder may retain the copies for a month.
   */
  static final int SMALL_LOCAL_OBJECT_BYTES = 1 << 15;

  /**
   * The number of small objects at which the oldest {@link #MERGE_COUNT} of them are merged into
   * one.
   */
  static final int MAX_SMALL_OBJECTS = 16;

  static final int MERGE_COUNT = 12;

  /**
   * The maximum number of entries on a page. If there are more, half of them move to an older page.
   */
  static final int ENTRIES_MAX = 192;

  private final ScopeId scope;
  private final ContentStore contents;
  private final LogCipher cipher;

  private final int smallObjectBytes;
  private final int entriesMax;

  LogWriter(
      ScopeId scope,
      ContentStore contents,
      LogCipher cipher,
      int smallObjectBytes,
      int entriesMax) {
    this.smallObjectBytes = smallObjectBytes;
    this.entriesMax = entriesMax;
    this.scope = scope;
    this.contents = contents;
    this.cipher = cipher;
  }

  /**
   * The new page, and the objects that are no longer referenced once it is written.
   *
   * @param replaced the addresses of those objects
   */
  record AppendResult(LogPage page, List<Digest> replaced) {}

  /**
   * Appends a message. All objects that the returned page references are in the storage when this
   * method returns.
   *
   * @param seconds the time of writing, in seconds since 1970
   * @param mayInline false to store even a small message as an object
   */
  AppendResult append(LogPage page, LogMessage message, long seconds, boolean mayInline) {
    List<LogEntry> entries = new ArrayList<>(page.entries());
    byte[] bytes = message.toBytes();
    Digest id = message.id();
    entries.add(
        0, new LogEntry(Optional.empty(), id, Optional.of(bytes), id, seconds, bytes.length));
    List<Digest> replaced = new ArrayList<>();
    mergeInline(entries, mayInline ? INLINE_BYTES_MAX : 0);
    mergeSmallObjects(entries, replaced);
    Optional<Digest> older = page.older();
    if (entries.size() > entriesMax) {
      List<LogEntry> oldest = entries.subList(entriesMax / 2, entries.size());
      older = Optional.of(contents.put(cipher.encrypt(new LogPage(oldest, older).toBytes())));
      oldest.clear();
    }
    return new AppendResult(new LogPage(entries, older), replaced);
  }

  /** Merges the inline messages into one object if their total size exceeds the limit. */
  private void mergeInline(List<LogEntry> entries, int bytesMax) {
    int count = 0;
    long bytes = 0;
    while (count < entries.size() && entries.get(count).data().isPresent()) {
      bytes += entries.get(count).length();
      count++;
    }
    if (bytes > bytesMax) {
      List<LogEntry> inline = entries.subList(0, count);
      merge(inline, inline.stream().flatMap(entry -> entry.data().stream()).toList());
    }
  }

  /**
   * Merges the oldest small objects. If one of them is missing, they are left unchanged, because
   * the entire log is then rewritten.
   */
  private void mergeSmallObjects(List<LogEntry> entries, List<Digest> replaced) {
    int from = 0;
    while (from < entries.size() && entries.get(from).data().isPresent()) {
      from++;
    }
    int to = from;
    while (to < entries.size() && entries.get(to).length() < smallObjectBytes) {
      to++;
    }
    if (to - from >= MAX_SMALL_OBJECTS) {
      int first = to;
      long bytes = 0;
      while (to - first < MERGE_COUNT
          && bytes + entries.get(first - 1).length() < 3L * smallObjectBytes) {
        first--;
        bytes += entries.get(first).length();
      }
      List<LogEntry> oldest = entries.subList(first, to);
      List<Digest> addresses = oldest.stream().flatMap(one -> one.address().stream()).toList();
      List<byte[]> stored =
          addresses.stream()
              .flatMap(one -> contents.get(one).stream())
              .map(cipher::decrypt)
              .toList();
      if (stored.size() == addresses.size()) {
        replaced.addAll(addresses);
        merge(oldest, stored);
      }
    }
  }

  /**
   * Replaces the given entries with one entry that references an object with their merged messages.
   */
  private void merge(List<LogEntry> newestFirst, List<byte[]> bytes) {
    List<LogMessage> messages = new ArrayList<>();
    bytes.forEach(one -> messages.add(LogMessage.read(scope, one)));
    Collections.reverse(messages);
    LogMessage merged = messages.size() == 1 ? messages.get(0) : LogMessage.merged(scope, messages);
    byte[] encrypted = cipher.encrypt(merged.toBytes());
    LogEntry newest = newestFirst.get(0);
    LogEntry entry =
        new LogEntry(
            Optional.of(contents.put(encrypted)),
            merged.id(),
            Optional.empty(),
            newest.end(),
            newest.seconds(),
            encrypted.length);
    newestFirst.clear();
    newestFirst.add(entry);
  }
}
