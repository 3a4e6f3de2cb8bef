package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The listings that devices without the role admin have proposed for one decision. A proposal has
 * no effect until an admin device adopts it (docs/spec/members.md#automatic-amendments). Immutable.
 */
public final class Proposals {
  private static final int DIGEST_BYTES = 32;

  private final Set<PublicKey> relays;
  private final Set<PublicKey> proposers;
  private final List<Listing> listings = new ArrayList<>();

  /**
   * Reads the proposals of a state.
   *
   * @param affected the devices that must not list their own blocks
   */
  Proposals(MemberState state, Decision decision, List<Device> affected) {
    List<PublicKey> others = new ArrayList<>();
    state.index().activeDevices().forEach(device -> others.add(device.key()));
    affected.forEach(device -> others.remove(device.key()));
    others.removeIf(key -> state.role(key).map(Role::mayInvite).orElse(true));
    // A relay is the device that is most likely to have all the work that was synced.
    relays =
        others.stream()
            .filter(key -> state.role(key).equals(Optional.of(Role.RELAY)))
            .collect(Collectors.toSet());
    proposers = relays.isEmpty() ? Set.copyOf(others) : relays;
    state
        .adminRecords()
        .extensions()
        .forEach(
            (node, extension) -> {
              if (extension.type() == Extension.Type.PROPOSAL
                  && state.device(node.author()).filter(proposers::contains).isPresent()) {
                Amendment.decode(extension.payload())
                    .filter(one -> one.decision().equals(Optional.of(decision.node().cid())))
                    .ifPresent(one -> listings.add(new Listing(node, one.cutoff(), false)));
              }
            });
  }

  /** Returns the relays that the decision does not concern. */
  public Set<PublicKey> relays() {
    return relays;
  }

  /** Returns true if the proposals of a device count. */
  public boolean mayPropose(PublicKey device) {
    return proposers.contains(device);
  }

  /** Returns true if a proposal that counts has listed a collection. */
  public boolean decide(ScopeId scope) {
    return listings.stream().anyMatch(one -> one.decides(scope));
  }

  /** Returns the proposed blocks. Only the start of each digest is known, which a listing needs. */
  public List<Cid> tipsIn(ScopeId scope) {
    List<Cid> tips = new ArrayList<>();
    for (byte[] row : listings.stream().flatMap(one -> one.adminRows(scope)).toList()) {
      for (int at = 0; at < row.length; at += Seen.PREFIX_BYTES) {
        byte[] prefix = Arrays.copyOfRange(row, at, at + Seen.PREFIX_BYTES);
        tips.add(Cid.ofBlock(Digest.of(Arrays.copyOf(prefix, DIGEST_BYTES))));
      }
    }
    return tips;
  }
}
