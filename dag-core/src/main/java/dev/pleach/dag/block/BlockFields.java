package dev.pleach.dag.block;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a block, as described in {@link Block}. The version is always 1. This class checks
 * limits and link order. {@link BlockStructure} checks the relations to other blocks.
 */
public final class BlockFields {
  private final AuthorId author;
  private final Optional<Cid> back;
  private final List<Cid> authority;
  private final DocumentId document;
  private final long height;
  private final long lamport;
  private final int opCount;
  private final byte[] payload;
  private final List<Cid> parents;
  private final long seq;
  private final long payloadType;

  /**
   * Creates an instance from all fields.
   *
   * @throws IllegalArgumentException if a field is out of range; the message names the field
   */
  public BlockFields(
      AuthorId author,
      Optional<Cid> back,
      List<Cid> authority,
      DocumentId document,
      long height,
      long lamport,
      int opCount,
      byte[] payload,
      List<Cid> parents,
      long seq,
      long payloadType) {
    this.author = author;
    this.back = back;
    this.authority = List.copyOf(authority);
    this.document = document;
    this.height = checkRange("height", height, 1, Block.COUNT_MAX);
    this.lamport = checkRange("lamport", lamport, 1, Block.COUNT_MAX);
    this.opCount = (int) checkRange("op count", opCount, 0, Block.OPS_MAX);
    this.payload = payload.clone();
    this.parents = List.copyOf(parents);
    this.seq = checkRange("seq", seq, 1, Block.SEQ_MAX);
    this.payloadType = checkRange("payload type", payloadType, 0, Long.MAX_VALUE);
    checkRange("payload length", payload.length, 0, Block.PAYLOAD_BYTES_MAX);
    checkLinks("parents", this.parents);
    checkLinks("authority", this.authority);
    back.ifPresent(cid -> checkBlockLink("back", cid));
    if (back.isEmpty() != (seq == 1)) {
      throw new IllegalArgumentException("back must be null if and only if seq is 1");
    }
    if (back.isPresent() && this.parents.contains(back.get())) {
      throw new IllegalArgumentException("back must not be one of the parents");
    }
  }

  private static long checkRange(String fieldName, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          fieldName + " is " + value + ", must be " + min + ".." + max);
    }
    return value;
  }

  private static void checkLinks(String fieldName, List<Cid> links) {
    if (links.size() > Block.LINKS_MAX) {
      checkRange("number of " + fieldName, links.size(), 0, Block.LINKS_MAX);
    }
    for (int i = 0; i < links.size(); i++) {
      checkBlockLink(fieldName, links.get(i));
      if (i > 0 && links.get(i - 1).compareTo(links.get(i)) >= 0) {
        throw new IllegalArgumentException(fieldName + " must be sorted and without duplicates");
      }
    }
  }

  private static void checkBlockLink(String fieldName, Cid cid) {
    if (!cid.isBlock()) {
      throw new IllegalArgumentException(
          fieldName + " must refer to a block (dag-cbor, sha2-256): " + cid);
    }
  }

  /** Returns the author (field {@code a}). */
  public AuthorId author() {
    return author;
  }

  /** Returns the author's previous block in this document, if any (field {@code b}). */
  public Optional<Cid> back() {
    return back;
  }

  /** Returns the heads of the member log when the block was written (field {@code c}). */
  public List<Cid> authority() {
    return authority;
  }

  /** Returns the document id (field {@code d}). */
  public DocumentId document() {
    return document;
  }

  /** Returns the height (field {@code h}). */
  public long height() {
    return height;
  }

  /** Returns the Lamport number of the first op (field {@code l}). */
  public long lamport() {
    return lamport;
  }

  /** Returns the number of ops (field {@code n}). */
  public int opCount() {
    return opCount;
  }

  /** Returns a copy of the payload (field {@code o}). */
  public byte[] payload() {
    // In code from the C1 compiler, clone() is a slow call into the JVM.
    return Arrays.copyOf(payload, payload.length);
  }

  /** Returns the same header with another payload. */
  public BlockFields withPayload(long newType, byte[] newPayload) {
    return new BlockFields(
        author,
        back,
        authority,
        document,
        height,
        lamport,
        opCount,
        newPayload,
        parents,
        seq,
        newType);
  }

  int payloadLength() {
    return payload.length;
  }

  byte[] rawPayload() {
    return payload;
  }

  /** Returns the parents, excluding {@code back} (field {@code p}). */
  public List<Cid> parents() {
    return parents;
  }

  /** Returns the sequence number in the author's chain (field {@code s}). */
  public long seq() {
    return seq;
  }

  /** Returns the payload type (field {@code t}). */
  public long payloadType() {
    return payloadType;
  }
}
