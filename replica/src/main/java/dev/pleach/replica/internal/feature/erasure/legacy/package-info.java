/**
 * Legacy: applies the history generations that earlier releases write.
 *
 * <p>Earlier releases purge the history of a document by copying its content to a new name, the
 * next <i>history generation</i>, and by writing an erasure entry that replaces the old name
 * (docs/spec/erasures.md). This package exists because stores with generations must still open, and
 * because a new device receives such entries from its peers. Add no features here.
 *
 * <p>The package {@code erasure} calls this package only through {@link
 * dev.pleach.replica.internal.feature.erasure.GenerationHandler}.
 */
package dev.pleach.replica.internal.feature.erasure.legacy;
