package dev.pleach.replica.internal.peers;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.replica.internal.scope.StoredReplica;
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
final class NamedScopes {
  /** The maximum number of tags. A session retains the same number of scope claims. */
  private static final int TAGS_MAX = 8_192;

  private static final int HINT_SHIFT = Long.SIZE - Byte.SIZE * Message.ScopeDigests.HINT_BYTES;

  private final PublicKey peer;
  private final PublicKey self;
  private final Consumer<ScopeId> whenFound;
  private final Runnable show;
  private final SortedSet<ScopeId> found = new TreeSet<>();
  private final Set<Long> heard = new HashSet<>();

  /** The tags of the scopes that were not found, grouped by their hints. */
  private final Map<OptionalInt, Set<Long>> missing = new HashMap<>();

  private byte[] nonce = {};
  private int shown;

  /**
   * Creates an empty instance.
   *
   * @param show makes the session reread its scopes
   */
  NamedScopes(PublicKey peer, PublicKey self, Consumer<ScopeId> whenFound, Runnable show) {
    this.peer = peer;
    this.self = self;
    this.whenFound = whenFound;
    this.show = show;
  }

  /** Returns a live view of the scopes that were found. */
  SortedSet<ScopeId> found() {
    return found;
  }

  void add(ScopeId scope) {
    found.add(scope);
    whenFound.accept(scope);
  }

  /**
   * Handles a request, and advertises the scopes that its hints identify. Returns true if other
   * scopes must be searched for.
   */
  boolean take(SessionOutput.ScopesNamed named, StoredReplica replica) {
    nonce = named.nonce().bytes();
    Set<OptionalInt> hints = new HashSet<>();
    named
        .hints()
        .forEach(
            (tag, hint) -> {
              if (heard.size() < TAGS_MAX && heard.add(tag)) {
                missing.computeIfAbsent(hint, any -> new HashSet<>()).add(tag);
                hints.add(hint);
              }
            });
    hints.forEach(hint -> hint.ifPresent(begin -> lookAt(begin, replica)));
    showFound();
    return hints.contains(OptionalInt.empty());
  }

  private void lookAt(int hint, StoredReplica replica) {
    byte[] first = ByteBuffer.allocate(32).putLong((long) hint << HINT_SHIFT).array();
    for (ScopeView scope : replica.scopesFrom(ScopeId.of(first))) {
      if (hint(scope) != hint) {
        return;
      }
      offer(scope);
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
  void offer(ScopeView scope) {
    OptionalInt hint = OptionalInt.of(hint(scope));
    if (isSearching() || missing.containsKey(hint)) {
      long tag = Sum128.of(scope.secret().tag(peer, self, nonce)).high();
      if (isTaken(hint, tag) || isTaken(OptionalInt.empty(), tag)) {
        add(scope.id());
      }
    }
  }

  private boolean isTaken(OptionalInt hint, long tag) {
    Set<Long> tags = missing.get(hint);
    boolean isTaken = tags != null && tags.remove(tag);
    missing.remove(hint, Set.of());
    return isTaken;
  }

  /**
   * Advertises all newly found scopes together, because a peer decides whether it is in sync from
   * the advertised scopes.
   */
  void showFound() {
    if (found.size() > shown) {
      shown = found.size();
      show.run();
    }
  }
}
