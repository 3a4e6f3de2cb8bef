/**
 * Serves the reads of applications. {@code DocumentReader} returns the visible state of a document,
 * and {@code DocumentWatches} reports its changes. Other classes read the change log and compute
 * state roots.
 */
package dev.pleach.replica.internal.kernel.read;
