package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Creates the entries that take rights away under the current revocation rule, and those of
 * extensions. The contract is that of {@link MemberEntries}.
 */
public final class RevocationEntries {
  /** The cutoff of a voluntary entry, which lists nothing and decides no collection. */
  static final RevocationCutoff VOLUNTARY =
      RevocationCutoff.NONE
          .with(CutoffMarker.CURRENT)
          .with(CutoffMarker.DECIDED)
          .with(CutoffMarker.VOLUNTARY);

  /** The cutoff with which this release writes a voluntary removal or role assignment. */
  static final RevocationCutoff OWN_ACCOUNT = VOLUNTARY.with(CutoffMarker.OWN_ACCOUNT);

  private final MemberEntries entries;
  private final MemberState state;
  private final AuthorId author;
  private final Consumer<byte[]> random;

  RevocationEntries(
      MemberEntries entries, MemberState state, AuthorId author, Consumer<byte[]> random) {
    this.entries = entries;
    this.state = state;
    this.author = author;
    this.random = random;
  }

  /**
   * Creates the entries that change a role or remove a member, and that cancel the invites which
   * the member may no longer give.
   *
   * @param received the blocks of the {@linkplain Accounts#devicesOf devices} of the member; called
   *     only if the member loses a right
   */
  public List<byte[]> assign(
      Cid member, Optional<Role> role, Set<ScopeId> scopes, Supplier<ReceivedBlocks> received) {
    return assign(member, role, scopes, Optional.of(received));
  }

  /** Creates the entries with which a member gives up rights. All its writes stay in effect. */
  public List<byte[]> assignVoluntarily(Cid member, Optional<Role> role, Set<ScopeId> scopes) {
    return assign(member, role, scopes, Optional.empty());
  }

  private List<byte[]> assign(
      Cid member,
      Optional<Role> role,
      Set<ScopeId> scopes,
      Optional<Supplier<ReceivedBlocks>> received) {
    MemberRecord record = state.memberRecords().get(member);
    if (record == null) {
      throw new IllegalStateException("no member " + member);
    }
    RoleAssignment next = new RoleAssignment(record.origin(), role, new TreeSet<>(scopes));
    Optional<Role> lost =
        record
            .role()
            .filter(Role::mayInvite)
            .filter(old -> role.map(one -> one.compareTo(old) < 0).orElse(true));
    Function<RevocationCutoff, Entry> entry =
        cutoff ->
            new Entry.AssignRole(
                member,
                role,
                next.scopes(),
                lost.map(
                        old ->
                            cutoff.with(
                                old == Role.OWNER
                                    ? CutoffMarker.FROM_OWNER
                                    : CutoffMarker.FROM_ADMIN))
                    .orElse(cutoff));
    if (lost.isEmpty() && scopes.isEmpty() && role.filter(Role::mayWrite).isPresent()) {
      return entries.inParts(
          state, member, List.of(RevocationCutoff.NONE.with(CutoffMarker.CURRENT)), entry);
    }
    List<byte[]> decision =
        received.isEmpty()
            ? entries.inParts(state, member, List.of(OWN_ACCOUNT), entry)
            : entries.inParts(
                state,
                member,
                CutoffEncoder.encode(received.get().get(), next::mayWrite),
                entry.compose(cutoff -> cutoff.with(CutoffMarker.ACCOUNT)));
    List<byte[]> all =
        new ArrayList<>(lost.isPresent() ? cancelInvitesOf(member, received.isEmpty()) : List.of());
    all.addAll(decision);
    return all;
  }

  /**
   * An invite for a device of the same member stays, because the invite gives only the member's
   * current role.
   */
  private List<byte[]> cancelInvitesOf(Cid member, boolean isVoluntary) {
    RevocationCutoff undecided =
        isVoluntary ? VOLUNTARY : CutoffEncoder.encode(ReceivedBlocks.UNDECIDED, _ -> false).get(0);
    Role own = state.role(author).orElseThrow();
    return state.members().stream()
        .filter(
            one ->
                one.invitedBy().equals(Optional.of(member))
                    && one.invites().contains(one.id())
                    && one.role().map(role -> role.compareTo(own) <= 0).orElse(true))
        .map(one -> entries.validateAndEncode(state, new Entry.RevokeInvite(one.id(), undecided)))
        .toList();
  }

  /** Creates the cancellations with which a member's change to a role below admin begins. */
  public List<byte[]> cancelInvitesOf(Member member) {
    return member.role().filter(Role::mayInvite).isPresent()
        ? cancelInvitesOf(member.id(), true)
        : List.of();
  }

  /** Creates the cancellations of the open invites that the sign-out of a device would end. */
  public List<byte[]> cancelInvitesKnownTo(PublicKey self) {
    DeviceRecord device = Objects.requireNonNull(state.devices().get(self));
    List<byte[]> all = new ArrayList<>();
    state
        .index()
        .activeInvites()
        .forEach(
            active -> {
              Cid id = active.effectiveChange().invite().orElseThrow().cid();
              DeviceRecord invite = Objects.requireNonNull(state.invites().get(id));
              if (state.isOpen(invite)
                  && device.knowsSecretOf(invite)
                  && !invite.outlastsSignOutOf(self)) {
                try {
                  all.add(entries.validateAndEncode(state, new Entry.RevokeInvite(id, VOLUNTARY)));
                } catch (IllegalStateException _) {
                  // The invite's member has a higher role now, so only the sign-out ends the
                  // invite.
                }
              }
            });
    return all;
  }

  /** Creates the entries with which an admin removes a device, even one that is out already. */
  public List<byte[]> removeDevice(PublicKey device, ReceivedBlocks received) {
    List<RevocationCutoff> parts = new ArrayList<>(CutoffEncoder.encode(received, _ -> false));
    parts.add(parts.remove(parts.size() - 1).with(CutoffMarker.FINAL));
    return removeDevice(device, parts);
  }

  /** Creates the entry with which a member gives up a device. All its writes stay in effect. */
  public List<byte[]> removeDeviceVoluntarily(PublicKey device) {
    return removeDevice(device, List.of(OWN_ACCOUNT));
  }

  private List<byte[]> removeDevice(PublicKey device, List<RevocationCutoff> cutoffs) {
    DeviceRecord row = state.devices().get(device);
    if (row == null) {
      throw new IllegalStateException("no member has a device " + device.hex());
    }
    return entries.inParts(
        state, row.member(), cutoffs, cutoff -> new Entry.RemoveDevice(device, cutoff));
  }

  /** Creates the first entry of an extension: an expired invite whose secret nobody knows. */
  public byte[] beginExtension(Extension.Type type) {
    Optional<Role> role = state.role(author);
    boolean isMove = type == Extension.Type.HOST && role.equals(Optional.of(Role.RELAY));
    if (!isMove && type != Extension.Type.PROPOSAL && role.filter(Role::mayInvite).isEmpty()) {
      throw new IllegalStateException(
          "a member with the role '"
              + role.map(Role::word).orElse("none")
              + "' cannot do this; it requires 'admin'");
    }
    byte[] seed = new byte[InviteSecret.BYTES];
    random.accept(seed);
    return entries.validateAndEncode(
        state,
        new Entry.InviteDevice(
            false,
            OptionalLong.of(0),
            SigningKey.ofSeed(seed).publicKey(),
            AgreementKey.ofSeed(seed).point(),
            WrappedKey.NONE));
  }

  /** Creates the second entry of an extension, given the block of the first entry. */
  public byte[] endExtension(Cid first, Extension.Type type, byte[] payload) {
    return entries.validateAndEncode(
        state, new Entry.RevokeInvite(first, Extension.encode(type, payload)));
  }
}
