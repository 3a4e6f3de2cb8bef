package dev.pleach.dag.block;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Multibase;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * Computes hashes that are equal on two replicas if and only if their frontiers are equal.
 *
 * <ul>
 *   <li>docRoot = SHA-256("dr1" ++ d ++ sorted head digests)
 *   <li>scopeRoot = SHA-256("sr1" ++ scopeId ++ docRoots in the order of d)
 *   <li>stateRoot = SHA-256("st1" ++ scopeRoots in the order of scopeId)
 * </ul>
 */
public final class StateRoot {
  private StateRoot() {}

  /** Returns the root hash of a document. */
  public static Digest ofDocument(DocumentId document, Frontier frontier) {
    return hash("dr1", document.bytes(), frontier.digests());
  }

  /** Returns the root hash of a scope. Documents without blocks are ignored. */
  public static Digest ofScope(ScopeId scope, SortedMap<DocumentId, Frontier> documents) {
    List<Digest> roots = new ArrayList<>();
    documents.forEach(
        (document, frontier) -> {
          if (!frontier.isEmpty()) {
            roots.add(ofDocument(document, frontier));
          }
        });
    return ofScope(scope, roots);
  }

  /**
   * Returns the root hash of a scope, given the root hashes of all documents that have blocks,
   * sorted by document id.
   */
  public static Digest ofScope(ScopeId scope, List<Digest> documentRoots) {
    ByteArrayOutputStream roots = new ByteArrayOutputStream();
    documentRoots.forEach(root -> Backports.writeBytes(roots, root.bytes()));
    return hash("sr1", scope.bytes(), roots.toByteArray());
  }

  /** Returns the root hash of a replica, given the root hashes of its scopes. */
  public static Digest ofReplica(SortedMap<ScopeId, Digest> scopes) {
    ByteArrayOutputStream roots = new ByteArrayOutputStream();
    scopes.values().forEach(root -> Backports.writeBytes(roots, root.bytes()));
    return hash("st1", roots.toByteArray(), new byte[0]);
  }

  /** Formats a root hash for display as lower-case base32 without padding. */
  public static String text(Digest root) {
    return Multibase.base32(root.bytes());
  }

  private static Digest hash(String domain, byte[] first, byte[] second) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Backports.writeBytes(all, domain.getBytes(StandardCharsets.US_ASCII));
    Backports.writeBytes(all, first);
    Backports.writeBytes(all, second);
    return Digest.sha256(all.toByteArray());
  }
}
