package dev.pleach.dag.member.internal;

import java.util.List;
import java.util.Set;

/**
 * The problems with the distribution of keys that require a new key entry or share entry.
 *
 * @param needsRotation whether a recipient who may not read all collections has the current content
 *     key, or may still receive it
 * @param devicesWithoutKey the devices that may read but do not have the current key
 * @param invitesWithoutKey the unused invites that may read but do not have the current key. A
 *     device may join with such an invite through a relay, which cannot send the key.
 * @param unreachableKeys the keys that cannot be decrypted with the current key, because they were
 *     created concurrently with it
 * @param missingCollectionKeys the collection keys that limited readers are missing
 */
record KeyDistributionProblems(
    boolean needsRotation,
    List<DeviceRecord> devicesWithoutKey,
    List<DeviceRecord> invitesWithoutKey,
    Set<Integer> unreachableKeys,
    List<CollectionKeyState.MissingKeys> missingCollectionKeys) {

  boolean hasAny() {
    return affectsContentKey() || !missingCollectionKeys.isEmpty();
  }

  boolean affectsContentKey() {
    return needsRotation
        || !devicesWithoutKey.isEmpty()
        || !invitesWithoutKey.isEmpty()
        || !unreachableKeys.isEmpty();
  }
}
