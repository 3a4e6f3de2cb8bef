package dev.pleach.replica.internal.remote;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.DocumentPacks;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.intake.DeliveryIntake;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.Erased;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Gives blocks from a storage to the same intake as those of peers, and notes which of them are
 * here and there. For the engine's lane alone.
 */
final class StorageIntake {
  private final ScopeId scope;
  private final DeliveryIntake intake;
  private final DocumentRows rows;
  private final Erased erased;
  private final Consumer<Boolean> isTaking;

  /**
   * Makes one for a scope.
   *
   * @param isTaking is told when blocks begin to come in, and when that ends
   */
  StorageIntake(
      ScopeId scope,
      DeliveryIntake intake,
      DocumentRows rows,
      Erased erased,
      Consumer<Boolean> isTaking) {
    this.erased = erased;
    this.isTaking = isTaking;
    this.scope = scope;
    this.intake = intake;
    this.rows = rows;
  }

  /**
   * What became of blocks.
   *
   * @param added how many were new
   * @param waiting those that are not here: they lack something that they stand on, or were refused
   */
  record Taken(int added, List<Block> waiting) {}

  /**
   * Takes parts in, in one disk sync as far as that can be.
   *
   * @param parts of one document each
   * @param stored returns the ords of the blocks of a document that are in the storage; those of
   *     the parts are added
   */
  Taken take(List<DocumentPacks.Part> parts, PeerId writer, Function<DocumentId, Ranges> stored) {
    List<Delivery> deliveries = new ArrayList<>();
    List<Long> before = new ArrayList<>();
    for (DocumentPacks.Part part : parts) {
      DocumentId document = part.name().documentId();
      before.add(ord(document));
      deliveries.add(
          new Delivery(
              deliveries.size(),
              scope,
              document,
              Optional.of(part.name()),
              Delivery.Origin.EXCHANGE,
              part.records()));
    }
    isTaking.accept(true);
    List<DeliveryResult> results;
    try {
      results = intake.take(deliveries, writer);
    } finally {
      isTaking.accept(false);
    }
    var unused = intake.takeFaults(writer);
    int added = 0;
    List<Block> waiting = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      DeliveryResult result = results.get(i);
      DocumentId document = deliveries.get(i).document();
      added += result.added();
      long now = ord(document);
      int count = parts.get(i).records().size();
      if (result.added() == count && now == before.get(i) + count) {
        stored.apply(document).add(before.get(i) + 1, now);
      } else {
        waiting.addAll(note(blocks(parts.get(i)), stored));
      }
    }
    return new Taken(added, waiting);
  }

  private long ord(DocumentId document) {
    return rows.entry(document).map(DocumentRows.Entry::ord).orElse(0L);
  }

  private static List<Block> blocks(DocumentPacks.Part part) {
    return part.records().stream()
        .map(PackRecord::block)
        .flatMap(block -> block.value().stream())
        .toList();
  }

  /** Notes where blocks stand that are in the storage; returns those that are not here. */
  List<Block> note(List<Block> blocks, Function<DocumentId, Ranges> stored) {
    List<Block> absent = new ArrayList<>();
    for (Block block : blocks) {
      if (erased.isGone(scope, block.document())) {
        continue;
      }
      Optional<Long> ord =
          rows.placedAt(block.document(), block.author(), block.seq()).stream()
              .filter(placed -> placed.tip().cid().equals(block.cid()))
              .map(DocumentRows.Placed::ord)
              .findFirst();
      ord.ifPresentOrElse(
          at -> stored.apply(block.document()).add(at, at), () -> absent.add(block));
    }
    return absent;
  }
}
