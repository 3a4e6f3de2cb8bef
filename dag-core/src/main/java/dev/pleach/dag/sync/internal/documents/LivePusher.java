package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.internal.BoundedFifoMap;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.pack.PackContent;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Pushes new blocks to the peer as they are written, and defers blocks while an exchange of their
 * document is open.
 */
final class LivePusher {
  /** The maximum total size of the blocks in one push. An exchange transfers anything larger. */
  static final int PUSH_BYTES_MAX = 65_536;

  /** The maximum total size of the pushes that wait for credit. */
  static final long QUEUED_BYTES_MAX = 1 << 20;

  /** The maximum number of blocks of a document that are deferred during its exchange. */
  static final int DEFERRED_MAX = 1_024;

  /**
   * The number of most recent documents that are recorded as known to the peer. The number is small
   * because there can be thousands of peers. Pushing any other document costs an additional intro.
   */
  private static final int KNOWN_MAX = 256;

  private final SessionContext context;
  private final Map<DocumentId, List<Cid>> deferred = new HashMap<>();
  private final Map<DocumentId, Boolean> known = new BoundedFifoMap<>(KNOWN_MAX);

  LivePusher(SessionContext context) {
    this.context = context;
  }

  /** Records that the peer knows the document, or will know it from the message being sent. */
  void markKnownToPeer(DocumentId document) {
    known.put(document, true);
  }

  /** Defers blocks until {@link #takeDeferred} is called. Returns false if there are too many. */
  boolean defer(DocumentId document, List<SignedBlock> blocks) {
    List<Cid> waiting = deferred.computeIfAbsent(document, _ -> new ArrayList<>());
    if (waiting.size() + blocks.size() > DEFERRED_MAX) {
      return false;
    }
    blocks.forEach(signed -> waiting.add(signed.block().cid()));
    return true;
  }

  void clear() {
    deferred.clear();
  }

  boolean hasDeferred(DocumentId document) {
    return deferred.containsKey(document);
  }

  List<Cid> takeDeferred(DocumentId document) {
    List<Cid> waiting = deferred.remove(document);
    return waiting == null ? List.of() : waiting;
  }

  /** Queues a push. Returns false if an exchange should send the blocks instead. */
  boolean push(SharedScope scope, DocumentView view, List<SignedBlock> blocks) {
    int bytes = blocks.stream().mapToInt(signed -> signed.block().length()).sum();
    boolean isTooMuch =
        context.outbox().isSuspended()
            || bytes > PUSH_BYTES_MAX
            || context.outbox().pushBytes() + bytes > QUEUED_BYTES_MAX;
    if (isTooMuch || !areEndsSigned(blocks)) {
      return false;
    }
    Optional<PackBody> body = bodyOf(blocks);
    if (body.isEmpty()) {
      return false;
    }
    boolean isNewToPeer = known.putIfAbsent(view.id(), true) == null;
    Optional<Message.Intro> intro =
        isNewToPeer ? Optional.of(intro(scope, view.name())) : Optional.empty();
    context
        .outbox()
        .push(
            new Message.Push(
                view.id(),
                intro,
                body.get().enc(),
                body.get().body(),
                body.get().signatures(),
                Optional.empty()));
    scope.recordLivePush(context.now(), context.randomize(ExchangeTimers.SECOND));
    return true;
  }

  private static Optional<PackBody> bodyOf(List<SignedBlock> blocks) {
    PackContent records = new PackContent();
    Set<Cid> withSuccessor = backs(blocks);
    boolean[] isSigned = new boolean[blocks.size()];
    for (int i = 0; i < isSigned.length; i++) {
      isSigned[i] = !withSuccessor.contains(blocks.get(i).block().cid());
      if (!records.tryAdd(blocks.get(i), PUSH_BYTES_MAX)) {
        return Optional.empty();
      }
    }
    return Optional.of(records.toBody(isSigned));
  }

  static Message.Intro intro(SharedScope scope, DocumentName name) {
    PackedItems idHash = PackedItems.own(PackedItems.DIGEST_BYTES, name.idHash().bytes());
    return new Message.Intro(scope.ownTag().high(), name.rootType(), idHash);
  }

  private static Set<Cid> backs(List<SignedBlock> blocks) {
    Set<Cid> backs = new HashSet<>();
    blocks.forEach(signed -> signed.block().back().ifPresent(backs::add));
    return backs;
  }

  private static boolean areEndsSigned(List<SignedBlock> blocks) {
    Set<Cid> withSuccessor = backs(blocks);
    return blocks.stream()
        .allMatch(
            signed ->
                signed.signature().isPresent() || withSuccessor.contains(signed.block().cid()));
  }
}
