package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the documents that currently reference some attachments. Not thread-safe. */
public final class ReferrerScan {
  private static final int ID_BYTES = 32;
  private static final int PAGE_SIZE = 1_024;

  private ReferrerScan() {}

  /** Returns a job that reads all references, and visits those to the given attachments. */
  public static BackgroundJob of(
      IndexStore indexes, Set<Digest> attachments, Consumer<DocumentId> visitor) {
    return BackgroundJob.scanning(
        from -> {
          List<byte[]> keys = new ArrayList<>();
          List<DocumentId> found = new ArrayList<>();
          indexes.scan(
              ChunkReferrers.REFERENCES_TABLE,
              new byte[0],
              from,
              (key, value) -> {
                keys.add(key);
                if (value[0] == 1
                    && attachments.contains(
                        Digest.of(Arrays.copyOfRange(key, ID_BYTES, key.length)))) {
                  found.add(DocumentId.of(Arrays.copyOf(key, ID_BYTES)));
                }
                return keys.size() < PAGE_SIZE;
              });
          found.forEach(visitor);
          return keys.size() < PAGE_SIZE
              ? Optional.empty()
              : Optional.of(Arrays.copyOf(keys.get(PAGE_SIZE - 1), 2 * ID_BYTES + 1));
        });
  }
}
