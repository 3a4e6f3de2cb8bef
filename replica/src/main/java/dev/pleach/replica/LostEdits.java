package dev.pleach.replica;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import java.time.Instant;

/**
 * Edits of this device that went with an erased document, though whoever erased it had not seen
 * them.
 *
 * @param scope the scope that the document was in
 * @param document the document; nothing else is left of it
 * @param commits how many commits they were
 * @param at when this device learnt of the erasure, by its own clock
 */
public record LostEdits(ScopeId scope, DocumentId document, int commits, Instant at) {}
