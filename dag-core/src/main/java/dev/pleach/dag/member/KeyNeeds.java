package dev.pleach.dag.member;

import java.util.List;
import java.util.Set;

/**
 * What is wrong with the current content key.
 *
 * @param isKnownTooWidely whether somebody holds it who may not read all, or may come to
 * @param lacking devices that may read and lack it
 * @param lackingInvites invites that nobody has used, the same; no need by themselves
 * @param apart keys that who has the current one cannot have: they were made apart from it
 * @param unshared keys of collections that limited readers lack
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
