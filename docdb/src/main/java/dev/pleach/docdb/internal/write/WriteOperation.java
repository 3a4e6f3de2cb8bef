package dev.pleach.docdb.internal.write;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One write of a {@link BulkWrite}.
 *
 * @param step performs the write alone
 * @param inserted the document, if the write is an insert
 * @param byId the change, if the write selects one document by its id
 */
public record WriteOperation(Step step, Optional<Document> inserted, Optional<WriteById> byId) {
  /** Executes one write, and adds its result to the outcome of the bulk write. */
  public interface Step {
    CompletionStage<Void> execute(Collection collection, BulkWrite.Outcome outcome, int index);
  }

  /** A write that selects one document by its {@code _id}. Such writes can share a commit. */
  public record WriteById(
      Value id, Function<UpdateRunner, CollectionWriter.Target> target, boolean isDeletion) {}
}
