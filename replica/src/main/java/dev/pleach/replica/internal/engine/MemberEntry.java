package dev.pleach.replica.internal.engine;

import dev.pleach.dag.block.Block;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.access.LiveLog;
import dev.pleach.replica.internal.commit.HotDocument;
import dev.pleach.replica.internal.commit.LocalEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Edits of member logs. */
final class MemberEntry {
  private MemberEntry() {}

  /**
   * Returns the edit that writes entries, each checked against the log as it is then, and a new key
   * of the contents if who may read is another then.
   */
  static LocalEdit<Boolean> of(LiveLog log, Function<LiveLog, List<byte[]>> payloads) {
    return new LocalEdit<>(
        log.name(),
        document -> {
          List<Block> made = new ArrayList<>();
          log.authorDue().ifPresent(payload -> made.add(write(log, document, payload)));
          if (log.state().hasKeyPerCollection()) { // a label is sealed like any contents
            writeKeys(log, document, made);
          }
          allowed(log, payloads).forEach(payload -> made.add(write(log, document, payload)));
          writeKeys(log, document, made);
          return made;
        },
        (document, made) -> true);
  }

  private static void writeKeys(LiveLog log, HotDocument document, List<Block> made) {
    for (Optional<byte[]> key = log.keyDue(); key.isPresent(); key = log.keyDue()) {
      made.add(write(log, document, key.get()));
    }
  }

  /** What makes entries refuses those that the log would refuse. */
  private static List<byte[]> allowed(LiveLog log, Function<LiveLog, List<byte[]>> payloads) {
    try {
      return payloads.apply(log);
    } catch (IllegalStateException e) {
      throw new NotAllowedException(String.valueOf(e.getMessage()));
    }
  }

  private static Block write(LiveLog log, HotDocument document, byte[] payload) {
    Block made = document.write(payload, log.heads());
    log.enter(made);
    return made;
  }
}
