package dev.pleach.inspector.internal.http;

import dev.pleach.docdb.Watch;
import dev.pleach.port.support.internal.Stages;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets all listeners of a key share one watch of a state, so that the engine computes each state
 * once. Thread-safe.
 *
 * <p>The last state of a running watch may be outdated. A new listener therefore starts its own
 * watch, which replaces the shared watch at its first state.
 *
 * @param <T> the type of the state
 */
final class SharedStateWatch<T> {
  private final Map<Object, Group> groups = new HashMap<>();

  /**
   * Reports the current state and each different state to a listener, which must not block.
   *
   * @param source starts a watch that first reports the current state
   */
  Watch watch(Object key, Function<Consumer<T>, Watch> source, Consumer<T> listener) {
    Member member = new Member(key, listener);
    member.ownWatch.complete(source.apply(state -> receive(member, state)));
    return () -> leave(member);
  }

  private synchronized void receive(Member from, T state) {
    if (from.isJoining) {
      from.isJoining = false;
      Group joined = groups.computeIfAbsent(from.key, _ -> new Group(from));
      if (!joined.provider.equals(from)) {
        joined.provider.closeOwnWatch();
        joined.provider = from;
      }
      joined.members.add(from);
    }
    Group group = groups.get(from.key);
    if (group != null && group.provider.equals(from)) {
      group.members.forEach(member -> member.report(state));
    }
  }

  private synchronized void leave(Member member) {
    Group group = groups.get(member.key);
    if (member.isJoining) {
      member.isJoining = false;
      member.closeOwnWatch();
    } else if (group != null && group.members.remove(member) && group.members.isEmpty()) {
      groups.remove(member.key);
      group.provider.closeOwnWatch();
    }
  }

  private final class Group {
    private final Set<Member> members = new HashSet<>();

    /** The member that started the shared watch. The watch continues after this member has left. */
    private Member provider;

    Group(Member provider) {
      this.provider = provider;
    }
  }

  private final class Member {
    private final Object key;
    private final Consumer<T> listener;
    private final CompletableFuture<Watch> ownWatch = new CompletableFuture<>();
    private Optional<T> last = Optional.empty();
    private boolean isJoining = true;

    Member(Object key, Consumer<T> listener) {
      this.key = key;
      this.listener = listener;
    }

    void report(T state) {
      if (!last.equals(Optional.of(state))) {
        last = Optional.of(state);
        listener.accept(state);
      }
    }

    void closeOwnWatch() {
      Stages.onResult(ownWatch, Watch::close);
    }
  }
}
