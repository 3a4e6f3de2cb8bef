package dev.pleach.replica;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Evaluates filters on the documents of one scope. The engine knows no filter language. All methods
 * are called on the engine thread.
 *
 * @hidden
 */
@InternalApi
public interface FilterEvaluator {
  /** A filter that was added to an evaluator. Instances are compared by identity. */
  interface CompiledFilter {
    boolean matches(DocumentId document, DocumentSnapshot state);

    /**
     * Searches the stored documents. Each element is the result of examining one document, and is
     * empty if the document does not match. The iterator throws if the search cannot be completed.
     */
    Iterator<Optional<DocumentId>> search();

    /** Removes this filter from its evaluator. */
    void remove();
  }

  /** Opens evaluators. */
  interface Provider {
    /** Completes on any thread, with empty if this device cannot read the scope now. */
    CompletionStage<Optional<FilterEvaluator>> open(ScopeMembership scope);
  }

  /** Adds an untrusted filter, or returns empty if the filter is invalid. */
  Optional<CompiledFilter> add(Value.ByteString filter);

  /** Returns the added filters that match a document, if possible without testing each filter. */
  List<CompiledFilter> matching(DocumentId document, DocumentSnapshot state);

  /** Returns false if the initial sync of the scope has not finished. */
  boolean hasAllDocuments();

  /** Returns true if searches fail for ever, so that another evaluator must be opened. */
  boolean isOutdated();

  /** Releases the resources of this evaluator. */
  void close();
}
