/**
 * Implements the membership, roles and content keys of private databases. {@link MemberLog} reads
 * the signed entries, {@link MemberEntries} creates entries, {@link Keyring} stores the keys that
 * this device can decrypt, and a {@link ContentKey} encrypts blocks.
 *
 * <p>Encryption is deterministic, because a device that is restored from a backup repeats its
 * counters, and a cipher that needs a unique nonce would then expose what the device wrote.
 * AES-GCM-SIV (RFC 8452) would be suitable, but the JDK does not provide it. BouncyCastle's
 * implementation takes three times as long for a short payload, and fifteen times as long for a
 * long payload, as the construction used here: an IV computed with HMAC-SHA-256 over the plaintext,
 * and AES-256 in counter mode, both with dedicated CPU instructions.
 */
package dev.pleach.dag.member.internal;
