package dev.pleach.dag.sync.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.Optional;

/**
 * A message of the head exchange protocol. Each record is one message type of the wire format, and
 * its components are the fields in wire order; docs/spec/wire.md specifies the layouts. {@link
 * MessageCodec} encodes and decodes messages.
 */
public sealed interface Message {
  /**
   * The protocol level of this build. Only peers of the same level sync. Raise the level with each
   * change of a message, a member entry or an op that the previous build would reject or ignore.
   */
  long LEVEL = 2;

  /** The maximum length of an encoded message in bytes. */
  int BYTES_MAX = 327_680;

  /** The maximum number of tip items in one message. */
  int TIPS_MAX = 16_000;

  /** The maximum number of entries in the block list of a forked author. */
  int FORKED_ENTRIES_MAX = 4_096;

  /** The maximum number of scopes that one message of a scope comparison names. */
  int SCOPES_MAX = 64;

  /** The maximum length of the text of an ERR message, in UTF-8 bytes. */
  int TEXT_BYTES_MAX = 256;

  /** The form of a body that contains a list. */
  int FORM_LIST = 0;

  /** The form of a body that contains a sketch. */
  int FORM_SKETCH = 1;

  /**
   * The form of a DIGEST whose only claim is the sum of the claims for all shared scopes. Without a
   * claim, the DIGEST requests the list of these claims.
   */
  int FORM_SUM = 2;

  /** The pack encoding that contains the unmodified bytes of each block. */
  int ENC_PLAIN = 0;

  /** The pack encoding that omits the predictable fields of each block. */
  int ENC_COMPACT = 1;

  /** The columnar pack encoding, which compresses best if there are many blocks. */
  int ENC_COLUMNS = 2;

  /**
   * The columnar pack encoding with back-references in place of repeated bytes. The body is always
   * deflated.
   */
  int ENC_REPEATS = 3;

  /**
   * A bit of {@code caps} in HELLO: the sender has received the other side's HELLO and needs no
   * reply.
   */
  long CAP_GREETED = 1;

  /** A bit of {@code caps} in HELLO: the sender sends no blocks except those of member logs. */
  long CAP_SENDS_NONE = 2;

  /** A bit of {@code caps} in HELLO: the sender accepts no blocks except those of member logs. */
  long CAP_TAKES_NONE = 4;

  /** Returns the number of the message type on the wire. */
  int type();

  /** Returns the id of the exchange that the message belongs to, or 0 if there is none. */
  default long xid() {
    return 0;
  }

  /**
   * The document count and digest that a peer reports for one scope.
   *
   * @param tag the 16-byte scopeTag, derived with the sender's nonce
   * @param documents the unverified number of documents, masked
   * @param digest the digest of the documents, masked
   */
  record ScopeClaim(Sum128 tag, long documents, Sum128 digest) {}

  /**
   * A sketch of the claims for many scopes. Each item consists of the first 8 bytes of the tag and
   * the first 8 bytes of the digest.
   *
   * @param scopes the unverified number of scopes
   * @param symbols the symbols from index 0, as encoded by {@link
   *     dev.pleach.dag.sketch.internal.Symbols#bytes}
   */
  @SuppressWarnings("ArrayRecordComponent") // untrusted raw bytes, never compared
  record ClaimSketch(long scopes, byte[] symbols) {
    /**
     * Returns a request for the peer's scopes. The request is an undecodable sketch, which the peer
     * answers with all their claims.
     */
    public static ClaimSketch question(long scopes) {
      return new ClaimSketch(scopes, new byte[1]);
    }

    /** Returns true if this sketch is a request for the peer's scopes. */
    public boolean isQuestion() {
      return symbols.length == 1;
    }
  }

  /**
   * HELLO (type 0) of this {@link #LEVEL}: the handshake.
   *
   * @param scopes the claims, if they are sent as a list
   * @param sketch the claims, if they are sent as a sketch
   * @param following the first 8 bytes of the tags of the scopes for which a SCOPE_SKETCH follows
   *     immediately (a trailing field, absent if it is empty and no time follows)
   * @param timeOfDay the sender's time in milliseconds since 1970-01-01T00:00Z (a trailing field);
   *     0 if omitted
   */
  record Hello(
      long caps,
      long maxFrame,
      long credit,
      Sum128 nonce,
      List<ScopeClaim> scopes,
      Optional<ClaimSketch> sketch,
      PackedItems following,
      long timeOfDay)
      implements Message {
    /** Copies the list. */
    public Hello {
      scopes = List.copyOf(scopes);
    }

    /** Creates a HELLO that lists its scopes, and has no trailing fields. */
    public Hello(long caps, long maxFrame, long credit, Sum128 nonce, List<ScopeClaim> scopes) {
      this(
          caps,
          maxFrame,
          credit,
          nonce,
          scopes,
          Optional.empty(),
          PackedItems.none(PackedItems.NAME_BYTES),
          0);
    }

    @Override
    public int type() {
      return 0;
    }
  }

  /**
   * HELLO (type 0) of another protocol level. The level is the first field at every level, and the
   * other fields are not read.
   */
  record OtherHello(long level) implements Message {
    @Override
    public int type() {
      return 0;
    }
  }

  /**
   * DIGEST (type 1): the scope claims of an anti-entropy round, in the same forms as in {@link
   * Hello}.
   *
   * @param hints the first {@link #HINT_BYTES} bytes of the id of each listed scope, if the peer
   *     has requested the scopes (a trailing field); otherwise empty
   */
  record ScopeDigests(
      long form, List<ScopeClaim> scopes, Optional<ClaimSketch> sketch, PackedItems hints)
      implements Message {
    /** The length of a hint. Among 100,000 scopes, a hint leaves one or two candidates. */
    public static final int HINT_BYTES = 2;

    /** Copies the list. */
    public ScopeDigests {
      scopes = List.copyOf(scopes);
    }

    /** Creates a DIGEST without hints. */
    public ScopeDigests(long form, List<ScopeClaim> scopes, Optional<ClaimSketch> sketch) {
      this(form, scopes, sketch, PackedItems.none(HINT_BYTES));
    }

    /** Creates a DIGEST that lists its scopes. */
    public ScopeDigests(long form, List<ScopeClaim> scopes) {
      this(form, scopes, Optional.empty());
    }

    @Override
    public int type() {
      return 1;
    }
  }

  /**
   * CREDIT (type 2): allows the receiver to send more bytes. An xid of 0 denotes the connection.
   */
  record Credit(long xid, long bytes) implements Message {
    @Override
    public int type() {
      return 2;
    }
  }

  /** ERR (type 3): reports a refusal. An error code of a later version is preserved. */
  record Err(long code, long xid, String text) implements Message {
    @Override
    public int type() {
      return 3;
    }
  }

  /** RESET (type 4): aborts an exchange. */
  record Reset(long xid, long code) implements Message {
    @Override
    public int type() {
      return 4;
    }
  }

  /**
   * SCOPE_SKETCH (type 8): the sum of the document sketches of one or more scopes.
   *
   * @param scopeTags the first 8 bytes of each scope's tag
   * @param epochs the epochs of the scopes' sketch keys, in the same order
   * @param key a fresh 16-byte key that replaces the scopes' sketch keys
   * @param documents the unverified number of documents in the scopes
   * @param from the index of the first symbol
   * @param symbols the symbols, as encoded by {@link dev.pleach.dag.sketch.internal.Symbols#bytes}
   */
  @SuppressWarnings("ArrayRecordComponent") // untrusted raw bytes, never compared
  record ScopeSketch(
      long xid,
      PackedItems scopeTags,
      List<Long> epochs,
      Optional<Sum128> key,
      long documents,
      long from,
      byte[] symbols)
      implements Message {
    /** Copies the list. */
    public ScopeSketch {
      epochs = List.copyOf(epochs);
    }

    @Override
    public int type() {
      return 8;
    }
  }

  /**
   * SCOPE_MORE (type 9): requests more symbols of a scope sketch, or the list if the count is 0.
   */
  record ScopeMore(long xid, long from, long count) implements Message {
    @Override
    public int type() {
      return 9;
    }
  }

  /**
   * SCOPE_DIFF (type 10): the differences that a scope comparison has found.
   *
   * @param unknown the documents that the sender does not have
   * @param behind the documents whose newer blocks the sender requests, each as the first 4 bytes
   *     of doc8 and the first 3 bytes of the sender's state8 (a trailing field, absent if empty)
   * @param found the number of differing items, used to size the next sketch; 0 if unspecified (a
   *     trailing field, absent if 0)
   */
  record ScopeDiff(long xid, boolean last, PackedItems unknown, PackedItems behind, long found)
      implements Message {

    /** Creates a SCOPE_DIFF without the trailing fields, as the result of comparing a list. */
    public ScopeDiff(long xid, boolean last, PackedItems unknown) {
      this(xid, last, unknown, PackedItems.none(PackedItems.BEHIND_BYTES), 0);
    }

    @Override
    public int type() {
      return 10;
    }
  }

  /** SCOPE_LIST (type 11): one part of the document list of a scope. */
  record ScopeList(long xid, PackedItems scopeTags, long part, boolean last, ScopeItems items)
      implements Message {
    @Override
    public int type() {
      return 11;
    }
  }

  /** DOC_OPEN (type 16): opens the exchange of a document. */
  record DocOpen(long xid, DocumentId document, Heads heads, long blocks, OpenBody body)
      implements Message {
    @Override
    public int type() {
      return 16;
    }
  }

  /** DOC_MORE (type 17): requests more symbols of a tip sketch, or the list if the count is 0. */
  record DocMore(long xid, long from, long count) implements Message {
    @Override
    public int type() {
      return 17;
    }
  }

  /**
   * DOC_SYMBOLS (type 18): symbols of a tip sketch.
   *
   * @param from the index of the first symbol
   */
  @SuppressWarnings("ArrayRecordComponent") // untrusted raw bytes, never compared
  record DocSymbols(long xid, long from, byte[] symbols) implements Message {
    @Override
    public int type() {
      return 18;
    }
  }

  /** DOC_LIST (type 19): a further part of the tip list. */
  record DocList(long xid, boolean last, PackedItems tips) implements Message {
    @Override
    public int type() {
      return 19;
    }
  }

  /**
   * DOC_DELTA (type 20): the blocks that the responder lacks, and the authors whose chains fork.
   *
   * @param more true if the requests continue in another DOC_DELTA (a trailing field, absent if
   *     false)
   */
  record DocDelta(
      long xid,
      Heads heads,
      long blocks,
      PackedItems wants,
      PackedItems forks,
      boolean packsComing,
      boolean more)
      implements Message {
    @Override
    public int type() {
      return 20;
    }
  }

  /**
   * The data that the receiver needs to verify that an unknown document belongs to a scope.
   *
   * @param scopeTag8 the first 8 bytes of the sender's tag for the scope
   * @param rootType the type of container 0, one byte
   * @param idHash 32 bytes
   */
  record Intro(long scopeTag8, int rootType, PackedItems idHash) {}

  /** PACK (type 21): blocks in topological order. */
  @SuppressWarnings("ArrayRecordComponent") // untrusted raw bytes, never compared
  record Pack(
      long xid,
      Optional<DocumentId> document,
      Optional<Intro> intro,
      long index,
      boolean last,
      long enc,
      long rawLength,
      byte[] body,
      byte[] signatures)
      implements Message {
    @Override
    public int type() {
      return 21;
    }
  }

  /**
   * The blocks that the sender has of an author whose chain forks.
   *
   * @param entries (seq uint32, id8)*, if the form is a list
   * @param sketch a sketch with one tip item for each block, if the form is a sketch
   */
  record Forked(long author8, PackedItems entries, Optional<OpenBody.Sketched> sketch) {
    /** Creates a value in list form. */
    public Forked(long author8, PackedItems entries) {
      this(author8, entries, Optional.empty());
    }
  }

  /**
   * NEED (type 22): requests individual blocks, and advertises the sender's blocks of forked
   * authors.
   */
  record Need(long xid, PackedItems digests, PackedItems tips, List<Forked> forked)
      implements Message {
    /** Copies the list. */
    public Need {
      forked = List.copyOf(forked);
    }

    @Override
    public int type() {
      return 22;
    }
  }

  /**
   * ACK (type 23): confirms that the packs below an index are durable. The heads are absent if they
   * equal the heads that the other side announced last, and empty if they are unspecified.
   */
  record Ack(long xid, long packs, Optional<PackedItems> heads) implements Message {
    @Override
    public int type() {
      return 23;
    }
  }

  /**
   * DONE (type 24): confirms that all requested blocks are durable, and acknowledges all packs of
   * the exchange. The heads can be absent, as in ACK.
   */
  record Done(long xid, long headCount, Optional<Heads> heads, long blocks) implements Message {
    @Override
    public int type() {
      return 24;
    }
  }

  /**
   * PUSH (type 32): new blocks, sent without a request. The heads are absent or empty if they are
   * unspecified.
   */
  @SuppressWarnings("ArrayRecordComponent") // untrusted raw bytes, never compared
  record Push(
      DocumentId document,
      Optional<Intro> intro,
      long enc,
      byte[] body,
      byte[] signatures,
      Optional<PackedItems> heads)
      implements Message {
    @Override
    public int type() {
      return 32;
    }
  }

  /**
   * NEED_ORIGINALS (type 64): requests the originals of blocks that the sender has only as stubs.
   */
  record NeedOriginals(DocumentId document, PackedItems digests) implements Message {
    /** The maximum number of digests in one message. */
    public static final int DIGESTS_MAX = 1_024;

    @Override
    public int type() {
      return 64;
    }
  }

  /**
   * SUBSCRIBE (type 65): carries the drivers' negotiation of the documents that a scope contains on
   * this connection, together with the sender's current claim.
   */
  record Subscribe(ScopeClaim claim, Value.ByteString body) implements Message {
    @Override
    public int type() {
      return 65;
    }
  }

  /** An optional message whose type this build does not know. */
  record Skipped(int type) implements Message {}
}
