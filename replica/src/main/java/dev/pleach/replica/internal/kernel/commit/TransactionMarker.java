package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.internal.Backports;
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
import java.util.Optional;
import java.util.Set;

/**
 * Encodes and decodes the marker that links the documents of a transaction
 * (docs/spec/data.md#transactions). The first block that a transaction writes to a document
 * contains the marker.
 *
 * <p>The documents of one scope form a ring, in which each document refers to the next one. Each
 * document also refers to the first document of every other ring, so a device that has only some of
 * the scopes or documents still knows all scopes of the transaction.
 *
 * <p>Each block of a large edit, except the last block, refers to the next block of its own
 * document.
 *
 * <p>Layout, with sizes in bytes: {@code pleachtx}, nonce(8), and then for each part scope(32)
 * document(32) seq(8).
 */
public final class TransactionMarker {
  private static final byte[] MAGIC = "pleachtx".getBytes(StandardCharsets.US_ASCII);
  private static final int HEADER_BYTES = MAGIC.length + 8;
  private static final int ID_BYTES = 32;
  private static final int PART_BYTES = 2 * ID_BYTES + Long.BYTES;

  /** A block has space for a marker unless the block exceeds one of these sizes. */
  static final int FULL_OPS_MIN = Block.OPS_MAX / 2;

  static final int FULL_BYTES_MIN = 240_000;

  private TransactionMarker() {}

  /**
   * One document's part of a transaction. The part has arrived when the author's chain in the
   * document has reached {@code seq}.
   */
  public record Part(ScopeId scope, DocumentId document, long seq) {}

  /** A required part of a transaction, and the author of the transaction. */
  public record Dependency(Part part, AuthorId author) {}

  /** A decoded marker. All markers of one transaction have the same nonce. */
  record Marker(long nonce, List<Part> parts) {}

  /**
   * Returns the marker of each document. The map is empty if the transaction has only one document.
   */
  static Map<DocumentId, byte[]> createMarkers(List<Part> parts, Entropy entropy) {
    Map<ScopeId, List<Part>> rings = new LinkedHashMap<>();
    parts.forEach(part -> rings.computeIfAbsent(part.scope(), _ -> new ArrayList<>()).add(part));
    byte[] nonce = new byte[HEADER_BYTES - MAGIC.length];
    entropy.fill(nonce);
    Map<DocumentId, byte[]> markers = new HashMap<>();
    for (List<Part> ring : rings.values()) {
      for (int i = 0; i < ring.size(); i++) {
        Set<Part> referenced = new LinkedHashSet<>(List.of(ring.get((i + 1) % ring.size())));
        rings.values().stream()
            .filter(other -> !other.get(0).scope().equals(ring.get(0).scope()))
            .forEach(other -> referenced.add(other.get(0)));
        referenced.remove(ring.get(i));
        if (!referenced.isEmpty()) {
          markers.put(ring.get(i).document(), encode(nonce, referenced));
        }
      }
    }
    return markers;
  }

  /**
   * Returns the marker of a block that the next block of the same edit continues.
   *
   * @param marker the marker of the document, if the edit belongs to a transaction
   */
  static byte[] continuedBy(Part next, Optional<byte[]> marker, Entropy entropy) {
    byte[] nonce = new byte[HEADER_BYTES - MAGIC.length];
    List<Part> parts = new ArrayList<>();
    if (marker.isPresent()) {
      System.arraycopy(marker.orElseThrow(), MAGIC.length, nonce, 0, nonce.length);
      decode(marker.orElseThrow(), parts);
    } else {
      entropy.fill(nonce);
    }
    parts.add(next);
    return encode(nonce, new LinkedHashSet<>(parts));
  }

  /** Returns true if the next block of the author continues the edit of a decrypted block. */
  public static boolean isContinued(Block decrypted) {
    return documentsIn(decrypted).contains(decrypted.document());
  }

  /**
   * Returns true if a decrypted block may begin a part although it shows no marker: the block is
   * unreadable, only joins heads, or has no space for the marker.
   */
  static boolean mayBeAbsentFrom(Block decrypted) {
    return decrypted.payloadType() != Block.TYPE_OPS
        || decrypted.opCount() == 0
        || decrypted.opCount() > FULL_OPS_MIN
        || decrypted.payload().length > FULL_BYTES_MIN;
  }

  private static byte[] encode(byte[] nonce, Set<Part> referenced) {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + referenced.size() * PART_BYTES);
    out.put(MAGIC).put(nonce);
    referenced.forEach(
        part -> out.put(part.scope().bytes()).put(part.document().bytes()).putLong(part.seq()));
    return out.array();
  }

  /**
   * Returns the parts that the marker in a decrypted block refers to. The list is empty for most
   * blocks.
   */
  static List<Part> partsIn(Block decrypted) {
    return read(decrypted).map(Marker::parts).orElse(List.of());
  }

  /** Returns the documents that the marker in a decrypted block refers to. */
  public static List<DocumentId> documentsIn(Block decrypted) {
    return partsIn(decrypted).stream().map(Part::document).toList();
  }

  /** Returns the parts that a decrypted block requires. */
  public static List<Dependency> dependenciesIn(Block decrypted) {
    return partsIn(decrypted).stream()
        .map(part -> new Dependency(part, decrypted.author()))
        .toList();
  }

  /** Returns the marker in a decrypted block, if the block has one. */
  static Optional<Marker> read(Block decrypted) {
    if (!mayContainMarker(decrypted.payload())) {
      return Optional.empty();
    }
    List<Part> parts = new ArrayList<>();
    long nonce = 0;
    for (Op op : Payload.of(decrypted).ops()) {
      if (op.kind() == OpKind.REMOVE
          && op.container().parent().isEmpty()
          && op.values().get(0) instanceof Value.ByteString key) {
        int known = parts.size();
        decode(key.bytes(), parts);
        nonce = parts.size() > known ? ByteBuffer.wrap(key.bytes()).getLong(MAGIC.length) : nonce;
      }
    }
    return parts.isEmpty() ? Optional.empty() : Optional.of(new Marker(nonce, parts));
  }

  /**
   * Searches a payload for the magic bytes. Every received block is checked, and the search is much
   * cheaper than decoding the ops.
   */
  private static boolean mayContainMarker(byte[] payload) {
    for (int at = 0; at + HEADER_BYTES + PART_BYTES <= payload.length; at++) {
      if (payload[at] == MAGIC[0] && isMagic(payload, at)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isMagic(byte[] bytes, int at) {
    return Backports.rangeEquals(bytes, at, at + MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  private static void decode(byte[] marker, List<Part> parts) {
    for (int at = HEADER_BYTES;
        at + PART_BYTES <= marker.length && isMagic(marker, 0);
        at += PART_BYTES) {
      int document = at + ID_BYTES;
      int seq = document + ID_BYTES;
      parts.add(
          new Part(
              ScopeId.of(Arrays.copyOfRange(marker, at, document)),
              DocumentId.of(Arrays.copyOfRange(marker, document, seq)),
              ByteBuffer.wrap(marker).getLong(seq)));
    }
  }
}
