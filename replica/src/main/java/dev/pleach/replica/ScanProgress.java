package dev.pleach.replica;

/**
 * The progress of a subscriber through the documents of a host that cannot read them. Both numbers
 * are estimates of the host, and can change in either direction while other devices write.
 *
 * @param checked the documents that this device need not download any more, including the documents
 *     of earlier connections; at most {@code total}
 * @param total the documents of the collection on the host
 */
public record ScanProgress(long checked, long total) {}
