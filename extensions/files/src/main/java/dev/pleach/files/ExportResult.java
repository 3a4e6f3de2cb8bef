package dev.pleach.files;

/**
 * The result of an export.
 *
 * @param documents the number of documents written
 * @param attachmentsNamed the number of attachments that were written as references, without their
 *     contents
 */
public record ExportResult(long documents, long attachmentsNamed) {}
