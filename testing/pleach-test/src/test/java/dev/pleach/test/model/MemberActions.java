package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Members;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Performs the actions that add devices to a private database and change roles. */
final class MemberActions {
  private static final List<Optional<Role>> ROLES =
      List.of(
          Optional.empty(),
          Optional.empty(),
          Optional.of(Role.READ),
          Optional.of(Role.WRITE),
          Optional.of(Role.ADMIN),
          Optional.of(Role.ADMIN));

  private MemberActions() {}

  static void changeRole(Run run, SeededRandom random) {
    changeRole(run, run.owner(), run.peers.get(random.between(1, 2)), random.pick(ROLES));
  }

  /** Lets the admin or the newest device change the role of the third member. */
  static void changeRoleAsAdmin(Run run, SeededRandom random) {
    List<Peer> peers = run.honestPeers();
    Peer admin = peers.get(random.chance(0.6) && peers.size() > 3 ? peers.size() - 1 : 1);
    if (admin.initialRole.mayInvite()) {
      changeRole(run, admin, run.peers.get(2), random.pick(ROLES));
    }
  }

  static void changeRole(Run run, Peer decider, Peer member, Optional<Role> role) {
    Members members = decider.database().members();
    if (members.list().stream()
        .noneMatch(one -> one.name().equals(member.name()) && !one.role().equals(role))) {
      if (run.rights.hasLostAdminRole(member.name())
          && members.list().stream().anyMatch(one -> one.name().equals(member.name()))) {
        run.log(decider + " accepts the writes of " + member);
        run.rights.accept(decider, member.name());
      }
      return;
    }
    run.log(decider + role.map(one -> " grants " + one + " to ").orElse(" removes ") + member);
    run.rights.decide(
        decider,
        member.name(),
        role,
        () ->
            role.ifPresentOrElse(
                one -> members.grant(member.name(), one, List.of(), Duration.ZERO),
                () -> members.revoke(member.name(), Duration.ZERO)));
  }

  /** Adds a second device of a member. The first sync of the device may be interrupted. */
  static void addOwnDevice(Run run, SeededRandom random) {
    Peer member = run.peers.get(random.nextInt(3));
    if (run.countPeers() < Run.PEERS_MAX) {
      String name = member.name() + run.peers.size();
      run.log(member + " adds the device " + name);
      Peer added =
          run.join(name, AccountActions.inviteOwnDevice(run, member), member.initialRole, "*");
      NetworkActions.meetInterrupted(run, added, member, random.between(10, 60));
    }
  }

  /** Sets the field that the write rule reserves for admins. */
  static void setPrice(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    Set<Role> roles = run.rights.possibleRoles(peer);
    if (peer.read(location).isPresent()) {
      EditActions.update(
          run,
          peer,
          location,
          "sets the price",
          (write, seen) -> {
            run.model.prices.add(write);
            return Change.set("price", write.number());
          });
      run.check(
          roles.stream().anyMatch(Role::mayInvite),
          Invariant.RIGHTS,
          () -> peer + " has set the price as " + roles);
    }
  }
}
