package dev.pleach.docdb;

import dev.pleach.dag.member.Role;
import dev.pleach.port.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A person or a machine that a closed database knows.
 *
 * @param id names it for ever, in hexadecimal; its first letters do where they are its own
 * @param name what it is called: by who invited it, or else by its first device; empty if this
 *     device cannot read it
 * @param role what it may do; empty if it was taken out
 * @param collections those that a writer may write or a reader read; none if all; {@code ?} for one
 *     whose name this device cannot read
 * @param devices its devices; none if its invite was not used yet
 * @param expires until when that invite holds, if it was not used yet and ends
 * @param isSelf whether this device is one of its devices
 * @param invites the ids of invites by which further devices of it can join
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
  /** Copies the lists. */
  public Member {
    invites = List.copyOf(invites);
    collections = List.copyOf(collections);
    devices = List.copyOf(devices);
  }

  /** Returns true if it was invited and no device has joined by that. */
  public boolean isInvited() {
    return devices.isEmpty();
  }

  /**
   * A device of a member.
   *
   * @param peer its peer id
   * @param isOut whether it was taken out
   * @param isThis whether it is this one
   * @param name what it called itself when it joined; may be empty
   */
  public record Device(PeerId peer, boolean isOut, boolean isThis, String name) {}
}
