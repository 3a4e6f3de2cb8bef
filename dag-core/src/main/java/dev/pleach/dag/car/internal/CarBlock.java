package dev.pleach.dag.car.internal;

import dev.pleach.dag.Cid;

/**
 * One section of a CAR archive.
 *
 * @param cid the CID of the section
 * @param bytes the content that the CID identifies; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // a view of raw bytes, never compared
public record CarBlock(Cid cid, byte[] bytes) {}
