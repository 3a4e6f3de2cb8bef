package dev.pleach.replica.internal.engine;

import dev.pleach.dag.block.Block;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.access.LocalMemberLog;
import dev.pleach.replica.internal.commit.CachedDocument;
import dev.pleach.replica.internal.commit.LocalEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Creates the local edits that append entries to a member log. */
final class MemberEntry {
  private MemberEntry() {}

  /**
   * Returns an edit that appends entries, and validates each entry against the log at that point.
   * The edit also appends a new content key if the set of readers has changed.
   */
  static LocalEdit<Boolean> of(
      LocalMemberLog log, Function<LocalMemberLog, List<byte[]>> payloads) {
    return new LocalEdit<>(
        log.name(),
        document -> {
          List<Block> made = new ArrayList<>();
          log.pendingAuthorEntry().ifPresent(payload -> made.add(write(log, document, payload)));
          if (log.state().hasKeyPerCollection()) {
            // A label is encrypted like any content, so the keys must exist first.
            writeKeys(log, document, made);
          }
          allowed(log, payloads).forEach(payload -> made.add(write(log, document, payload)));
          writeKeys(log, document, made);
          return made;
        },
        (document, made) -> true);
  }

  private static void writeKeys(LocalMemberLog log, CachedDocument document, List<Block> made) {
    for (Optional<byte[]> key = log.pendingKeyEntry();
        key.isPresent();
        key = log.pendingKeyEntry()) {
      made.add(write(log, document, key.get()));
    }
  }

  /**
   * Creates the entries. The entry factory throws for entries that the log would reject, which is
   * reported as {@link NotAllowedException}.
   */
  private static List<byte[]> allowed(
      LocalMemberLog log, Function<LocalMemberLog, List<byte[]>> payloads) {
    try {
      return payloads.apply(log);
    } catch (IllegalStateException e) {
      throw new NotAllowedException(String.valueOf(e.getMessage()));
    }
  }

  private static Block write(LocalMemberLog log, CachedDocument document, byte[] payload) {
    Block made = document.appendMemberLogEntry(payload, log.heads());
    log.addLocalEntry(made);
    return made;
  }
}
