package dev.pleach.dag.member;

import java.util.List;
import java.util.Set;

/**
 * The problems with the distribution of keys that require a new key entry or share entry.
 *
 * @param isKnownTooWidely whether a recipient who may not read all collections has the current
 *     content key, or may still receive it
 * @param lacking the devices that may read but do not have the current key
 * @param lackingInvites the unused invites that may read but do not have the current key; these
 *     alone do not require a new entry
 * @param apart the keys that cannot be decrypted with the current key, because they were created
 *     concurrently with it
 * @param unshared the collection keys that limited readers are missing
 */
record KeyNeeds(
    boolean isKnownTooWidely,
    List<DeviceRow> lacking,
    List<DeviceRow> lackingInvites,
    Set<Integer> apart,
    List<CollectionKeys.Lack> unshared) {

  boolean isAny() {
    return isAboutContentKey() || !unshared.isEmpty();
  }

  boolean isAboutContentKey() {
    return isKnownTooWidely || !lacking.isEmpty() || !apart.isEmpty();
  }
}
