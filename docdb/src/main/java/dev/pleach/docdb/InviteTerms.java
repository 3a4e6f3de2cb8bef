package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.member.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The role, name, validity period and collections that an invite to a private database grants.
 *
 * @param role the role of the member who joins with the invite
 * @param name the name of the new member until the member chooses one; may be empty
 * @param expires how long the invite is valid, or empty if it never expires
 * @param collections the only collections that a writer may write or that a reader may read; an
 *     empty list means all collections. Restricting a reader requires a database with a {@linkplain
 *     Members#hasKeyPerCollection key per collection}
 */
public record InviteTerms(
    Role role, String name, Optional<Duration> expires, List<String> collections) {
  /** The default validity period of an invite. */
  public static final Duration USUAL = Duration.ofDays(7);

  /**
   * Creates terms with an immutable copy of the list.
   *
   * @throws IllegalArgumentException if the validity period is zero or negative
   */
  public InviteTerms {
    collections = List.copyOf(collections);
    if (expires.isPresent() && (expires.get().isNegative() || expires.get().isZero())) {
      throw new IllegalArgumentException(
          "the validity period of an invite must be positive, got "
              + expires.get()
              + "; empty means that the invite never expires");
    }
  }

  /** Returns terms that grant a role for all collections, and are valid for one week. */
  public static InviteTerms of(Role role) {
    return new InviteTerms(role, "", Optional.of(USUAL), List.of());
  }

  /** Returns a copy of these terms with the given member name. */
  @CheckReturnValue
  public InviteTerms withName(String value) {
    return new InviteTerms(role, value, expires, collections);
  }

  /**
   * Returns a copy of these terms with the given validity period. Empty means that the invite never
   * expires.
   */
  @CheckReturnValue
  public InviteTerms withExpires(Optional<Duration> value) {
    return new InviteTerms(role, name, value, collections);
  }

  /**
   * Returns a copy of these terms that restricts a writer to writing, or a reader to reading, the
   * given collections.
   */
  @CheckReturnValue
  public InviteTerms withCollections(List<String> value) {
    return new InviteTerms(role, name, expires, value);
  }
}
