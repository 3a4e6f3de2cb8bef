package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.feature.feed.FeedReader;
import dev.pleach.replica.internal.feature.feed.FeedWriter;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads change feeds that name each document by a key of the caller, even after the document is
 * removed. Thread-safe.
 */
public final class Feeds {
  /** The reason for an entry. The ordinal is stored. */
  public enum Cause {
    /** The document has a new state, in which the document may be deleted. */
    CHANGED,
    /** The document was erased. */
    ERASED,
    /** The document was removed from this device only. */
    EVICTED
  }

  /** Names documents and receives entries, on the engine thread. */
  public interface Visitor {
    /** Returns the key of a document, or empty if readers do not see the document. */
    Optional<byte[]> keyOf(DocumentId document);

    /** Returns the document that a key currently refers to. */
    DocumentId documentOf(byte[] key);

    /** Reports that the position was not valid, so the feed starts again. */
    void reset(String position);

    /** Receives an entry. {@code mayKnow} is false if the reader cannot have the document yet. */
    void visit(String position, Cause cause, byte[] key, boolean mayKnow);

    /** Returns true if the visitor accepts no further entry. */
    boolean isFull();
  }

  /**
   * The result of one read.
   *
   * @param next the position for the next read
   * @param isAtEnd whether the feed has no further entry
   */
  public record Step(String next, boolean isAtEnd) {}

  private final EngineExecutor executor;
  private final FeedReader reader;
  private final FeedWriter writer;

  Feeds(EngineExecutor executor, FeedReader reader, FeedWriter writer) {
    this.executor = executor;
    this.reader = reader;
    this.writer = writer;
  }

  /**
   * Visits some entries after a position, in one short task.
   *
   * @param version identifies the rules by which documents are read; another version resets the
   *     feed
   * @param after a position, or an empty string for the start
   * @param changed is completed at the next change, if the feed is at its end
   */
  public CompletionStage<Step> read(
      ScopeId scope, int version, String after, Visitor visitor, CompletableFuture<Void> changed) {
    return executor.call(
        () -> {
          Step step = reader.read(scope, version, after, visitor);
          if (step.isAtEnd()) {
            reader.notifyOfChange(scope, changed);
          }
          return step;
        });
  }

  /** Deletes the keys of all removed documents. A reader that has missed a removal is reset. */
  public CompletionStage<Void> expireRemovals() {
    return executor.call(writer::expireAll).thenCompose(done -> done);
  }
}
