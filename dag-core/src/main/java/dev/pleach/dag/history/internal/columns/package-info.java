/**
 * Implements the columnar layout of blocks, and the deflate compression that columns and packs use.
 */
package dev.pleach.dag.history.internal.columns;
