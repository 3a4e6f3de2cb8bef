package dev.pleach.docdb;

import dev.pleach.dag.member.Role;
import dev.pleach.port.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A member of a private database: a person or a machine with a role and a list of devices.
 *
 * @param id the permanent hexadecimal id of the member; an unambiguous prefix also identifies the
 *     member
 * @param name the name given by the inviter, or else by the member's first device; empty if this
 *     device cannot decrypt the name
 * @param role the role of the member, or empty if the member was removed
 * @param collections the only collections that a writer may write or that a reader may read; an
 *     empty list means all collections. A name that this device cannot decrypt appears as {@code ?}
 * @param devices the devices of the member; empty if the invite has not been used yet
 * @param expires the expiry time of the member's invite, or empty if the invite has been used or
 *     never expires
 * @param isSelf whether this device belongs to the member
 * @param invites the ids of the invites with which more devices of the member can join
 */
public record Member(
    String id,
    String name,
    Optional<Role> role,
    List<String> collections,
    List<Device> devices,
    Optional<Instant> expires,
    boolean isSelf,
    List<String> invites) {
  /** Creates a member with immutable copies of the lists. */
  public Member {
    invites = List.copyOf(invites);
    collections = List.copyOf(collections);
    devices = List.copyOf(devices);
  }

  /** Returns true if the member has been invited, but no device has joined with the invite yet. */
  public boolean isInvited() {
    return devices.isEmpty();
  }

  /**
   * A device of a member.
   *
   * @param peer the peer id of the device
   * @param isOut whether the device was removed
   * @param isThis whether the device is the local device
   * @param name the name that the device chose when it joined; may be empty
   */
  public record Device(PeerId peer, boolean isOut, boolean isThis, String name) {}
}
