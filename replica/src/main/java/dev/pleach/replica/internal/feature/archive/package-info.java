/**
 * Export and import of archives, including the metadata blocks that reference the blocks of
 * documents.
 */
package dev.pleach.replica.internal.feature.archive;
