package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the documents that currently reference some attachments. Not thread-safe. */
public final class ReferrerScan {
  private static final int PAGE_SIZE = 1_024;

  private ReferrerScan() {}

  /** Returns a job that reads all references, and visits those to the given attachments. */
  public static BackgroundJob of(
      IndexStore indexes, Set<Digest> attachments, Consumer<DocumentId> visitor) {
    return BackgroundJob.scanning(
        from -> {
          List<ChunkRefCounts.Row> rows = new ArrayList<>();
          List<DocumentId> found = new ArrayList<>();
          indexes.scan(
              ReferenceRow.TABLE,
              new byte[0],
              from,
              (key, value) -> {
                rows.add(new ChunkRefCounts.Row(key, value));
                ReferenceRow reference = ReferenceRow.read(key, value);
                if (reference.isCurrent() && attachments.contains(reference.attachment())) {
                  found.add(reference.document());
                }
                return rows.size() < PAGE_SIZE;
              });
          found.forEach(visitor);
          return rows.size() < PAGE_SIZE
              ? Optional.empty()
              : Optional.of(rows.get(PAGE_SIZE - 1).nextKey());
        });
  }
}
