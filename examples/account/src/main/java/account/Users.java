package account;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.port.PeerId;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads the user and the user's devices from the member list of a database. */
final class Users {
  private Users() {}

  /** Returns the member of this device, or empty unless the device has joined and has a role. */
  static Optional<Member> activeMember(Database database) {
    Members members = database.members();
    return members.self().filter(own -> own.role().isPresent() && members.joinFailure().isEmpty());
  }

  /** Returns the peer ids of the devices of a member, without the removed devices. */
  static Set<String> activeDevices(Member member) {
    Set<String> peers = new TreeSet<>();
    member.devices().stream()
        .filter(one -> !one.isOut())
        .forEach(one -> peers.add(one.peer().toString()));
    return peers;
  }

  /** Returns true if a device belongs to a member, or was removed from the member. */
  static boolean hasHad(Member member, PeerId peer) {
    return member.devices().stream().anyMatch(one -> one.peer().equals(peer));
  }
}
