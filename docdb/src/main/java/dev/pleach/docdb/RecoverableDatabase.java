package dev.pleach.docdb;

/**
 * A new private database with its recovery link. See docs/how-to/accounts.md.
 *
 * @param database the database, which this device owns
 * @param recoveryInvite the invite that makes a device the owner device with the highest rank. The
 *     invite never expires, and cannot be revoked or obtained again. Keep its {@linkplain
 *     Invite#link link} away from all devices
 */
public record RecoverableDatabase(Database database, Invite recoveryInvite) {}
