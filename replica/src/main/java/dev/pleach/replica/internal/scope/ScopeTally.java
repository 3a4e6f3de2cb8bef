package dev.pleach.replica.internal.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sketch.Sketch;
import dev.pleach.dag.sketch.SketchKey;
import dev.pleach.dag.sketch.SketchKind;
import dev.pleach.dag.sketch.SketchSizing;
import dev.pleach.dag.sync.DocumentState;
import dev.pleach.dag.sync.ScopeDigest;
import dev.pleach.dag.sync.ScopeSketches;
import dev.pleach.dag.sync.Sum128;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Number, digest and sketch of a scope's documents, kept up to date with every move of heads. The
 * sketch takes 128 KiB; it can be left out, and made again by a scan.
 */
final class ScopeTally {
  private final ScopeSecret secret;

  /** Made when it is first needed: most scopes of a node with very many never move. */
  private @Nullable ScopeDigest hash;

  private long documents;
  private Sum128 digest = Sum128.ZERO;
  private Optional<Sketch> sketch;

  /** Begins with no documents. */
  ScopeTally(ScopeSecret secret) {
    this(secret, KeptTallies.Tally.NONE);
    sketch = Optional.of(emptySketch());
  }

  /** Documents of which looking at each takes some milliseconds: their sketch is kept. */
  static final int DOCUMENTS_MANY = 1_000;

  /** Begins with documents that were counted before. */
  ScopeTally(ScopeSecret secret, KeptTallies.Tally kept) {
    this.secret = secret;
    documents = kept.documents();
    digest = kept.digest();
    sketch = kept.sketch().map(symbols -> new Sketch(key(), symbols));
  }

  /** Returns what spares the next start a look at every document. */
  KeptTallies.Tally kept() {
    return new KeptTallies.Tally(
        documents, digest, sketch.filter(s -> documents >= DOCUMENTS_MANY).map(Sketch::symbols));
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

  /** Returns the first symbols over all documents, or empty if they are not kept. */
  Optional<Sketch> sketch() {
    return sketch;
  }

  void dropSketch() {
    sketch = Optional.empty();
  }

  /** Makes the sketch again. */
  Sketch newSketch(Iterable<DocumentState> all) {
    Sketch made = emptySketch();
    all.forEach(state -> made.add(ScopeSketches.item(state)));
    sketch = Optional.of(made);
    return made;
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

  void moved(DocumentId document, Frontier before, Frontier after) {
    if (!before.isEmpty()) {
      DocumentState old = DocumentState.of(document, before);
      documents--;
      digest = digest.minus(hash().of(old));
      sketch.ifPresent(kept -> kept.remove(ScopeSketches.item(old)));
    }
    if (!after.isEmpty()) {
      DocumentState state = DocumentState.of(document, after);
      documents++;
      digest = digest.plus(hash().of(state));
      sketch.ifPresent(kept -> kept.add(ScopeSketches.item(state)));
    }
  }
}
