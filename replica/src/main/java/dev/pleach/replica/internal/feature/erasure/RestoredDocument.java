package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;

/**
 * A document whose erasure is revoked.
 *
 * @param list the scope whose list contains the erasure
 * @param name the name that was erased
 * @param seen the blocks that the erasing device had
 * @param target the visible incarnation, which is earlier than {@code name} if several erasures of
 *     the key are revoked
 * @param hidden the incarnation that has followed the erasure
 */
record RestoredDocument(
    ScopeId list, DocumentName name, SeenBlockSet seen, DocumentName target, DocumentName hidden) {}
