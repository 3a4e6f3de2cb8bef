package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The listings that devices without the role admin have proposed for one decision. A proposal has
 * no effect until an admin device adopts it (docs/spec/members.md#automatic-amendments). Immutable.
 */
public final class Proposals {
  private static final int DIGEST_BYTES = 32;

  private final Set<PublicKey> proposers = new HashSet<>();
  private final Set<PublicKey> hosts = new HashSet<>();
  private final List<Listing> byHosts = new ArrayList<>();
  private final List<Listing> byOthers = new ArrayList<>();

  /**
   * Reads the proposals of a state.
   *
   * @param affected the devices that must not list their own blocks
   */
  Proposals(MemberState state, Decision decision, List<Device> affected) {
    state.index().activeDevices().forEach(device -> proposers.add(device.key()));
    affected.forEach(device -> proposers.remove(device.key()));
    proposers.removeIf(key -> state.role(key).map(Role::mayInvite).orElse(true));
    Hosts recorded = new Hosts(state);
    Set<PublicKey> current = recorded.current().keySet();
    proposers.stream()
        .filter(key -> current.contains(key) || hasAlwaysBeenARelay(state, key))
        .forEach(hosts::add);
    recorded.former().forEach(hosts::remove);
    state
        .adminRecords()
        .extensions()
        .forEach(
            (node, extension) -> {
              PublicKey device = state.device(node.author()).orElse(null);
              if (extension.type() == Extension.Type.PROPOSAL && proposers.contains(device)) {
                List<Listing> found = hosts.contains(device) ? byHosts : byOthers;
                Amendment.decode(extension.payload())
                    .filter(one -> one.decision().equals(Optional.of(decision.node().cid())))
                    .ifPresent(one -> found.add(new Listing(node, one.cutoff(), false)));
              }
            });
  }

  private static boolean hasAlwaysBeenARelay(MemberState state, PublicKey device) {
    Cid member = Objects.requireNonNull(state.devices().get(device)).member();
    return Objects.requireNonNull(state.memberRecords().get(member)).hasAlwaysHad(Role.RELAY);
  }

  /** Returns the devices that are most likely to have all saved work. */
  public Set<PublicKey> hosts() {
    return hosts;
  }

  /** Returns true if the proposals of a device count. */
  public boolean mayPropose(PublicKey device) {
    return proposers.contains(device);
  }

  /** Returns true if a host has listed a collection. */
  public boolean isListedByHost(ScopeId scope) {
    return byHosts.stream().anyMatch(one -> one.decides(scope));
  }

  /** Returns true if any device has listed a collection. */
  public boolean isListed(ScopeId scope) {
    return isListedByHost(scope) || byOthers.stream().anyMatch(one -> one.decides(scope));
  }

  /**
   * Returns the blocks that hosts, or else other devices, have listed. Only the start of each
   * digest is known, which a listing needs.
   */
  public List<Cid> tipsIn(ScopeId scope) {
    List<Cid> tips = new ArrayList<>();
    List<Listing> listings = isListedByHost(scope) ? byHosts : byOthers;
    for (byte[] row : listings.stream().flatMap(one -> one.adminRows(scope)).toList()) {
      for (int at = 0; at < row.length; at += Seen.PREFIX_BYTES) {
        byte[] prefix = Arrays.copyOfRange(row, at, at + Seen.PREFIX_BYTES);
        tips.add(Cid.ofBlock(Digest.of(Arrays.copyOf(prefix, DIGEST_BYTES))));
      }
    }
    return tips;
  }
}
