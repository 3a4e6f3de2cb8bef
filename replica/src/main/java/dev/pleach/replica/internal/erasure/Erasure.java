package dev.pleach.replica.internal.erasure;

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
 * What one block of an erasure list says (docs/spec/erasures.md), as DAG-CBOR: {@code [0, scope
 * secret, [entry...]]} of documents, or {@code [1, scope secret]} of all that a scope has or will
 * ever have. The scope is that of this secret under the policy of the list's own, so nobody erases
 * where they may not write.
 *
 * @param secret of the scope
 * @param isWhole true if all of it is erased
 * @param entries else, its documents
 */
record Erasure(ScopeSecret secret, boolean isWhole, List<Entry> entries) {
  private static final int DOCUMENTS = 0;
  private static final int WHOLE = 1;
  private static final int ID = 32;

  /**
   * One document: {@code [root type, idHash, seen, edition or null]}.
   *
   * @param seen the blocks that the eraser had
   * @param edition if the history is forgotten, the block of the next edition with which that shows
   *     all; empty if the document is erased, whose first edition is named then
   */
  record Entry(int rootType, Digest idHash, SeenChains seen, Optional<Cid> edition) {
    Entry(DocumentName name, SeenChains seen, Optional<Cid> edition) {
      this(name.rootType(), name.idHash(), seen, edition);
    }

    DocumentName name(ScopeId scope) {
      return new DocumentName(scope, rootType, idHash);
    }

    void write(CborWriter out) {
      out.startList(4).int64(rootType).bytes(idHash.bytes()).bytes(seen.bytes());
      edition.ifPresentOrElse(block -> out.bytes(block.digest().bytes()), out::nil);
      out.endList();
    }

    static Entry read(CborReader in) {
      in.startList();
      int rootType = (int) in.int64("root type", 0, 255);
      Digest idHash = Digest.of(in.bytesOf("idHash", ID));
      SeenChains seen = new SeenChains(in.bytes("seen", SEEN_BYTES_MAX));
      Optional<Cid> edition = Optional.empty();
      if (in.atNull()) {
        in.nil();
      } else {
        edition = Optional.of(Cid.ofBlock(Digest.of(in.bytesOf("edition", ID))));
      }
      in.endList();
      return new Entry(rootType, idHash, seen, edition);
    }
  }

  /** Most bytes in which an entry says what was seen: it has to fit into a row of the store. */
  static final int SEEN_BYTES_MAX = 64_000;

  byte[] toBytes() {
    return CborWriter.write(
        64 * (1 + entries.size()),
        out -> {
          out.startList(isWhole ? 2 : 3).int64(isWhole ? WHOLE : DOCUMENTS).bytes(secret.bytes());
          if (!isWhole) {
            out.startList(entries.size());
            entries.forEach(entry -> entry.write(out));
            out.endList();
          }
          out.endList();
        });
  }

  /** Returns what a block says; nothing if it is of another kind, as of a later release. */
  static Optional<Erasure> of(Block block) {
    return block.payloadType() == Block.TYPE_ERASURE
        ? DagCbor.decodeLenient(block.payload(), Block.PAYLOAD_BYTES_MAX, Erasure::read).value()
        : Optional.empty();
  }

  private static Erasure read(CborReader in) {
    in.startList();
    boolean isWhole = in.int64("kind", DOCUMENTS, WHOLE) == WHOLE;
    ScopeSecret secret = ScopeSecret.of(in.bytesOf("scope secret", ID));
    List<Entry> entries = new ArrayList<>();
    if (!isWhole) {
      in.startList();
      while (!in.atEnd()) {
        entries.add(Entry.read(in));
      }
      in.endList();
    }
    in.endList();
    return new Erasure(secret, isWhole, entries);
  }

  /** Returns the scope that is meant, if this stands in the list of that one. */
  ScopeId scope(ScopeMembership list) {
    return new ScopeMembership(secret, list.policy()).scopeId();
  }

  /** True if a document is an erasure list, which nothing takes away. */
  static boolean isList(DocumentName name) {
    return name.equals(ScopeMembership.erasureListName(name.scope()));
  }

  /**
   * Returns what is left of this if it does not count: that there are these editions, so that they
   * go with their documents. Each waits for a block that nobody has.
   */
  Erasure uncounted() {
    Optional<Cid> never = Optional.of(Cid.ofBlock(Digest.of(new byte[ID])));
    return new Erasure(
        secret,
        false,
        entries.stream()
            .filter(entry -> entry.edition().isPresent())
            .map(entry -> new Entry(entry.rootType(), entry.idHash(), entry.seen(), never))
            .toList());
  }
}
