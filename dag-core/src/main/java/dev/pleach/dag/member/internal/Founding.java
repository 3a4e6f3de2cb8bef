package dev.pleach.dag.member.internal;

import dev.pleach.dag.DatabaseId;

/**
 * The genesis entry of a member log, together with the id of the database that the entry creates.
 *
 * @param database the database id, which is a hash of the entry
 * @param entry the payload of the first block, which has no links
 */
@SuppressWarnings("ArrayRecordComponent")
public record Founding(DatabaseId database, byte[] entry) {}
