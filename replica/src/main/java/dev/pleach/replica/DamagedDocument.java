package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import java.util.Optional;

/**
 * A corrupt document: some of its stored blocks cannot be read. The document is not served to
 * peers. It becomes available again after a peer has resent the blocks.
 *
 * @param document the id of the document
 * @param scope the scope of the document
 * @param blocks the number of blocks that are known to be unreadable
 * @param first one of the unreadable blocks; empty if none could be identified
 */
public record DamagedDocument(
    DocumentId document, ScopeId scope, int blocks, Optional<Cid> first) {}
