package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A member of a private database, which is a person or a machine, together with its devices.
 *
 * @param id the CID of the entry that added the member: the first entry of the log, or the member's
 *     invite
 * @param name the encrypted name; {@link MemberEntries#nameOf} decrypts it
 * @param role the role, or empty if the member was removed
 * @param only the scopes of the collections that a writer may write or a reader may read; empty
 *     means all collections
 * @param devices the devices, in the order in which they joined
 * @param expiresMillis the expiry time of the invite, in milliseconds since 1970; empty if the
 *     invite never expires or was used
 * @param invitedBy the member who created the invite; empty for the creator of the database
 * @param invites the invites with which devices of this member can join; {@link
 *     MemberEntries#takeBack} revokes an invite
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
  /** Copies the collections. */
  public Member {
    only = Set.copyOf(only);
    devices = List.copyOf(devices);
    invites = List.copyOf(invites);
  }

  /** Returns true if the member was invited but no device has used the invite. */
  public boolean isOpen() {
    return devices.isEmpty();
  }
}
