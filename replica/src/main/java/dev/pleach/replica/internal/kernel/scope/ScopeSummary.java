package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sketch.internal.Sketch;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SketchSizing;
import dev.pleach.dag.sync.internal.DocumentState;
import dev.pleach.dag.sync.internal.ScopeDigest;
import dev.pleach.dag.sync.internal.ScopeSketches;
import dev.pleach.dag.sync.internal.Sum128;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the document count, the digest and the sketch of a scope as the heads of its documents
 * change. The sketch needs 128 KiB. It can be dropped, and rebuilt by a scan.
 */
final class ScopeSummary {
  private final ScopeSecret secret;

  /** Created lazily, because most scopes on a node with very many scopes never change. */
  private @Nullable ScopeDigest hash;

  private long documents;
  private Sum128 digest = Sum128.ZERO;
  private Optional<Sketch> sketch;

  /** Creates the summary of an empty scope. */
  ScopeSummary(ScopeSecret secret) {
    this(secret, ScopeSummaryStore.SavedSummary.NONE);
    sketch = Optional.of(emptySketch());
  }

  /**
   * The number of documents at which a scan takes some milliseconds. The sketch of such a scope is
   * retained.
   */
  static final int LARGE_SCOPE_DOCUMENTS = 1_000;

  /** Creates a summary from stored values. */
  ScopeSummary(ScopeSecret secret, ScopeSummaryStore.SavedSummary saved) {
    this.secret = secret;
    documents = saved.documents();
    digest = saved.digest();
    sketch = saved.sketch().map(symbols -> new Sketch(key(), symbols));
  }

  /** Returns the values that let the next start avoid scanning every document. */
  ScopeSummaryStore.SavedSummary toSaved() {
    return new ScopeSummaryStore.SavedSummary(
        documents, digest, sketch.filter(_ -> savesSketch()).map(Sketch::symbols));
  }

  boolean savesSketch() {
    return sketch.isPresent() && documents >= LARGE_SCOPE_DOCUMENTS;
  }

  private Sketch emptySketch() {
    return new Sketch(SketchKind.DOCUMENTS, key(), SketchSizing.SCOPE_SYMBOLS);
  }

  long documents() {
    return documents;
  }

  Sum128 digest() {
    return digest;
  }

  /**
   * Returns the first symbols of the sketch of all documents, or empty if the sketch was dropped.
   */
  Optional<Sketch> sketch() {
    return sketch;
  }

  void dropSketch() {
    sketch = Optional.empty();
  }

  /** Rebuilds the sketch. */
  Sketch rebuildSketch(Iterable<DocumentState> all) {
    Sketch rebuilt = emptySketch();
    all.forEach(state -> rebuilt.add(ScopeSketches.item(state)));
    sketch = Optional.of(rebuilt);
    return rebuilt;
  }

  SketchKey key() {
    return ScopeSketches.key(secret);
  }

  private ScopeDigest hash() {
    if (hash == null) {
      hash = new ScopeDigest(secret);
    }
    return hash;
  }

  void onHeadsChanged(DocumentId document, Frontier before, Frontier after) {
    if (!before.isEmpty()) {
      DocumentState old = DocumentState.of(document, before);
      documents--;
      digest = digest.minus(hash().of(old));
      sketch.ifPresent(saved -> saved.remove(ScopeSketches.item(old)));
    }
    if (!after.isEmpty()) {
      DocumentState state = DocumentState.of(document, after);
      documents++;
      digest = digest.plus(hash().of(state));
      sketch.ifPresent(saved -> saved.add(ScopeSketches.item(state)));
    }
  }
}
