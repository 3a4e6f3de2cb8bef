package dev.pleach.crdt;

import dev.pleach.dag.block.Tip;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Keeps the version of a graph in {@linkplain EncodedVersion encoded form}, so that an exchange
 * only copies and compares the bytes of the unchanged tips. Not thread-safe.
 */
final class VersionCache {
  private final List<Tip> tips;
  private final int[] events;
  private final byte[] bytes;

  VersionCache(List<ChainTips.End> ends) {
    List<ChainTips.End> sorted =
        ends.stream().sorted(Comparator.comparing(ChainTips.End::tip)).toList();
    tips = new ArrayList<>(sorted.stream().map(ChainTips.End::tip).toList());
    events = sorted.stream().mapToInt(ChainTips.End::event).toArray();
    bytes = new EncodedVersion(tips, false).toBytes();
  }

  /** Replaces the only tip of an author. */
  void replace(Tip former, Tip tip, int event) {
    int index = Collections.binarySearch(tips, former);
    tips.set(index, tip);
    events[index] = event;
    EncodedVersion.setTip(bytes, index, tip);
  }

  byte[] toBytes(boolean isWaiting) {
    byte[] version = bytes.clone();
    EncodedVersion.setWaiting(version, isWaiting);
    return version;
  }

  /** Returns, for each tip of a sorted version, the event of the equal local tip, or -1. */
  int[] findSharedTips(byte[] version) {
    int[] shared = new int[(version.length - 1) / EncodedVersion.TIP_BYTES];
    int own = 0;
    for (int i = 0; i < shared.length; i++) {
      int order = compare(own, version, i);
      while (order < 0) {
        order = compare(++own, version, i);
      }
      shared[i] = order == 0 ? events[own++] : -1;
    }
    return shared;
  }

  /**
   * Compares a local tip with a tip of a version. The end of the local tips is greater than any
   * tip.
   */
  private int compare(int own, byte[] version, int index) {
    if (own == events.length) {
      return 1;
    }
    int ownOffset = EncodedVersion.offsetOf(own);
    int offset = EncodedVersion.offsetOf(index);
    for (int i = 0; i < EncodedVersion.TIP_BYTES; i++) {
      if (bytes[ownOffset + i] != version[offset + i]) {
        return (bytes[ownOffset + i] & 0xff) - (version[offset + i] & 0xff);
      }
    }
    return 0;
  }
}
