package dev.pleach.crdt;

import dev.pleach.dag.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Embeds bytes in a block without changing the document: a note removes a byte string from the
 * root.
 */
final class Notes {
  private Notes() {}

  static Op toOp(String prefix, byte[] content) {
    ByteBuffer key = ByteBuffer.allocate(prefix.length() + content.length);
    key.put(prefix.getBytes(StandardCharsets.US_ASCII)).put(content);
    return Op.value(OpKind.REMOVE, ContainerRef.ROOT, Value.of(key.array()));
  }

  /** Returns the content of a note with an ASCII prefix, or empty for any other op. */
  static Optional<ByteBuffer> read(Op op, String prefix) {
    int start = prefix.length();
    return op.kind() == OpKind.REMOVE
            && op.container().parent().isEmpty()
            && op.values().get(0) instanceof Value.ByteString key
            && key.length() >= start
            && new String(key.bytes(), 0, start, StandardCharsets.US_ASCII).equals(prefix)
        ? Optional.of(ByteBuffer.wrap(key.bytes(), start, key.length() - start))
        : Optional.empty();
  }
}
