package dev.pleach.dag.member;

import java.util.Locale;

/**
 * The role of a member, ordered from the fewest to the most permissions. Each role includes the
 * permissions of the roles before it.
 */
public enum Role {
  /** May store and serve encrypted data, but cannot read it. */
  RELAY,
  /** May read documents. */
  READ,
  /** May read and write documents. */
  WRITE,
  /** May also invite members, and grant and revoke roles up to its own. */
  ADMIN,
  /** Has the permissions of an admin, and may also grant and revoke the owner role. */
  OWNER;

  /** Returns the name of the role as users write it, in lower case. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns true if this role may read documents. */
  public boolean mayRead() {
    return compareTo(READ) >= 0;
  }

  /** Returns true if this role may write documents. */
  public boolean mayWrite() {
    return compareTo(WRITE) >= 0;
  }

  /** Returns true if this role may invite members and change their roles. */
  public boolean mayInvite() {
    return compareTo(ADMIN) >= 0;
  }
}
