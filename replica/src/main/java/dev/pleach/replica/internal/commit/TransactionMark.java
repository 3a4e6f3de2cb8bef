package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Entropy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the first block that a transaction writes into a document says of its other documents
 * (docs/spec/data.md#transactions). The documents of one scope form a ring, each naming the next,
 * and the first of each ring names the first of every other: so all are reached from each, also by
 * a device that has some of the scopes.
 *
 * <p>Layout: {@code pleachtx}, a nonce(8), then for each part scope(32) document(32) seq(8).
 */
final class TransactionMark {
  private static final byte[] MAGIC = "pleachtx".getBytes(StandardCharsets.US_ASCII);
  private static final int HEAD_BYTES = MAGIC.length + 8;
  private static final int ID_BYTES = 32;
  private static final int PART_BYTES = 2 * ID_BYTES + Long.BYTES;

  private TransactionMark() {}

  /** A document has its part of a transaction once the chain of its author is so long. */
  record Part(ScopeId scope, DocumentId document, long seq) {}

  /** Returns the mark of each document; none if there is only one. */
  static Map<DocumentId, byte[]> of(List<Part> parts, Entropy entropy) {
    Map<ScopeId, List<Part>> rings = new LinkedHashMap<>();
    parts.forEach(part -> rings.computeIfAbsent(part.scope(), any -> new ArrayList<>()).add(part));
    byte[] nonce = new byte[HEAD_BYTES - MAGIC.length];
    entropy.fill(nonce);
    Map<DocumentId, byte[]> marks = new HashMap<>();
    for (List<Part> ring : rings.values()) {
      for (int i = 0; i < ring.size(); i++) {
        Set<Part> named = new LinkedHashSet<>(List.of(ring.get((i + 1) % ring.size())));
        if (i == 0) {
          rings.values().forEach(other -> named.add(other.get(0)));
        }
        named.remove(ring.get(i));
        if (!named.isEmpty()) {
          marks.put(ring.get(i).document(), bytes(nonce, named));
        }
      }
    }
    return marks;
  }

  private static byte[] bytes(byte[] nonce, Set<Part> named) {
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + named.size() * PART_BYTES);
    out.put(MAGIC).put(nonce);
    named.forEach(
        one -> out.put(one.scope().bytes()).put(one.document().bytes()).putLong(one.seq()));
    return out.array();
  }

  /** Returns the parts that a block names, as its readers see it; none for most blocks. */
  static List<Part> in(Block opened) {
    if (!mayHaveOne(opened.payload())) {
      return List.of();
    }
    List<Part> parts = new ArrayList<>();
    for (Op op : Payload.of(opened).ops()) {
      if (op.kind() == OpKind.REMOVE
          && op.container().parent().isEmpty()
          && op.values().get(0) instanceof Value.ByteString key) {
        read(key.bytes(), parts);
      }
    }
    return parts;
  }

  /** Every block that comes is looked at, and a search costs far less than reading its ops. */
  private static boolean mayHaveOne(byte[] payload) {
    for (int at = 0; at + HEAD_BYTES + PART_BYTES <= payload.length; at++) {
      if (payload[at] == MAGIC[0] && isMagic(payload, at)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isMagic(byte[] bytes, int at) {
    return Arrays.equals(bytes, at, at + MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  private static void read(byte[] mark, List<Part> parts) {
    for (int at = HEAD_BYTES;
        at + PART_BYTES <= mark.length && isMagic(mark, 0);
        at += PART_BYTES) {
      int document = at + ID_BYTES;
      int seq = document + ID_BYTES;
      parts.add(
          new Part(
              ScopeId.of(Arrays.copyOfRange(mark, at, document)),
              DocumentId.of(Arrays.copyOfRange(mark, document, seq)),
              ByteBuffer.wrap(mark).getLong(seq)));
    }
  }
}
