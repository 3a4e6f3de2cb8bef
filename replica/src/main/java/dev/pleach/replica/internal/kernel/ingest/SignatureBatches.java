package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.PackRecord;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Verifies the signatures of deliveries that arrived together, in one batch per author. A batch
 * contains the last signature of each delivery. The batch is verified only when the first of its
 * signatures is needed, so deliveries of known blocks cost no verification. If a batch fails, each
 * of its signatures is verified separately. Not thread-safe.
 */
final class SignatureBatches {
  /** A smaller batch is not faster than separate verifications. */
  private final int batchMin;

  private final Map<AuthorId, Map<Cid, Signature>> batches = new HashMap<>();
  private final Map<AuthorId, Boolean> results = new HashMap<>();

  SignatureBatches(List<Delivery> deliveries, int batchMin) {
    this.batchMin = batchMin;
    if (deliveries.size() >= batchMin) {
      deliveries.stream()
          .map(Delivery::records)
          .filter(records -> !records.isEmpty())
          .forEach(records -> add(records.get(records.size() - 1)));
    }
  }

  private void add(PackRecord record) {
    Optional<Block> block = record.block().value();
    if (block.isPresent() && record.signature().isPresent()) {
      batches
          .computeIfAbsent(block.get().author(), _ -> new LinkedHashMap<>())
          .put(block.get().cid(), record.signature().orElseThrow());
    }
  }

  /** Returns the result of {@link SignedBlock#isVerified}. */
  boolean isValid(SignedBlock signed) {
    AuthorId author = signed.block().author();
    Map<Cid, Signature> batch = batches.getOrDefault(author, Map.of());
    boolean isInBatch =
        batch.size() >= batchMin
            && signed
                .signature()
                .filter(own -> own.equals(batch.get(signed.block().cid())))
                .isPresent();
    return (isInBatch && results.computeIfAbsent(author, _ -> verify(author, batch)))
        || signed.isVerified();
  }

  private static boolean verify(AuthorId author, Map<Cid, Signature> batch) {
    List<byte[]> messages = batch.keySet().stream().map(SignedBlock::signedBytes).toList();
    return author.key().verifiesAll(messages, List.copyOf(batch.values()));
  }
}
