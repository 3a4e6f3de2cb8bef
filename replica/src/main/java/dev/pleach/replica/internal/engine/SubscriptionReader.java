package dev.pleach.replica.internal.engine;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.read.DocumentReader;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.Optional;

/**
 * Reads the documents that subscriptions are matched against. Matching happens during commits, so
 * the number of cached documents is reduced in a later task. Must be used only on the engine
 * thread.
 */
final class SubscriptionReader {
  private final LocalStore local;
  private final DocumentCache documents;
  private final DocumentReader reader;
  private final JobRunner.Handle trim;

  SubscriptionReader(
      JobRunner jobs, LocalStore local, DocumentCache documents, DocumentReader reader) {
    this.local = local;
    this.documents = documents;
    this.reader = reader;
    this.trim =
        jobs.register(
            JobRunner.Policy.CONTINUOUS,
            () -> {
              documents.trim();
              return false;
            });
  }

  Optional<DocumentSnapshot> read(DocumentId document) {
    trim.start();
    documents.trimBytes();
    return local.hidden().contains(document) ? reader.latest(document) : reader.visible(document);
  }
}
