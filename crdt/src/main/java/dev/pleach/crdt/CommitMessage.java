package dev.pleach.crdt;

import dev.pleach.dag.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Encodes the message of a commit as an op without effect (docs/spec/data.md#commit-messages). */
final class CommitMessage {
  private static final String MAGIC = "pleachms";

  private CommitMessage() {}

  static byte[] encode(String message) {
    return (MAGIC + message).getBytes(StandardCharsets.UTF_8);
  }

  static Optional<String> find(Payload payload) {
    for (Op op : payload.onlyInsertsOrDeletes() ? List.<Op>of() : payload.ops()) {
      if (op.kind() == OpKind.REMOVE
          && op.container().parent().isEmpty()
          && op.values().get(0) instanceof Value.ByteString key) {
        String note = new String(key.bytes(), StandardCharsets.UTF_8);
        if (note.startsWith(MAGIC)) {
          return Optional.of(note.substring(MAGIC.length()));
        }
      }
    }
    return Optional.empty();
  }
}
