package dev.pleach.port;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Signature;
import java.util.Optional;

/**
 * The raw, unverified record of a block in a store.
 *
 * @param cid the CID under which the record is stored
 * @param bytes the stored bytes, which should be the canonical encoding of the block and must not
 *     be modified
 * @param signature the stored signature, if any
 */
@SuppressWarnings("ArrayRecordComponent") // a view of raw bytes, never compared
public record StoredBlock(Cid cid, byte[] bytes, Optional<Signature> signature) {}
