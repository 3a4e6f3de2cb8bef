package dev.pleach.replica.internal.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.store.LocalStore;
import java.util.List;
import java.util.stream.Stream;

/** Reads the blocks of documents, and decrypts them. Must be used only on the engine thread. */
public final class HistoryReader {
  private final LocalStore local;
  private final Scopes scopes;

  public HistoryReader(LocalStore local, Scopes scopes) {
    this.local = local;
    this.scopes = scopes;
  }

  /** Returns the access rules of a document's scope. A document that is not stored has no rules. */
  public ScopeAccess access(DocumentId document) {
    return local.name(document).map(name -> scopes.access(name.scope())).orElse(ScopeAccess.PUBLIC);
  }

  /** Returns all stored blocks in causal order. A block stays encrypted if its key is missing. */
  public List<Block> read(DocumentId document) {
    return read(document, List.of());
  }

  /**
   * Returns the result of {@link #read(DocumentId)}, followed by blocks that are not stored yet.
   */
  public List<Block> read(DocumentId document, List<Block> pending) {
    ScopeAccess access = access(document);
    return Stream.concat(local.blocks().history(document).stream(), pending.stream())
        .map(access::decrypt)
        .toList();
  }
}
