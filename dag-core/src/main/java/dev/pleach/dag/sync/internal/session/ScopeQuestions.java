package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.dag.sync.Sum128;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongPredicate;

/**
 * Both ends of the question which scopes a peer has. To name a scope costs a hash and some memory
 * in each session, so a side with very many of them, or very many peers, asks instead, and is told
 * with each claim where to look for the scope.
 */
final class ScopeQuestions {
  /** A peer with so many scopes is not asked for them: half of the claims that are kept. */
  private static final int NAMED_MAX = SharedScopes.CLAIMS_MAX / 2;

  private static final int HINT_BYTES = Message.ScopeDigests.HINT_BYTES;

  private final SessionContext context;
  private boolean hasAsked;
  private boolean wasAsked;

  ScopeQuestions(SessionContext context) {
    this.context = context;
  }

  /** True if this side names only scopes that the peer has named. */
  boolean isAsking() {
    return context.replica().scopesOnRequest() > 0;
  }

  Message.ClaimSketch question() {
    hasAsked = true;
    return Message.ClaimSketch.question(context.replica().scopesOnRequest());
  }

  void ask() {
    context
        .outbox()
        .control(new Message.ScopeDigests(Message.FORM_SKETCH, List.of(), Optional.of(question())));
  }

  /** A side may begin to ask in the middle of a session, when it has got more scopes. */
  void askIfNew() {
    if (isAsking() && !hasAsked) {
      ask();
    }
  }

  /** The peer has sent a sketch. Of two sides that ask, the one with fewer scopes gives in. */
  void heard(Message.ClaimSketch sketch) {
    wasAsked |= sketch.isQuestion();
    if (!isAsking()) {
      return;
    }
    if (sketch.scopes() >= Math.min(NAMED_MAX, context.replica().scopesOnRequest())) {
      context.output(new SessionOutput.AllScopesWanted());
    } else if (!sketch.isQuestion()) {
      ask();
    }
  }

  /**
   * Returns the hints that go with claims. They would show a stranger which of its peers have the
   * same scope, so only a peer gets them that this side has dialled.
   */
  PackedItems hints(List<ScopeView> scopes) {
    if (!wasAsked || !context.isDialler()) {
      return PackedItems.none(HINT_BYTES);
    }
    ByteBuffer hints = ByteBuffer.allocate(HINT_BYTES * scopes.size());
    scopes.forEach(scope -> hints.put(scope.id().bytes(), 0, HINT_BYTES));
    return PackedItems.own(HINT_BYTES, hints.array());
  }

  /** Tells the driver of those claims that are about no shared scope. */
  void named(Sum128 nonce, Message.ScopeDigests made, LongPredicate isShared) {
    if (!isAsking()) {
      return;
    }
    Map<Long, OptionalInt> unknown = new HashMap<>();
    for (int i = 0; i < made.scopes().size(); i++) {
      long tag8 = made.scopes().get(i).tag().high();
      if (!isShared.test(tag8)) {
        unknown.put(
            tag8,
            i < made.hints().size()
                ? OptionalInt.of((int) made.hints().bits(i, 0, HINT_BYTES))
                : OptionalInt.empty());
      }
    }
    if (!unknown.isEmpty()) {
      context.output(new SessionOutput.ScopesNamed(nonce, unknown));
    }
  }
}
