package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.SessionOutput;
import dev.pleach.dag.sync.internal.Sum128;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongPredicate;

/**
 * Sends and answers requests for the scopes of a peer. Naming a scope costs a hash and some memory
 * in each session. A side with very many scopes or peers therefore requests the peer's claims
 * instead of sending its own, and each claim in the answer has a hint for finding the scope.
 */
final class ScopeClaimRequests {
  /** The scope count from which a peer is not asked for its scopes: half of the retained claims. */
  private static final int NAMED_MAX = SharedScopes.CLAIMS_MAX / 2;

  private static final int HINT_BYTES = Message.ScopeDigests.HINT_BYTES;

  private final SessionContext context;
  private boolean hasRequested;
  private boolean hasPeerRequested;

  ScopeClaimRequests(SessionContext context) {
    this.context = context;
  }

  /** Returns true if this side names only the scopes that the peer has named. */
  boolean isRequesting() {
    return context.replica().scopesOnRequest() > 0;
  }

  Message.ClaimSketch createRequest() {
    hasRequested = true;
    return Message.ClaimSketch.question(context.replica().scopesOnRequest());
  }

  void sendRequest() {
    context
        .outbox()
        .sendControl(
            new Message.ScopeDigests(Message.FORM_SKETCH, List.of(), Optional.of(createRequest())));
  }

  /**
   * Sends the first request if one is now needed. A side can switch to requests during a session,
   * when it has gained more scopes.
   */
  void requestIfNeeded() {
    if (isRequesting() && !hasRequested) {
      sendRequest();
    }
  }

  /**
   * Handles a claim sketch from the peer. If both sides send requests, the side with fewer scopes
   * sends all its claims.
   */
  void onClaimSketch(Message.ClaimSketch sketch) {
    hasPeerRequested |= sketch.isQuestion();
    if (!isRequesting()) {
      return;
    }
    if (sketch.scopes() >= Math.min(NAMED_MAX, context.replica().scopesOnRequest())) {
      context.output(new SessionOutput.AllScopesWanted());
    } else if (!sketch.isQuestion()) {
      sendRequest();
    }
  }

  /**
   * Returns the hints that accompany claims. Hints would reveal to an untrusted peer which of its
   * peers have the same scope, so they are sent only to a peer that this side has dialled.
   */
  PackedItems hints(List<ScopeView> scopes) {
    if (!hasPeerRequested || !context.isDialler()) {
      return PackedItems.none(HINT_BYTES);
    }
    ByteBuffer hints = ByteBuffer.allocate(HINT_BYTES * scopes.size());
    scopes.forEach(scope -> hints.put(scope.id().bytes(), 0, HINT_BYTES));
    return PackedItems.own(HINT_BYTES, hints.array());
  }

  /** Reports the claims that match no shared scope to the driver. */
  void reportUnknown(Sum128 nonce, Message.ScopeDigests digests, LongPredicate isShared) {
    if (!isRequesting()) {
      return;
    }
    Map<Long, OptionalInt> unknown = new HashMap<>();
    for (int i = 0; i < digests.scopes().size(); i++) {
      long tag8 = digests.scopes().get(i).tag().high();
      if (!isShared.test(tag8)) {
        unknown.put(
            tag8,
            i < digests.hints().size()
                ? OptionalInt.of((int) digests.hints().bits(i, 0, HINT_BYTES))
                : OptionalInt.empty());
      }
    }
    if (!unknown.isEmpty()) {
      context.output(new SessionOutput.ScopesNamed(nonce, unknown));
    }
  }
}
