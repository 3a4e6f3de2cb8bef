package dev.pleach.replica.internal.feature.question;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.replica.internal.kernel.store.BlockKey;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** Encodes the part of a report that is about single documents (docs/spec/wire.md#reports). */
public final class DocumentEntries {
  /** The number of entries that fit into one notice. */
  public static final int COUNT_MAX = 14;

  /** The number of documents of a group that fit into one notice. */
  public static final int GROUP_MAX = 112;

  public static final Value.ByteString GROUP_IS_EQUAL = wrap(ByteBuffer.allocate(1).put((byte) 1));
  public static final Value.ByteString NONE = wrap(ByteBuffer.allocate(0));

  private static final byte ENTRIES = 0;
  private static final byte GROUP = 1;
  private static final int ID_BYTES = 32;
  private static final int ANSWER_BYTES = 1 + Integer.BYTES;
  private static final int HAS_BLOCK = 1;
  private static final int ERASED = 2;
  private static final int MATCHING = 4;
  private static final Cid NO_BLOCK = Cid.ofBlock(Digest.of(new byte[ID_BYTES]));

  public record Status(boolean hasBlock, boolean isErased, boolean isMatching, int blocks) {}

  private DocumentEntries() {}

  @SuppressWarnings("ByteBufferBackingArray") // All buffers are allocated in this class.
  private static Value.ByteString wrap(ByteBuffer buffer) {
    return (Value.ByteString) Value.of(buffer.array());
  }

  /** Returns one entry for each head, and one for each absent document. */
  public static List<BlockKey> heads(LocalStore local, List<DocumentId> documents) {
    List<BlockKey> entries = new ArrayList<>();
    for (DocumentId document : documents) {
      List<Cid> heads = local.heads(document).heads();
      (heads.isEmpty() ? List.of(NO_BLOCK) : heads)
          .forEach(head -> entries.add(new BlockKey(document, head)));
    }
    return entries;
  }

  public static Value.ByteString encodeQuestion(List<BlockKey> entries) {
    ByteBuffer out = ByteBuffer.allocate(1 + entries.size() * 2 * ID_BYTES).put(ENTRIES);
    entries.forEach(entry -> out.put(entry.document().bytes()).put(entry.cid().digest().bytes()));
    return wrap(out);
  }

  public static Value.ByteString encodeGroup(LocalStore local, List<DocumentId> group) {
    ByteBuffer out =
        ByteBuffer.allocate(1 + ID_BYTES + group.size() * Long.BYTES)
            .put(GROUP)
            .put(hashOfHeads(local, group));
    group.forEach(one -> out.putLong(one.prefix64()));
    return wrap(out);
  }

  private static byte[] hashOfHeads(LocalStore local, List<DocumentId> group) {
    ByteArrayOutputStream heads = new ByteArrayOutputStream();
    group.forEach(one -> Backports.writeBytes(heads, local.heads(one).digests()));
    return Digest.sha256(heads.toByteArray()).bytes();
  }

  /** Answers an untrusted question. The documents of other scopes count as absent. */
  public static Value.ByteString answer(
      LocalStore local,
      ScopeView scope,
      Value.ByteString question,
      Predicate<DocumentId> isMatching) {
    byte[] in = question.bytes();
    if (in.length <= ID_BYTES) {
      return NONE;
    }
    if (in[0] == ENTRIES) {
      return answerEntries(
          local, scope.id(), Arrays.copyOfRange(in, 1, in.length), isMatching, Integer.MAX_VALUE);
    }
    List<DocumentId> group = new ArrayList<>();
    for (int at = 1 + ID_BYTES; at + Long.BYTES <= in.length; at += Long.BYTES) {
      scope.named(ByteBuffer.wrap(in).getLong(at)).forEach(group::add);
    }
    return Arrays.equals(hashOfHeads(local, group), Arrays.copyOfRange(in, 1, 1 + ID_BYTES))
            && group.stream().noneMatch(isMatching.or(local.corruption()::isCorrupt))
        ? GROUP_IS_EQUAL
        : NONE;
  }

  /** Answers a former member, who must not learn whether a document has changed. */
  public static Value.ByteString answerWithoutCounts(
      LocalStore local, ScopeId scope, Value.ByteString question) {
    byte[] in = question.bytes();
    return in.length > ID_BYTES && in[0] == ENTRIES
        ? answerEntries(local, scope, Arrays.copyOfRange(in, 1, in.length), _ -> false, 0)
        : NONE;
  }

  private static Value.ByteString answerEntries(
      LocalStore local, ScopeId scope, byte[] in, Predicate<DocumentId> isMatching, int blocksMax) {
    ByteBuffer out = ByteBuffer.allocate(in.length / (2 * ID_BYTES) * ANSWER_BYTES);
    for (int at = 0; out.hasRemaining(); at += 2 * ID_BYTES) {
      DocumentId document = DocumentId.of(Arrays.copyOfRange(in, at, at + ID_BYTES));
      Cid block = Cid.ofBlock(Digest.of(Arrays.copyOfRange(in, at + ID_BYTES, at + 2 * ID_BYTES)));
      long blocks =
          local
              .rows()
              .entry(document)
              .filter(
                  entry ->
                      entry.name().scope().equals(scope) && !local.corruption().isCorrupt(document))
              .map(DocumentRows.Entry::blockCount)
              .orElse(0L);
      int flags =
          (blocks > 0 && local.blocks().contains(document, block) ? HAS_BLOCK : 0)
              | (local.tombstones().isErased(scope, document) ? ERASED : 0)
              | (blocks > 0 && isMatching.test(document) ? MATCHING : 0);
      out.put((byte) flags).putInt((int) Math.min(blocksMax, blocks));
    }
    return wrap(out);
  }

  public static List<Status> decodeAnswer(Value.ByteString answer) {
    ByteBuffer in = ByteBuffer.wrap(answer.bytes());
    List<Status> statuses = new ArrayList<>();
    while (in.remaining() >= ANSWER_BYTES) {
      int flags = in.get();
      statuses.add(
          new Status(
              (flags & HAS_BLOCK) != 0,
              (flags & ERASED) != 0,
              (flags & MATCHING) != 0,
              in.getInt()));
    }
    return statuses;
  }
}
