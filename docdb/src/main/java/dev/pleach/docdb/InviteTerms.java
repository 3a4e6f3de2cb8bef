package dev.pleach.docdb;

import dev.pleach.dag.member.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What an invite to a closed database gives.
 *
 * @param role what the member who joins by it may do
 * @param name what they are called, until they say so themselves; may be empty
 * @param expires how long it holds; empty for ever
 * @param collections those in which alone a writer may write; or those that alone a reader reads,
 *     which takes a {@linkplain Members#hasKeyPerCollection key per collection}; none for all
 */
public record InviteTerms(
    Role role, String name, Optional<Duration> expires, List<String> collections) {
  /** How long invites hold unless something else is said. */
  public static final Duration USUAL = Duration.ofDays(7);

  /** Copies the list. */
  public InviteTerms {
    collections = List.copyOf(collections);
    if (expires.isPresent() && (expires.get().isNegative() || expires.get().isZero())) {
      throw new IllegalArgumentException(
          "an invite holds for some time, not for " + expires.get() + "; empty means for ever");
    }
  }

  /** Returns the terms of a role, for a week and for all collections. */
  public static InviteTerms of(Role role) {
    return new InviteTerms(role, "", Optional.of(USUAL), List.of());
  }

  /** Returns these terms with a name. */
  public InviteTerms withName(String other) {
    return new InviteTerms(role, other, expires, collections);
  }

  /** Returns these terms for so long; empty for ever. */
  public InviteTerms withExpires(Optional<Duration> other) {
    return new InviteTerms(role, name, other, collections);
  }

  /**
   * Returns these terms with the right to write, or of a reader to read, some collections alone.
   */
  public InviteTerms withCollections(List<String> other) {
    return new InviteTerms(role, name, expires, other);
  }
}
