package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.replica.ScopeMembership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The payload of one block of an erasure list (docs/spec/erasures.md). The DAG-CBOR encoding is
 * {@code [0, scope secret, [entry...]]} for individual documents, or {@code [1, scope secret]} for
 * all present and future documents of a scope. The target scope is derived from this secret and the
 * policy of the list's own scope, so nobody can erase in a scope where they may not write.
 *
 * @param secret the secret of the target scope
 * @param isEntireScope true if the entire scope is erased
 * @param entries the affected documents, unless the entire scope is erased
 */
public record Erasure(ScopeSecret secret, boolean isEntireScope, List<Entry> entries) {
  private static final int DOCUMENTS = 0;
  private static final int ENTIRE_SCOPE = 1;
  private static final int ID_BYTES = 32;

  /**
   * The erasure or history purge of one document, encoded as {@code [root type, idHash, seen, next
   * generation or null]}.
   *
   * @param seen the blocks that the erasing device had
   * @param nextGenerationBlock for a history purge, the block that completes the state of the next
   *     history generation; empty if the document is erased, in which case the entry identifies its
   *     first generation
   */
  public record Entry(
      int rootType, Digest idHash, SeenBlockSet seen, Optional<Cid> nextGenerationBlock) {
    public Entry(DocumentName name, SeenBlockSet seen, Optional<Cid> nextGenerationBlock) {
      this(name.rootType(), name.idHash(), seen, nextGenerationBlock);
    }

    public DocumentName name(ScopeId scope) {
      return new DocumentName(scope, rootType, idHash);
    }

    public void write(CborWriter out) {
      out.startList(4).int64(rootType).bytes(idHash.bytes()).bytes(seen.bytes());
      nextGenerationBlock.ifPresentOrElse(block -> out.bytes(block.digest().bytes()), out::nil);
      out.endList();
    }

    public static Entry read(CborReader in) {
      in.startList();
      int rootType = (int) in.int64("root type", 0, 255);
      Digest idHash = Digest.of(in.bytesOf("idHash", ID_BYTES));
      SeenBlockSet seen = new SeenBlockSet(in.bytes("seen", SEEN_BYTES_MAX));
      Optional<Cid> nextGenerationBlock = Optional.empty();
      if (in.atNull()) {
        in.nil();
      } else {
        nextGenerationBlock = Optional.of(Cid.ofBlock(Digest.of(in.bytesOf("edition", ID_BYTES))));
      }
      in.endList();
      return new Entry(rootType, idHash, seen, nextGenerationBlock);
    }
  }

  /**
   * The maximum size of an entry's observed blocks, in bytes. An entry must fit into a row of the
   * store.
   */
  static final int SEEN_BYTES_MAX = 64_000;

  public byte[] toBytes() {
    return CborWriter.write(
        64 * (1 + entries.size()),
        out -> {
          out.startList(isEntireScope ? 2 : 3)
              .int64(isEntireScope ? ENTIRE_SCOPE : DOCUMENTS)
              .bytes(secret.bytes());
          if (!isEntireScope) {
            out.startList(entries.size());
            entries.forEach(entry -> entry.write(out));
            out.endList();
          }
          out.endList();
        });
  }

  /**
   * Decodes the erasure in a block. Returns empty if the block is of another kind, such as one from
   * a later release.
   */
  public static Optional<Erasure> of(Block block) {
    return block.payloadType() == Block.TYPE_ERASURE
        ? DagCbor.decodeLenient(block.payload(), Block.PAYLOAD_BYTES_MAX, Erasure::read).value()
        : Optional.empty();
  }

  private static Erasure read(CborReader in) {
    in.startList();
    boolean isEntireScope = in.int64("kind", DOCUMENTS, ENTIRE_SCOPE) == ENTIRE_SCOPE;
    ScopeSecret secret = ScopeSecret.of(in.bytesOf("scope secret", ID_BYTES));
    List<Entry> entries = new ArrayList<>();
    if (!isEntireScope) {
      in.startList();
      while (!in.atEnd()) {
        entries.add(Entry.read(in));
      }
      in.endList();
    }
    in.endList();
    return new Erasure(secret, isEntireScope, entries);
  }

  /**
   * Returns the target scope of this erasure when it is stored in the erasure list of the given
   * scope.
   */
  public ScopeId scope(ScopeMembership list) {
    return secret.scopeId(list.policy());
  }

  /** Returns true if a document is an erasure list. Erasure lists are never removed. */
  static boolean isErasureList(DocumentName name) {
    return name.equals(ScopeMembership.erasureListName(name.scope()));
  }
}
