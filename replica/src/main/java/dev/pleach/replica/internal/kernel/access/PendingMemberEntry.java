package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import java.util.List;

/**
 * An entry that this device must add to a member log.
 *
 * @param log the log's document
 * @param payload the payload of the entry's block
 * @param parents the heads of the log that the entry depends on
 */
@SuppressWarnings("ArrayRecordComponent") // written immediately, never compared
public record PendingMemberEntry(DocumentName log, byte[] payload, List<Cid> parents) {}
