package dev.pleach.replica.internal.feature.question;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.replica.internal.feature.attachment.LocalAttachment;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Describes the state of a scope on the sender. A question and its answer both carry a report
 * (docs/spec/wire.md#reports).
 *
 * @param number identifies a question, and is repeated in its answer
 * @param attachment the attachment that a question is about, or the scope of {@link Flag#JOIN}
 * @param documents the {@link DocumentEntries}, if the report has the flag {@link Flag#DOCUMENTS}.
 *     After an attachment, the id of a document that references the attachment may follow.
 */
public record ScopeReport(
    long number,
    ScopeId scope,
    Set<Flag> flags,
    Sum128 digest,
    Optional<LocalAttachment> attachment,
    Value.ByteString documents) {
  private static final int ID_BYTES = 32;
  private static final int BYTES_MIN = Long.BYTES + ID_BYTES + Short.BYTES + Sum128.BYTES;
  private static final int ATTACHMENT_BYTES = ID_BYTES + Long.BYTES;

  /** The ordinal of a flag is the number of its bit. */
  public enum Flag {
    /** The sender syncs the scope with the receiver. */
    SHARES,
    /** The sender's session has found nothing to transfer. */
    IN_SYNC,
    /** The sender has the whole scope, and lists all documents to the receiver. */
    COMPLETE,
    /**
     * In a question, the sender wants to delete its copy. In an answer, the sender will keep its
     * own copy.
     */
    KEEP,
    /**
     * The answer must wait for the receiver's pending joins, or for its downloads if the question
     * names an attachment.
     */
    WAIT,
    /** The sender stores the whole attachment. */
    HAS_ATTACHMENT,
    /** A quota or the store has refused the most recent blocks of the scope. */
    OVER_QUOTA,
    /** The sender does not offer the scope to the receiver. */
    DECLINES,
    /** Entries about single documents take the place of the attachment. */
    DOCUMENTS,
    /**
     * The scope is a member log or a public scope, and the sender hosts the attachments of its
     * database.
     */
    HOSTS_ATTACHMENTS,
    /**
     * The scope is a member log, and the sender of the question lacks a content key. The receiver
     * writes the entries that it owes before it answers.
     */
    NEEDS_KEY,
    /**
     * The sender of the question wants the {@code Redirects} of a scope that the receiver has left.
     */
    REDIRECT,
    /**
     * A purge has removed the last reference to the attachment that the sender knows. With KEEP,
     * the whole scope is erased.
     */
    UNREFERENCED,
    /** The receiver downloads the attachment before it answers, if the receiver has the space. */
    FETCH,
    /**
     * The scope is a catalogue, and the id of another scope takes the place of the attachment. The
     * receiver joins that scope if the scope belongs to a dropped collection.
     */
    JOIN,
    /** With DECLINES: the sender hosts the database, but its operator has blocked the user. */
    BLOCKED
  }

  ScopeReport(
      long number,
      ScopeId scope,
      Set<Flag> flags,
      Sum128 digest,
      Optional<LocalAttachment> attachment) {
    this(number, scope, flags, digest, attachment, DocumentEntries.NONE);
  }

  public ScopeReport withDocuments(Value.ByteString entries) {
    Set<Flag> all = EnumSet.of(Flag.DOCUMENTS);
    all.addAll(flags);
    return entries.length() == 0
        ? this
        : new ScopeReport(
            number, scope, attachment.isPresent() ? flags : all, digest, attachment, entries);
  }

  /** Returns the document that references the attachment, if the sender has named one. */
  public Optional<DocumentId> referrer() {
    return attachment
        .filter(_ -> documents.length() == ID_BYTES)
        .map(_ -> DocumentId.of(documents.bytes()));
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(
            BYTES_MIN + (attachment.isPresent() ? ATTACHMENT_BYTES : 0) + documents.length());
    int bits = flags.stream().mapToInt(flag -> 1 << flag.ordinal()).sum();
    out.putLong(number).put(scope.bytes()).putShort((short) bits).put(digest.bytes());
    attachment.ifPresent(one -> out.put(one.id().bytes()).putLong(one.bytes()));
    return out.put(documents.bytes()).array();
  }

  /** Returns empty for a payload that is too short. Ignores unknown flags and further bytes. */
  public static Optional<ScopeReport> decode(byte[] payload) {
    if (payload.length < BYTES_MIN) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(payload);
    long number = in.getLong();
    ScopeId scope = ScopeId.of(read(in, ID_BYTES));
    int bits = in.getShort();
    Set<Flag> flags = EnumSet.allOf(Flag.class);
    flags.removeIf(flag -> (bits & (1 << flag.ordinal())) == 0);
    Sum128 digest = Sum128.of(read(in, Sum128.BYTES));
    if (flags.contains(Flag.DOCUMENTS)) {
      return Optional.of(
          new ScopeReport(
              number,
              scope,
              flags,
              digest,
              Optional.empty(),
              (Value.ByteString) Value.of(read(in, in.remaining()))));
    }
    Optional<LocalAttachment> attachment =
        in.remaining() < ATTACHMENT_BYTES
            ? Optional.empty()
            : Optional.of(new LocalAttachment(Digest.of(read(in, ID_BYTES)), in.getLong()));
    Value.ByteString referrer =
        attachment.isPresent() && in.remaining() >= ID_BYTES
            ? (Value.ByteString) Value.of(read(in, ID_BYTES))
            : DocumentEntries.NONE;
    return Optional.of(new ScopeReport(number, scope, flags, digest, attachment, referrer));
  }

  private static byte[] read(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
