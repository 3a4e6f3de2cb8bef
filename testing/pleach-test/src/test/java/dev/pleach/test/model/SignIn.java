package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import java.util.Optional;

/**
 * A call that makes a device a device of a member.
 *
 * @param member the name of the member
 * @param inviter the sign-in of the device that has created the invite
 * @param invite the invite's block in the member log
 * @param position the number of blocks that existed at the time of the call
 */
record SignIn(
    Peer peer,
    String member,
    SignIn.Kind kind,
    Optional<SignIn> inviter,
    Optional<Cid> invite,
    int position) {
  /** The call that has created the invite. */
  enum Kind {
    FOUNDER,
    NEW_MEMBER,
    OWN_DEVICE,
    ADDED_DEVICE,
    RECOVERY
  }

  @Override
  public String toString() {
    return peer + " as " + member;
  }
}
