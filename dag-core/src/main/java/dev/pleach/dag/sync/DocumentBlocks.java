package dev.pleach.dag.sync;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.SendPlan;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** All blocks of a document, one by one. */
public final class DocumentBlocks {
  private DocumentBlocks() {}

  /**
   * Visits every block in the order of packs, ancestors before descendants. What is held meanwhile
   * grows with the number of authors, not of blocks.
   */
  public static void forEach(DocumentView view, Consumer<? super SignedBlock> visitor) {
    Iterator<SignedBlock> blocks = above(view, List.of());
    while (blocks.hasNext()) {
      visitor.accept(blocks.next());
    }
  }

  /**
   * Returns the blocks that are there now, in the same order; each is read when its turn comes.
   *
   * @param tips of an earlier time: they are left out, with their authors' blocks before them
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
            .orElseThrow(() -> new IllegalStateException("block " + cid + " has vanished"));
      }
    };
  }
}
