package dev.pleach.files;

/**
 * What was written.
 *
 * @param documents how many
 * @param attachmentsNamed attachments that they name without their bytes
 */
public record ExportResult(long documents, long attachmentsNamed) {}
