package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A person or machine with the devices it has.
 *
 * @param id the block of the entry by which it came: the first of the log, or its invite
 * @param name its name, sealed; {@link MemberEntries#nameOf} reads it
 * @param role its role; empty if it was taken out
 * @param only the collections that a writer may write or a reader read, by scope; empty if all
 * @param devices its devices, in the order in which they joined
 * @param expiresMillis until when the invite holds, in milliseconds since 1970; empty if it holds
 *     for ever or was used
 * @param invitedBy the member who invited it; empty for the founder
 * @param invites invites by which devices of it can join; {@link MemberEntries#takeBack} takes one
 *     back
 */
public record Member(
    Cid id,
    SealedName name,
    Optional<Role> role,
    Set<ScopeId> only,
    List<Device> devices,
    OptionalLong expiresMillis,
    Optional<Cid> invitedBy,
    List<Cid> invites) {
  /** Takes copies of the collections. */
  public Member {
    only = Set.copyOf(only);
    devices = List.copyOf(devices);
    invites = List.copyOf(invites);
  }

  /** Returns true if this is an invite that no device has used. */
  public boolean isOpen() {
    return devices.isEmpty();
  }
}
