package dev.pleach.dag.member;

import java.util.Locale;

/** What a member may, from the least to the most; each may all that those before it may. */
public enum Role {
  /** Keeps and serves what it cannot read. */
  RELAY,
  /** Reads. */
  READ,
  /** Reads and writes. */
  WRITE,
  /** Invites, too, and gives and takes roles up to its own. */
  ADMIN,
  /** The same with owners. */
  OWNER;

  /** Returns the role as people write it: in lower case. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns true for those who read documents. */
  public boolean mayRead() {
    return compareTo(READ) >= 0;
  }

  /** Returns true for those who write documents. */
  public boolean mayWrite() {
    return compareTo(WRITE) >= 0;
  }

  /** Returns true for those who invite others and decide on their roles. */
  public boolean mayInvite() {
    return compareTo(ADMIN) >= 0;
  }
}
