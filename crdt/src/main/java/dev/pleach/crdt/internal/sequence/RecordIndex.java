package dev.pleach.crdt.internal.sequence;

import java.util.Arrays;

/**
 * Finds the record that contains an element id. The index stores the first id of each record in
 * sorted pages.
 */
final class RecordIndex {
  private static final int PAGE_MAX = 128;

  /** The entries, each with a first id in the upper half and the record in the lower half. */
  private long[][] pages = {new long[8]};

  private int[] sizes = new int[1];

  /** The lowest id that belongs to each page. */
  private int[] lowestIds = new int[1];

  private int count = 1;

  RecordIndex copy() {
    RecordIndex copy = new RecordIndex();
    copy.pages = pages.clone();
    for (int page = 0; page < count; page++) {
      copy.pages[page] = pages[page].clone();
    }
    copy.sizes = sizes.clone();
    copy.lowestIds = lowestIds.clone();
    copy.count = count;
    return copy;
  }

  /**
   * Returns the record with the greatest first id that is less than or equal to the given id. Such
   * a record must exist.
   */
  int findRecord(int id) {
    int page = page(id);
    return (int) pages[page][countAtMost(page, id) - 1];
  }

  void add(int id, int record) {
    int page = page(id);
    int at = countAtMost(page, id);
    int size = sizes[page]++;
    if (size == pages[page].length) {
      pages[page] = Arrays.copyOf(pages[page], 4 * size);
    }
    if (at < size) {
      System.arraycopy(pages[page], at, pages[page], at + 1, size - at);
    }
    pages[page][at] = (long) id << Integer.SIZE | record;
    if (size + 1 == PAGE_MAX) {
      splitPage(page);
    }
  }

  private void splitPage(int page) {
    if (count == pages.length) {
      pages = Arrays.copyOf(pages, 2 * count);
      sizes = Arrays.copyOf(sizes, 2 * count);
      lowestIds = Arrays.copyOf(lowestIds, 2 * count);
    }
    int next = page + 1;
    System.arraycopy(pages, next, pages, next + 1, count - next);
    System.arraycopy(sizes, next, sizes, next + 1, count - next);
    System.arraycopy(lowestIds, next, lowestIds, next + 1, count - next);
    count++;
    pages[next] = new long[PAGE_MAX];
    System.arraycopy(pages[page], PAGE_MAX / 2, pages[next], 0, PAGE_MAX / 2);
    sizes[page] = PAGE_MAX / 2;
    sizes[next] = PAGE_MAX / 2;
    lowestIds[next] = (int) (pages[next][0] >>> Integer.SIZE);
  }

  private int page(int id) {
    if (id >= lowestIds[count - 1]) {
      return count - 1;
    }
    int at = Arrays.binarySearch(lowestIds, 0, count, id);
    return at >= 0 ? at : -at - 2;
  }

  /** Returns the number of first ids in a page that are less than or equal to the given id. */
  private int countAtMost(int page, int id) {
    long[] keys = pages[page];
    long bound = (long) id + 1 << Integer.SIZE;
    int remaining = sizes[page];
    if (remaining == 0 || keys[remaining - 1] < bound) {
      return remaining;
    }
    int at = 0;
    while (remaining > 1) {
      int half = remaining >>> 1;
      at += half & (int) (keys[at + half - 1] - bound >> 63); // branchless, to avoid mispredictions
      remaining -= half;
    }
    return at;
  }
}
