package dev.pleach.replica;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.util.ArrayList;
import java.util.List;

/** Copies a store in memory, as {@code cp -r} copies a data directory. */
public final class StoreCopy {
  private static final List<String> INDEXES =
      List.of(
          "h",
          "b",
          "l",
          "c",
          "alias",
          "spare-alias",
          "doc",
          "scope",
          "seq",
          "tip",
          "scope-author",
          "out",
          "outback",
          "convicted",
          "time",
          "moved",
          "pack",
          "pack-summary",
          "pack-lookup",
          "checkpoint",
          "erased",
          "edition",
          "storage");

  private StoreCopy() {}

  public static Store of(Store from) {
    List<SignedBlock> blocks = new ArrayList<>();
    from.blocks().forEach(one -> blocks.add(from.blocks().get(one.cid()).orElseThrow()));
    List<HeadMove> heads = new ArrayList<>();
    from.heads().forEach((id, frontier) -> heads.add(new HeadMove(id, Frontier.EMPTY, frontier)));
    List<IndexRow> rows = new ArrayList<>();
    for (String index : INDEXES) {
      byte[] all = {};
      from.indexes()
          .scan(index, all, all, (key, value) -> rows.add(IndexRow.put(index, key, value)));
    }
    List<StateRecord> states = new ArrayList<>();
    from.states().forEach("", (name, value) -> states.add(StateRecord.put(name, value)));
    Store copy = InMemStore.create();
    copy.commit(new Batch(blocks, heads, rows, states));
    return copy;
  }
}
