package dev.pleach.dag.sync.internal;

import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.sketch.internal.Sketch;
import dev.pleach.dag.sketch.internal.SketchItem;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.Symbols;
import java.util.Iterator;

/**
 * Provides the keys and items of the sketch of a scope's documents, and computes the sketch by a
 * scan.
 */
public final class ScopeSketches {
  /** The only key epoch of this release. */
  public static final long EPOCH = 0;

  private ScopeSketches() {}

  /** Returns the key of a scope's sketch at {@link #EPOCH}. */
  public static SketchKey key(ScopeSecret secret) {
    return SketchKey.of(secret.sketchKey(EPOCH));
  }

  /** Returns the sketch item of a document, which consists of doc8 and state8. */
  public static SketchItem item(DocumentState state) {
    return SketchItem.of(state.doc8(), state.state8());
  }

  /** Computes a range of symbols by scanning all given documents. */
  public static Symbols scan(
      SketchKey key, Iterator<DocumentState> documents, int from, int count) {
    Sketch sketch = new Sketch(SketchKind.DOCUMENTS, key, from, count);
    documents.forEachRemaining(state -> sketch.add(item(state)));
    return sketch.symbols();
  }
}
