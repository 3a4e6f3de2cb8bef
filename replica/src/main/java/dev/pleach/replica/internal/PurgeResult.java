package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of a purge.
 *
 * @param purged the number of documents whose history now contains no former values, including
 *     documents that had none
 * @param skipped the documents that were not purged, or not completely, each with the reason and
 *     the remedy. Documents that are deleted or not stored are in neither group.
 */
public record PurgeResult(int purged, Map<DocumentId, String> skipped) {
  /** Copies the map. */
  public PurgeResult {
    skipped = Collections.unmodifiableMap(new TreeMap<>(skipped));
  }
}
