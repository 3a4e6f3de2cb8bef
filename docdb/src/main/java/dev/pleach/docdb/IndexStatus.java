package dev.pleach.docdb;

/**
 * The build progress of an index.
 *
 * @param index the definition of the index
 * @param isReady whether queries use the index; until then, queries run without the index
 * @param documents the number of documents indexed since the build started; meaningful only while
 *     the index is not ready
 * @param documentsInAll the total number of documents in the collection, including deleted
 *     documents
 */
public record IndexStatus(Index index, boolean isReady, long documents, long documentsInAll) {}
