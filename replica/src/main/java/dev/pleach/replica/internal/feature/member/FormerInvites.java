package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Device;
import dev.pleach.dag.member.Hosts;
import dev.pleach.dag.member.Member;
import dev.pleach.dag.member.Role;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Recognizes the replicators that an earlier release has added because of an invite.
 *
 * <p>The address in an invite is only a way to reach the database, whereas the application expects
 * a sync with each address that the application has added. Earlier releases have stored both kinds
 * of replicator in the same way. For example, Bob has joined through Alice's phone with such a
 * release, and syncs with a host after an upgrade. His sync should be complete although Alice's
 * phone is offline, but no record says why his device dials that phone. This class infers the
 * reason from the member log, which names Alice as the inviter.
 *
 * <p>A member log without a completeness record was joined with such a release. Must be used only
 * on the engine thread.
 */
public final class FormerInvites {
  private final Scopes scopes;
  private final StoredReplica stored;

  public FormerInvites(Scopes scopes, StoredReplica stored) {
    this.scopes = scopes;
    this.stored = stored;
  }

  /**
   * Returns the scopes that are synced with the matching peer, or an empty list if no such invite
   * has named the peer.
   */
  public List<ScopeId> scopesOf(Predicate<PeerId> isPeer) {
    List<ScopeId> shared = new ArrayList<>();
    for (LocalMemberLog log : List.copyOf(scopes.logs().all())) {
      namedPeers(log)
          .filter(isPeer)
          .forEach(
              peer -> {
                shared.add(log.name().scope());
                scopes.all().keySet().stream()
                    .filter(scope -> stored.lastAgreement(peer, scope).isPresent())
                    .forEach(shared::add);
              });
    }
    return shared;
  }

  /**
   * An invite names the inviter, which may be an older device of the same member, and the relays
   * that other members have added. A former host counts too, even if this member has added the
   * host.
   */
  private Stream<PeerId> namedPeers(LocalMemberLog log) {
    ScopeId scope = log.name().scope();
    if (scopes.find(scope).isEmpty() || stored.completeness().hasRecord(scope)) {
      return Stream.empty();
    }
    Member self = log.state().member(log.self()).orElse(null);
    if (self == null) {
      return Stream.empty();
    }
    List<PublicKey> devices = self.devices().stream().map(Device::key).toList();
    List<PublicKey> keys =
        new ArrayList<>(devices.subList(0, Math.max(0, devices.indexOf(log.self()))));
    keys.addAll(new Hosts(log.state()).former());
    return Stream.concat(keys.stream().map(PeerId::new), inviterAndRelays(log, self));
  }

  private static Stream<PeerId> inviterAndRelays(LocalMemberLog log, Member self) {
    if (self.invitedBy().isEmpty()) {
      return Stream.empty();
    }
    return log.state().members().stream()
        .filter(
            other ->
                self.invitedBy().equals(Optional.of(other.id()))
                    || (other.role().equals(Optional.of(Role.RELAY))
                        && !other.invitedBy().equals(Optional.of(self.id()))))
        .flatMap(member -> member.devices().stream())
        .map(device -> new PeerId(device.key()));
  }
}
