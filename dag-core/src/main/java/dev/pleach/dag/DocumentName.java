package dev.pleach.dag;

/**
 * The inputs from which a document id is derived. With these inputs, a peer that receives a block
 * of an unknown document can verify that the document belongs to a scope: {@code d = SHA-256("doc1"
 * ++ scopeId ++ root type ++ idHash)}.
 *
 * @param scope the scope that contains the document
 * @param rootType the type of container 0, one byte (docs/spec/data.md lists the types)
 * @param idHash the keyed hash of the document's {@code _id} ({@link ScopeSecret#idHash})
 */
public record DocumentName(ScopeId scope, int rootType, Digest idHash) {
  /** Checks that the root type fits in one byte. */
  public DocumentName {
    if (rootType < 0 || rootType > 255) {
      throw new IllegalArgumentException("a root type is one byte, got " + rootType);
    }
  }

  /** Returns the document's id. */
  public DocumentId documentId() {
    return scope.documentId(rootType, idHash);
  }
}
