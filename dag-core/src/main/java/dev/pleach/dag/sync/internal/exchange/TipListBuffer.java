package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.TipItem;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Buffers the parts of a peer's tip list until the list is complete. Each tip takes 20 bytes. */
public final class TipListBuffer {
  /** The maximum number of tips in one list. */
  static final int TIPS_MAX = 524_288;

  /** The memory quota that all tip lists and tip sketches of a session share. */
  public static final class TipQuota {
    /** The maximum total number of tips and symbols in all incomplete lists and sketches. */
    static final int TIPS_MAX = 1_048_576;

    private int used;

    /** Reserves the given number of tips. Returns false if that would exceed the quota. */
    boolean tryAcquire(int tips) {
      if (used + tips > TIPS_MAX) {
        return false;
      }
      used += tips;
      return true;
    }

    void release(int tips) {
      used -= tips;
    }
  }

  private final TipQuota quota;
  private final List<PackedItems> parts = new ArrayList<>();
  private int size;

  TipListBuffer(TipQuota quota) {
    this.quota = quota;
  }

  TipQuota quota() {
    return quota;
  }

  int size() {
    return size;
  }

  /** Adds a part. Returns false if the part would exceed a limit. */
  boolean add(PackedItems tips) {
    if (size + tips.size() > TIPS_MAX || !quota.tryAcquire(tips.size())) {
      return false;
    }
    size += tips.size();
    parts.add(tips);
    return true;
  }

  /** Returns the received tips, sorted and without duplicates. */
  List<TipItem> sortedTips() {
    TreeSet<TipItem> all = new TreeSet<>();
    for (PackedItems part : parts) {
      for (int i = 0; i < part.size(); i++) {
        all.add(part.tip(i));
      }
    }
    return List.copyOf(all);
  }

  void clear() {
    quota.release(size);
    size = 0;
    parts.clear();
  }
}
