package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.SendPlan;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Iterates over the blocks of a document in topological order. */
public final class DocumentBlocks {
  private DocumentBlocks() {}

  /**
   * Visits every block in pack order, ancestors before descendants. Memory use grows with the
   * number of authors, not with the number of blocks.
   */
  public static void forEach(DocumentView view, Consumer<? super SignedBlock> visitor) {
    Iterator<SignedBlock> blocks = above(view, List.of());
    while (blocks.hasNext()) {
      visitor.accept(blocks.next());
    }
  }

  /**
   * Returns the blocks that the document currently contains, in pack order. Each block is read only
   * when the iterator reaches it.
   *
   * @param tips the tips of an earlier state; these blocks and the earlier blocks of their author
   *     chains are omitted
   */
  public static Iterator<SignedBlock> above(DocumentView view, List<Cid> tips) {
    SendPlan plan = new SendPlan(view);
    Chains.above(view, view.tips(), tips).forEach(plan::add);
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return !plan.isEmpty();
      }

      @Override
      public SignedBlock next() {
        Cid cid = plan.next().orElseThrow().cid();
        return view.block(cid)
            .orElseThrow(
                () -> new IllegalStateException("block " + cid + " is no longer in the document"));
      }
    };
  }
}
