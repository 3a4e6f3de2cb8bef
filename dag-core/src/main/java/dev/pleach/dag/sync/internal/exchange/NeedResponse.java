package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.BlockHeader;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.OpenBody;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.TipItem;
import dev.pleach.dag.sync.internal.pack.ChainSegment;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.TipTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the response to a NEED message, including the comparison of forked author chains, for
 * which both sides advertise their blocks.
 *
 * <p>The receiver of a block list sends its blocks of the author that are not on the {@code back}
 * chain of any listed entry that it has, and requests the entries that it lacks. If the list is
 * complete, or if a sketch reveals the difference, the receiver sends exactly the blocks that the
 * peer lacks. If the list is a sample, some blocks are sent twice. No block is missed, because the
 * receiver answers a list of maximum length by advertising its own blocks.
 */
public final class NeedResponse {
  private final DocumentView view;
  private final TipTable tips;
  private final BlockPrefixLookup blocks;
  private final Set<Cid> requested = new LinkedHashSet<>();
  private final List<BlockHeader> toSend = new ArrayList<>();
  private final List<TipItem> missing = new ArrayList<>();
  private final List<ForkAdvertiser.Author> toAdvertise = new ArrayList<>();

  private NeedResponse(DocumentView view) {
    this.view = view;
    this.tips = new TipTable(view.tips());
    this.blocks = new BlockPrefixLookup(view, tips);
  }

  /** Computes the response to a NEED message. */
  static NeedResponse of(DocumentView view, Message.Need need) {
    NeedResponse response = new NeedResponse(view);
    for (int i = 0; i < need.digests().size(); i++) {
      Cid cid = Cid.ofBlock(need.digests().digest(i));
      if (view.known(cid)) {
        response.requested.add(cid);
      }
    }
    for (int i = 0; i < need.tips().size(); i++) {
      response.requested.addAll(response.blocks.find(need.tips().tip(i)));
    }
    byAuthor(need.forked()).forEach(response::compare);
    return response;
  }

  /** Groups the entries by author, so that a repeated author does not cause a second walk. */
  private static Map<Long, List<Message.Forked>> byAuthor(List<Message.Forked> forked) {
    Map<Long, List<Message.Forked>> lists = new LinkedHashMap<>();
    for (Message.Forked entry : forked) {
      lists.computeIfAbsent(entry.author8(), _ -> new ArrayList<>(1)).add(entry);
    }
    return lists;
  }

  /** Returns the blocks that the peer requests or lacks. */
  List<ChainSegment> segments() {
    List<ChainSegment> segments = new ArrayList<>(Chains.toRuns(view, toSend));
    if (!requested.isEmpty()) {
      segments.add(Chains.sorted(view, requested));
    }
    return segments;
  }

  /** Returns a NEED for the blocks that are missing locally, or empty if there are none. */
  Optional<Message.Need> counterRequest(long xid) {
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    int count = Math.min(missing.size(), Message.TIPS_MAX);
    PackedItems items = PackedItems.ofTips(missing.subList(0, count));
    return Optional.of(
        new Message.Need(xid, PackedItems.none(PackedItems.DIGEST_BYTES), items, List.of()));
  }

  /** Returns the authors whose local blocks must be advertised. */
  List<ForkAdvertiser.Author> authorsToAdvertise() {
    return toAdvertise;
  }

  static List<TipItem> items(List<BlockHeader> blocks) {
    return blocks.stream().map(block -> TipItem.of(block.tip())).toList();
  }

  private void compare(long author8, List<Message.Forked> advertised) {
    Optional<OpenBody.Sketched> sketch =
        advertised.stream().flatMap(entry -> entry.sketch().stream()).findFirst();
    if (sketch.isPresent()) {
      compareSketch(author8, sketch.get());
    } else {
      compareLists(author8, advertised.stream().map(Message.Forked::entries).toList());
    }
  }

  private void compareSketch(long author8, OpenBody.Sketched sketch) {
    List<BlockHeader> local = Chains.ofAuthor(view, tips.of(author8));
    ForkSketches.Outcome outcome = ForkSketches.read(author8, sketch, items(local));
    if (outcome instanceof ForkSketches.Outcome.Success read) {
      Set<TipItem> ours = new LinkedHashSet<>(read.ours());
      local.stream().filter(block -> ours.contains(TipItem.of(block.tip()))).forEach(toSend::add);
      missing.addAll(read.theirs());
    } else if (outcome instanceof ForkSketches.Outcome.NeedsMore more) {
      toAdvertise.add(new ForkAdvertiser.Author(author8, more.symbols()));
    } else {
      toAdvertise.add(new ForkAdvertiser.Author(author8, 0));
    }
  }

  private void compareLists(long author8, List<PackedItems> lists) {
    Set<Cid> present = new LinkedHashSet<>();
    Set<TipItem> missingItems = new LinkedHashSet<>();
    for (PackedItems entries : lists) {
      for (int i = 0; i < entries.size(); i++) {
        TipItem item = new TipItem(author8, entries.uint32(i, 0), entries.int64(i, 4));
        List<Cid> found = blocks.find(item);
        present.addAll(found);
        if (found.isEmpty()) {
          missingItems.add(item);
        }
      }
    }
    List<Cid> ends = tips.of(author8).stream().map(Tip::cid).toList();
    toSend.addAll(Chains.missing(view, ends, present));
    if (missingItems.isEmpty()) {
      return;
    }
    if (lists.stream().anyMatch(list -> list.size() == Message.FORKED_ENTRIES_MAX)) {
      toAdvertise.add(new ForkAdvertiser.Author(author8, ForkSketches.INITIAL_SYMBOLS));
    } else {
      missing.addAll(missingItems);
    }
  }
}
