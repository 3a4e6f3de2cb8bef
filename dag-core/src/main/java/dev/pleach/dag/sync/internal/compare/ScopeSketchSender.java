package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SketchSizing;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.ScopeSketches;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.StateKey;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.session.BulkSource;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Sends as many symbols of a sketch of up to 64 scopes as the peer requests. The symbols of one
 * batch describe the documents as they were when the batch began. If a document changes between two
 * batches, their symbols are inconsistent, so the sender restarts from symbol 0.
 */
final class ScopeSketchSender extends ScopeComparison implements BulkSource {
  /**
   * The maximum number of symbols that a session buffers for sending (8 MiB). One scan of all
   * documents computes up to this many.
   */
  private static final int BUFFERED_MAX = 262_144;

  /** The number of symbols that may always be computed at once, even if the buffer is full. */
  private static final int BUFFERED_MIN = SketchSizing.SCOPE_SYMBOLS;

  /**
   * The overhead in bytes of a message, excluding its symbols, and of each scope in the message.
   */
  private static final int MESSAGE_BYTES = 64;

  private static final int SCOPE_BYTES = PackedItems.NAME_BYTES + 1;

  private final Optional<Sum128> freshKey;
  private final int initialSymbolCount;
  private final int perMessage;
  private List<Sum128> digests = List.of();
  private long documents;
  private Symbols buffered = Symbols.none(SketchKind.DOCUMENTS, 0, 0);
  private int sent;
  private int requested;

  ScopeSketchSender(
      SessionContext context,
      List<SharedScope> scopes,
      Optional<Sum128> freshKey,
      int initialSymbolCount) {
    super(context, context.newXid(), scopes);
    this.freshKey = freshKey;
    this.initialSymbolCount = initialSymbolCount;
    int capacity = context.options().packBytesMax() - MESSAGE_BYTES - SCOPE_BYTES * scopes.size();
    this.perMessage = capacity / (SketchKind.DOCUMENTS.symbolBytes() + 1);
    begin(initialSymbolCount);
  }

  boolean hasFreshKey() {
    return freshKey.isPresent();
  }

  @Override
  void restart() {
    begin(initialSymbolCount);
  }

  private void begin(int count) {
    digests = digestsOf(scopes);
    documents = documentsOf(scopes);
    sent = 0;
    requested = count;
    release();
    extendDeadline();
  }

  /**
   * Computes the next symbols lazily, so that a peer that requests many but reads none costs
   * nothing.
   */
  private void prepare() {
    if (sent >= buffered.end()) {
      if (!digestsOf(scopes).equals(digests)) {
        begin(requested);
      }
      int capacity = Math.max(BUFFERED_MIN, BUFFERED_MAX - context.bufferedSymbols());
      buffered = sum(scopes, freshKey, sent, Math.min(capacity, requested - sent));
      context.addBufferedSymbols(buffered.count());
    }
  }

  @Override
  void release() {
    context.addBufferedSymbols(-buffered.count());
    buffered = Symbols.none(SketchKind.DOCUMENTS, sent, 0);
  }

  /**
   * Returns the sum of the scopes' sketches, under their own keys or under a fresh key. A fresh key
   * requires a scan of all documents.
   */
  static Symbols sum(List<SharedScope> scopes, Optional<Sum128> freshKey, int from, int count) {
    Symbols sum = Symbols.none(SketchKind.DOCUMENTS, from, count);
    for (SharedScope scope : scopes) {
      Optional<ScopeView> view = scope.view();
      if (view.isPresent()) {
        sum = sum.plus(symbols(view.get(), freshKey, from, count));
      }
    }
    return sum;
  }

  private static Symbols symbols(ScopeView view, Optional<Sum128> freshKey, int from, int count) {
    if (freshKey.isEmpty()) {
      return view.symbols(from, count);
    }
    SketchKey key = SketchKey.of(freshKey.get().bytes());
    return ScopeSketches.scan(key, view.documents(0, StateKey.of(freshKey.get())), from, count);
  }

  static List<Sum128> digestsOf(List<SharedScope> scopes) {
    return scopes.stream().map(SharedScope::digest).toList();
  }

  static long documentsOf(List<SharedScope> scopes) {
    return scopes.stream().mapToLong(SharedScope::documents).sum();
  }

  /**
   * Handles the peer's request for a range of symbols. Returns false if the range exceeds the
   * limit. The message reader has rejected negative numbers.
   */
  boolean acceptRequest(long from, long count) {
    long claimed = scopes.stream().mapToLong(scope -> scope.peerClaim().documents()).sum();
    int symbolsMax = SketchSizing.symbolsMax(documents, Math.max(0, claimed));
    if (count > symbolsMax - from) {
      return false;
    }
    requested = (int) (from + count);
    sent = (int) from;
    release();
    extendDeadline();
    return true;
  }

  @Override
  public boolean hasBulk() {
    return sent < requested && credit().canSend();
  }

  @Override
  public Optional<Message> nextBulk(long now) {
    return Optional.of(nextMessage());
  }

  /** Returns the next symbols as a message. */
  Message nextMessage() {
    extendDeadline();
    prepare();
    int count = Math.min(perMessage, buffered.end() - sent);
    byte[] symbols = buffered.run(sent, count).bytes(documents);
    int from = sent;
    sent += count;
    if (sent == buffered.end()) {
      release();
    }
    List<Long> tags = new ArrayList<>();
    scopes.forEach(scope -> tags.add(scope.ownTag().high()));
    List<Long> epochs = scopes.stream().map(_ -> ScopeSketches.EPOCH).toList();
    return new Message.ScopeSketch(
        xid(), PackedItems.ofNames(tags), epochs, freshKey, documents, from, symbols);
  }
}
