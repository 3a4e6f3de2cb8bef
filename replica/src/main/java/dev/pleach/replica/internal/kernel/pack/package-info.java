/**
 * Compaction of idle documents: packs their blocks to save disk space, and caches their state so
 * that they can be read quickly.
 */
package dev.pleach.replica.internal.kernel.pack;
