package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.internal.Message;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * Replaces the claims for all shared scopes by their sum, so that the size of an idle round does
 * not depend on the number of scopes. The sum is not masked, because the peer knows these scopes.
 */
final class ClaimSums {
  private ClaimSums() {}

  /** Returns true if the peer probably knows each of several claims. */
  static boolean isWorthwhile(Collection<SharedScope> shared) {
    return shared.size() > 1
        && shared.stream()
            .allMatch(
                scope ->
                    !scope.isBusy()
                        && !scope.isClaimStale()
                        && scope.isEqual()
                        && scope.isClaimSent());
  }

  static Message.ScopeDigests toMessage(Stream<Message.ScopeClaim> claims) {
    return new Message.ScopeDigests(
        Message.FORM_SUM, claims.reduce(ClaimSums::add).stream().toList());
  }

  private static Message.ScopeClaim add(Message.ScopeClaim left, Message.ScopeClaim right) {
    return new Message.ScopeClaim(
        left.tag().plus(right.tag()),
        (left.documents() + right.documents()) & Integer.MAX_VALUE,
        left.digest().plus(right.digest()));
  }
}
