package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.dag.sync.internal.PackRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Joins consecutive deliveries of one long history, so that they share one commit. With several
 * authors, each commit must also store the signature blocks that follow its last blocks. Not
 * thread-safe.
 */
final class JoinedDeliveries {
  private static final int BLOCKS_MAX = 1_024;

  /** The original deliveries, by the number of the delivery that replaces them. */
  private final Map<Long, List<Delivery>> parts = new HashMap<>();

  private final List<Delivery> deliveries = new ArrayList<>();

  JoinedDeliveries(List<Delivery> received, Predicate<Delivery> canJoin) {
    for (int from = 0, to; from < received.size(); from = to) {
      Delivery first = received.get(from);
      int blocks = first.records().size();
      for (to = from + 1; to < received.size(); to++) {
        Delivery next = received.get(to);
        blocks += next.records().size();
        if (blocks > BLOCKS_MAX
            || !continues(first, next)
            || !canJoin.test(next)
            || !canJoin.test(first)) {
          break;
        }
      }
      deliveries.add(to == from + 1 ? first : join(received.subList(from, to)));
    }
  }

  private static boolean continues(Delivery first, Delivery next) {
    return first.document().equals(next.document())
        && first.scope().equals(next.scope())
        && (next.name().isEmpty() || next.name().equals(first.name()))
        && first.origin() == next.origin()
        && first.origin() != Delivery.Origin.PUSH;
  }

  private Delivery join(List<Delivery> group) {
    Delivery first = group.get(0);
    parts.put(first.number(), group);
    List<PackRecord> records = new ArrayList<>();
    group.forEach(part -> records.addAll(part.records()));
    return new Delivery(
        first.number(), first.scope(), first.document(), first.name(), first.origin(), records);
  }

  List<Delivery> deliveries() {
    return deliveries;
  }

  /** Returns one view of a delivery's blocks for each original delivery. */
  List<List<SignedBlock>> splitBlocks(Delivery delivery, List<SignedBlock> blocks) {
    List<List<SignedBlock>> views = new ArrayList<>();
    int from = 0;
    for (Delivery part : parts.getOrDefault(delivery.number(), List.of())) {
      views.add(blocks.subList(from, from + part.records().size()));
      from += part.records().size();
    }
    return views.isEmpty() ? List.of(blocks) : views;
  }

  /**
   * Returns one result for each original delivery. The first part reports the rejections, and the
   * last part reports the missing blocks.
   */
  List<DeliveryResult> splitResult(DeliveryResult result) {
    List<Delivery> group = parts.getOrDefault(result.number(), List.of());
    List<DeliveryResult> results = new ArrayList<>();
    int remaining = result.added();
    for (Delivery part : group) {
      boolean isLast = results.size() == group.size() - 1;
      int added = isLast ? remaining : Math.min(remaining, part.records().size());
      remaining -= added;
      results.add(
          new DeliveryResult(
              part.number(),
              added,
              isLast ? result.missing() : List.of(),
              results.isEmpty() ? result.rejections() : List.of(),
              result.isRefused()));
    }
    return results.isEmpty() ? List.of(result) : results;
  }
}
