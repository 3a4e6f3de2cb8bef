package dev.pleach.replica.internal;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Evaluates filters on the documents of one scope. The engine knows no filter language. All methods
 * are called on the engine thread.
 */
public interface FilterEvaluator {
  /** A filter that was added to an evaluator. Instances are compared by identity. */
  interface CompiledFilter {
    /** Tests a document, or throws {@link UndecidedException}. */
    boolean matches(DocumentId document, DocumentSnapshot state);

    /**
     * Searches the stored documents. Each element is the result of examining one document, and is
     * empty if the document does not match. The iterator throws if the search cannot be completed.
     * After an {@link UndecidedException}, the search can continue with the next document.
     */
    Iterator<Optional<DocumentId>> search();

    /** Removes this filter from its evaluator. */
    void remove();
  }

  /**
   * Thrown if the current task has no time to test a document. {@link #matchAsync} gives the
   * result.
   */
  final class UndecidedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient DocumentId document;

    /** Creates an exception without a stack trace. */
    public UndecidedException(DocumentId document) {
      super(null, null, false, false);
      this.document = document;
    }

    /** Returns the document that was not tested. */
    public DocumentId document() {
      return document;
    }
  }

  /** Thrown if filters exceed their time limit even on a worker thread. */
  final class TooExpensiveException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message states the limit. */
    public TooExpensiveException(Duration limit) {
      super("the filters need more than " + limit.toMillis() + " ms of processor time");
    }
  }

  /** Opens evaluators. */
  interface Provider {
    /** Completes on any thread, with empty if this device cannot read the scope now. */
    CompletionStage<Optional<FilterEvaluator>> open(ScopeMembership scope);
  }

  /** Adds an untrusted filter, or returns empty if the filter is invalid. */
  Optional<CompiledFilter> add(Value.ByteString filter);

  /**
   * Adds a filter like {@link #add}, but compiles an expensive filter on a worker thread. Completes
   * on the engine thread unless the replica is closed, and may fail with {@link
   * TooExpensiveException}.
   */
  CompletionStage<Optional<CompiledFilter>> addAsync(Value.ByteString filter);

  /**
   * Finds the filters that match a document on a worker thread. Completes like {@link #addAsync}.
   */
  CompletionStage<List<CompiledFilter>> matchAsync(
      List<CompiledFilter> filters, DocumentId document, DocumentSnapshot state);

  /**
   * Returns the added filters that match a document or are undecided, if possible without testing
   * each filter.
   */
  List<CompiledFilter> matching(DocumentId document, DocumentSnapshot state);

  /**
   * Returns true if a state has content, but no id that currently names the document. No filter
   * matches such a state until the erasure of the id's previous document has arrived.
   */
  boolean lacksId(DocumentId document, DocumentSnapshot state);

  /** Returns false if the initial sync of the scope has not finished. */
  boolean hasAllDocuments();

  /** Returns true if searches fail for ever, so that another evaluator must be opened. */
  boolean isOutdated();

  /** Releases the resources of this evaluator. */
  void close();
}
