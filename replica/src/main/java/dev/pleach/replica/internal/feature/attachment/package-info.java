/**
 * Garbage collection of attachments: tracks which chunks belong to each attachment and which
 * documents reference it, and decides when its chunks are deleted.
 */
package dev.pleach.replica.internal.feature.attachment;
