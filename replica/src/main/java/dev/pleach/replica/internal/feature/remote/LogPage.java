package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.internal.ProtoReader;
import dev.pleach.dag.codec.internal.ProtoWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One page of a log: entries, newest first, and the address of the previous page. The format is
 * {@code RemoteLog} of Vac's remote log.
 *
 * @param older the address of the previous page; empty on the first page
 */
record LogPage(List<LogEntry> entries, Optional<Digest> older) {
  private static final int PAIR = ProtoWriter.bytesTag(1);
  private static final int TAIL = ProtoWriter.bytesTag(2);

  /** The page of a log without entries. */
  static final LogPage EMPTY = new LogPage(List.of(), Optional.empty());

  LogPage {
    entries = List.copyOf(entries);
  }

  /**
   * Visits the entries of this page and of the older pages, and the addresses of those pages.
   * Returns false if the entry visitor returns false or a page is missing.
   */
  boolean walk(ScopeFolder folder, Predicate<LogEntry> entryVisitor, Consumer<Digest> pageVisitor) {
    Optional<LogPage> at = Optional.of(this);
    while (at.isPresent() && at.get().entries().stream().allMatch(entryVisitor)) {
      Optional<Digest> address = at.get().older();
      if (address.isEmpty()) {
        return true;
      }
      pageVisitor.accept(address.get());
      at =
          folder
              .storage()
              .contents()
              .get(address.get())
              .map(folder.cipher()::decrypt)
              .map(LogPage::read);
    }
    return false;
  }

  byte[] toBytes() {
    return write(new ProtoWriter()).toBytes();
  }

  ProtoWriter write(ProtoWriter out) {
    entries.forEach(entry -> out.bytes(PAIR, entry.toBytes()));
    older.ifPresent(address -> out.bytes(TAIL, LogEntry.cid(address)));
    return out;
  }

  /**
   * Decodes a page from untrusted bytes.
   *
   * @throws dev.pleach.dag.codec.MalformedException if the bytes are not a page
   */
  static LogPage read(byte[] bytes) {
    List<LogEntry> entries = new ArrayList<>();
    List<Digest> older = new ArrayList<>();
    ProtoReader in = new ProtoReader(bytes);
    while (in.next()) {
      if (in.tag() == PAIR) {
        entries.add(LogEntry.read(in.bytes()));
      } else if (in.tag() == TAIL && in.bytes().length > 0) {
        older.add(LogEntry.digestOf(in.bytes()));
      }
    }
    return new LogPage(entries, older.stream().findFirst());
  }
}
