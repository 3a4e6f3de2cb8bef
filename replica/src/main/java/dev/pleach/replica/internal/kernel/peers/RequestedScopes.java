package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.SessionOutput;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Tracks the scopes that one peer has requested: the scopes that were found on this replica, and
 * the tags of the others. Must be used only on the engine thread.
 */
final class RequestedScopes {
  /** The maximum number of tags. A session retains the same number of scope claims. */
  private static final int TAGS_MAX = 8_192;

  private static final int HINT_SHIFT = Long.SIZE - Byte.SIZE * Message.ScopeDigests.HINT_BYTES;

  private final PublicKey peer;
  private final PublicKey self;
  private final Consumer<ScopeId> onFound;
  private final Runnable refreshSession;
  private final SortedSet<ScopeId> found = new TreeSet<>();
  private final Set<Long> receivedTags = new HashSet<>();

  /** The tags of the scopes that were not found, grouped by their hints. */
  private final Map<OptionalInt, Set<Long>> missing = new HashMap<>();

  private byte[] nonce = {};
  private int advertisedCount;

  /**
   * Creates an empty instance.
   *
   * @param refreshSession makes the session reread its scopes
   */
  RequestedScopes(
      PublicKey peer, PublicKey self, Consumer<ScopeId> onFound, Runnable refreshSession) {
    this.peer = peer;
    this.self = self;
    this.onFound = onFound;
    this.refreshSession = refreshSession;
  }

  /** Returns a live view of the scopes that were found. */
  SortedSet<ScopeId> found() {
    return found;
  }

  void add(ScopeId scope) {
    found.add(scope);
    onFound.accept(scope);
  }

  /**
   * Handles a request, and advertises the scopes that its hints identify. Returns true if other
   * scopes must be searched for.
   */
  boolean onRequest(SessionOutput.ScopesNamed request, StoredReplica replica) {
    nonce = request.nonce().bytes();
    Set<OptionalInt> hints = new HashSet<>();
    request
        .hints()
        .forEach(
            (tag, hint) -> {
              if (receivedTags.size() < TAGS_MAX && receivedTags.add(tag)) {
                missing.computeIfAbsent(hint, _ -> new HashSet<>()).add(tag);
                hints.add(hint);
              }
            });
    hints.forEach(hint -> hint.ifPresent(value -> matchByHint(value, replica)));
    advertiseFound();
    return hints.contains(OptionalInt.empty());
  }

  private void matchByHint(int hint, StoredReplica replica) {
    byte[] first = ByteBuffer.allocate(32).putLong((long) hint << HINT_SHIFT).array();
    for (ScopeView scope : replica.scopesFrom(ScopeId.of(first))) {
      if (hint(scope) != hint) {
        return;
      }
      match(scope);
    }
  }

  private static int hint(ScopeView scope) {
    return (int) (scope.id().prefix64() >>> HINT_SHIFT);
  }

  /** Returns true while a scope that was requested without a hint has not been found. */
  boolean isSearching() {
    return missing.containsKey(OptionalInt.empty());
  }

  /**
   * Adds a scope if it is one of the missing scopes. The check costs one hash, unless the hints
   * rule the scope out.
   */
  void match(ScopeView scope) {
    OptionalInt hint = OptionalInt.of(hint(scope));
    if (isSearching() || missing.containsKey(hint)) {
      long tag = Sum128.of(scope.secret().tag(peer, self, nonce)).high();
      if (removeMissing(hint, tag) || removeMissing(OptionalInt.empty(), tag)) {
        add(scope.id());
      }
    }
  }

  private boolean removeMissing(OptionalInt hint, long tag) {
    Set<Long> tags = missing.get(hint);
    boolean isRemoved = tags != null && tags.remove(tag);
    missing.remove(hint, Set.of());
    return isRemoved;
  }

  /**
   * Advertises all newly found scopes together, because a peer decides whether it is in sync from
   * the advertised scopes.
   */
  void advertiseFound() {
    if (found.size() > advertisedCount) {
      advertisedCount = found.size();
      refreshSession.run();
    }
  }
}
