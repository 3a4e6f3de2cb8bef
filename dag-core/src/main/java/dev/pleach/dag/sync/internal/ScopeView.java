package dev.pleach.dag.sync.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.sketch.internal.Symbols;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A read-only view of the documents of one scope that this replica has joined. Documents without
 * blocks are excluded. The threading and consistency rules of {@link DocumentView} apply.
 */
public interface ScopeView {
  /** Returns the id of the scope. */
  ScopeId id();

  /** Returns the secret that the members of the scope share. */
  ScopeSecret secret();

  /** Returns the number of documents that have blocks. */
  long documentCount();

  /**
   * Returns the sum of {@link ScopeDigest#of} over all documents, under key epoch 0. The session
   * calls this method often, so the sum should be updated incrementally whenever heads change.
   */
  Sum128 digest();

  /**
   * Returns the documents whose {@link DocumentState#doc8} is {@code fromDoc8} or greater (compared
   * unsigned), ordered by id. The session does not retain the iterator across inputs.
   */
  Iterator<DocumentState> documents(long fromDoc8);

  /**
   * Returns the same documents as {@link #documents(long)}, with the states hashed under the given
   * key. Override this method if heads can be read without opening the document.
   */
  default Iterator<DocumentState> documents(long fromDoc8, StateKey key) {
    Iterator<DocumentState> plain = documents(fromDoc8);
    if (key.isPlain()) {
      return plain;
    }
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return plain.hasNext();
      }

      @Override
      public DocumentState next() {
        DocumentId id = plain.next().document();
        return new DocumentState(id, key.state8(document(id).orElseThrow().heads()));
      }
    };
  }

  /**
   * Returns the documents with the given {@link DocumentState#doc8}, ordered by id. There is at
   * most one, unless a collision was constructed deliberately. Override this method to avoid
   * computing the states, which are not needed.
   */
  default List<DocumentId> named(long doc8) {
    List<DocumentId> found = new ArrayList<>();
    for (Iterator<DocumentState> states = documents(doc8); states.hasNext(); ) {
      DocumentState next = states.next();
      if (next.doc8() != doc8) {
        break;
      }
      found.add(next.document());
    }
    return found;
  }

  /**
   * Returns symbols of the sketch of all documents, under the scope's sketch key of epoch 0.
   * Override this method to avoid a scan: the first 4,096 symbols can be updated incrementally
   * whenever heads change.
   */
  default Symbols symbols(int from, int count) {
    return ScopeSketches.scan(ScopeSketches.key(secret()), documents(0), from, count);
  }

  /**
   * Returns true if a document with the given {@link DocumentState#doc8} is stored but unreadable.
   * The document is excluded from the scope until blocks from a peer repair it. The session
   * requests the document at increasing intervals, because not every peer can supply it.
   */
  default boolean isUnreadable(long doc8) {
    return false;
  }

  /**
   * Returns true if a document with the given {@link DocumentState#doc8} is erased. The session
   * does not request such a document, and answers a peer that sends it with NO_DOC.
   */
  default boolean isErased(long doc8) {
    return false;
  }

  /**
   * Called when the peer has a document that this view does not list. A view that lists only a
   * subset of the stored documents adds the stored documents with this {@link DocumentState#doc8}.
   * Open iterators must stay usable.
   *
   * @return true if a document was added, so that the document need not be requested
   */
  default boolean addIfStored(long doc8) {
    return false;
  }

  /**
   * Called before a document that the peer lacks is sent. A view that lists only a subset of the
   * stored documents removes the document if the peer does not want the document.
   *
   * @return true if the document was removed, and must not be sent
   */
  default boolean removeIfUnwanted(DocumentId document) {
    return false;
  }

  /** Returns true if this view lists only a subset of the stored documents. */
  default boolean isSubset() {
    return false;
  }

  /** Returns a document of this scope, or empty if none of its blocks are stored locally. */
  Optional<DocumentView> document(DocumentId document);
}
