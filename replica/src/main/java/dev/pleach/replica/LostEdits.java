package dev.pleach.replica;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import java.time.Instant;

/**
 * Local edits that were lost because another device erased the document without having seen the
 * edits.
 *
 * @param scope the scope that contained the document
 * @param document the id of the document, which is all that remains of the document
 * @param commits the number of lost commits
 * @param at the time when this device received the erasure, by this device's clock
 */
public record LostEdits(ScopeId scope, DocumentId document, int commits, Instant at) {}
