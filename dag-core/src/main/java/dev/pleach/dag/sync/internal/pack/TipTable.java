package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.block.Tip;
import java.util.ArrayList;
import java.util.List;

/** Looks up local tips by the first 8 bytes of their author. */
public final class TipTable {
  private final List<Tip> tips;

  /** Wraps sorted tips. Their order is also the unsigned order of their authors' first 8 bytes. */
  public TipTable(List<Tip> tips) {
    this.tips = tips;
  }

  public int size() {
    return tips.size();
  }

  public Tip get(int index) {
    return tips.get(index);
  }

  /** Returns the tips of all authors with the given prefix. There can be several after a fork. */
  public List<Tip> of(long author8) {
    int from = firstAtLeast(author8);
    int to = from;
    while (to < tips.size() && author8At(to) == author8) {
      to++;
    }
    return tips.subList(from, to);
  }

  /** Returns the tips of one author. */
  public List<Tip> of(AuthorId author) {
    List<Tip> found = new ArrayList<>(of(author.prefix64()));
    found.removeIf(tip -> !tip.author().equals(author));
    return found;
  }

  private int firstAtLeast(long author8) {
    int low = 0;
    int high = tips.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(author8At(middle), author8) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  public long author8At(int index) {
    return tips.get(index).author().prefix64();
  }
}
