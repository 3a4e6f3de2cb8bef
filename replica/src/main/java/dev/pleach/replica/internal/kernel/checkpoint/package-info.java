/**
 * Stores the merge states of long documents, so that loading a document does not replay its
 * history.
 */
@NullMarked
package dev.pleach.replica.internal.kernel.checkpoint;

import org.jspecify.annotations.NullMarked;
