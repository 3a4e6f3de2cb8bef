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
 * The scopes that one peer has named when it was asked: those that were found here, and the tags of
 * the others. For the engine's lane alone.
 */
final class NamedScopes {
  /** As many as a session keeps claims of. */
  private static final int TAGS_MAX = 8_192;

  private static final int HINT_SHIFT = Long.SIZE - Byte.SIZE * Message.ScopeDigests.HINT_BYTES;

  private final PublicKey peer;
  private final PublicKey self;
  private final Consumer<ScopeId> whenFound;
  private final Runnable show;
  private final SortedSet<ScopeId> found = new TreeSet<>();
  private final Set<Long> heard = new HashSet<>();

  /** Tags of scopes that were not found, by their hints. */
  private final Map<OptionalInt, Set<Long>> missing = new HashMap<>();

  private byte[] nonce = {};
  private int shown;

  /**
   * Begins with none.
   *
   * @param show has the session look at its scopes again
   */
  NamedScopes(PublicKey peer, PublicKey self, Consumer<ScopeId> whenFound, Runnable show) {
    this.peer = peer;
    this.self = self;
    this.whenFound = whenFound;
    this.show = show;
  }

  /** Returns those that were found, as they grow. */
  SortedSet<ScopeId> found() {
    return found;
  }

  void add(ScopeId scope) {
    found.add(scope);
    whenFound.accept(scope);
  }

  /** Shows the scopes that hints lead to; returns true if others have to be searched for. */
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

  /** True while a scope is missing that was named without a hint. */
  boolean isSearching() {
    return missing.containsKey(OptionalInt.empty());
  }

  /** Takes a scope if it is one of the missing; that costs a hash, unless hints rule it out. */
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

  /** Shows what was found all at once: a peer takes itself to be in sync by what it is shown. */
  void showFound() {
    if (found.size() > shown) {
      shown = found.size();
      show.run();
    }
  }
}
