package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.TipItem;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Buffers the parts of a peer's tip list until the list is complete. Each tip takes 20 bytes. */
public final class TipCollection {
  /** The maximum number of tips in one list. */
  static final int TIPS_MAX = 524_288;

  /** The memory quota that all tip lists and tip sketches of a session share. */
  public static final class Room {
    /** The maximum total number of tips and symbols in all incomplete lists and sketches. */
    static final int TIPS_MAX = 1_048_576;

    private int used;

    /** Reserves the given number of tips. Returns false if that would exceed the quota. */
    boolean take(int tips) {
      if (used + tips > TIPS_MAX) {
        return false;
      }
      used += tips;
      return true;
    }

    void give(int tips) {
      used -= tips;
    }
  }

  private final Room room;
  private final List<PackedItems> parts = new ArrayList<>();
  private int size;

  TipCollection(Room room) {
    this.room = room;
  }

  Room room() {
    return room;
  }

  int size() {
    return size;
  }

  /** Adds a part. Returns false if the part would exceed a limit. */
  boolean add(PackedItems tips) {
    if (size + tips.size() > TIPS_MAX || !room.take(tips.size())) {
      return false;
    }
    size += tips.size();
    parts.add(tips);
    return true;
  }

  /** Returns the received tips, sorted and without duplicates, and clears the buffer. */
  List<TipItem> takeAll() {
    TreeSet<TipItem> all = new TreeSet<>();
    for (PackedItems part : parts) {
      for (int i = 0; i < part.size(); i++) {
        all.add(part.tip(i));
      }
    }
    clear();
    return List.copyOf(all);
  }

  void clear() {
    room.give(size);
    size = 0;
    parts.clear();
  }
}
