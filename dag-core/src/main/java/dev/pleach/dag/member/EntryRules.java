package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges an entry by the state before it: why nobody takes it, or empty. The same for what others
 * wrote and for what this device is about to write.
 */
final class EntryRules {
  private static final Optional<String> WELCOME = Optional.empty();

  private final DatabaseId database;
  private final MemberState before;
  private final AuthorId author;

  EntryRules(DatabaseId database, MemberState before, AuthorId author) {
    this.database = database;
    this.before = before;
    this.author = author;
  }

  /** Returns what is wrong with a block around an entry, whatever it says. */
  static Optional<String> refusal(Block block) {
    if (block.payloadType() != Block.TYPE_MEMBERS) {
      return no("payload type " + block.payloadType() + ", not that of a member log");
    }
    return block.opCount() != 1 || !block.fields().authority().isEmpty()
        ? no("an entry is one op, and names no authority")
        : WELCOME;
  }

  Optional<String> refusal(Entry entry) {
    if (entry instanceof Entry.Join join) {
      return join(join);
    }
    if (entry instanceof Entry.Author binding) {
      return author(binding.card());
    }
    Optional<Right> right = right(entry);
    if (right.isEmpty()) {
      return no("author " + author.hex() + " is no member here; join by an invite first");
    }
    Role own = right.get().role();
    if (own.compareTo(right.get().needed()) < 0) {
      return no(
          String.format(
              "a member with the role '%s' cannot do this; it takes '%s'",
              own.word(), right.get().needed().word()));
    }
    if (entry instanceof Entry.Invite invite) {
      return limits(Optional.of(invite.role()), invite.only())
          .or(() -> invite(invite.point(), invite.handed()));
    }
    if (entry instanceof Entry.InviteDevice invite) {
      return invite(invite.point(), invite.handed());
    }
    if (entry instanceof Entry.Decide decide) {
      return decide(decide);
    }
    if (entry instanceof Entry.Out out) {
      return out(out);
    }
    if (entry instanceof Entry.TakeBack back) {
      return takeBack(back);
    }
    if (entry instanceof Entry.Label || entry instanceof Entry.Share) {
      return keyPerCollection()
          .or(() -> entry instanceof Entry.Share share ? share(share, right.get()) : WELCOME);
    }
    return entry instanceof Entry.Key key && key.handed().isNone()
        ? no("an entry about a key without one")
        : WELCOME;
  }

  /** Returns by what right the author does this; empty if it is no member, or of no right here. */
  Optional<Right> right(Entry entry) {
    PublicKey key = before.authors().get(author);
    Optional<Role> role = before.role(author);
    DeviceRow device = key == null ? null : before.devices().get(key);
    MemberRow member = device == null ? null : before.rows().get(device.member());
    if (role.isEmpty() || device == null || member == null) {
      return Optional.empty();
    }
    Optional<Role> needed = needed(entry, device.member(), role.get());
    List<PlacedEntry> warrants = new ArrayList<>();
    needed.flatMap(member::since).ifPresent(warrants::add);
    Optional<PlacedEntry> invite = device.stands().invite();
    invite.filter(place -> place.entry() instanceof Entry.InviteDevice).ifPresent(warrants::add);
    PlacedEntry roleSince =
        role.get().mayInvite() ? member.since(role.get()).orElse(member.origin()) : member.origin();
    return Optional.of(
        new Right(
            device.key(),
            device.member(),
            role.get(),
            needed.orElse(Role.RELAY),
            roleSince,
            device.stands().place(),
            invite,
            List.copyOf(warrants)));
  }

  /**
   * Returns the least role that may do this; empty for what any member may with what is its own.
   */
  private Optional<Role> needed(Entry entry, Cid own, Role role) {
    if (entry instanceof Entry.Invite invite) {
      return Optional.of(adminFor(Optional.of(invite.role())));
    }
    if (entry instanceof Entry.Decide decide) {
      return decide.member().equals(own) && isNoMore(decide, role)
          ? decide.role()
          : Optional.of(max(adminFor(decide.role()), adminFor(roleOf(decide.member()))));
    }
    if (entry instanceof Entry.Out out) {
      return neededFor(before.devices().get(out.device()), own);
    }
    if (entry instanceof Entry.TakeBack back) {
      return neededFor(before.invites().get(back.invite()), own);
    }
    if (entry instanceof Entry.InviteDevice || entry instanceof Entry.Share) {
      return Optional.empty();
    }
    return Optional.of(entry instanceof Entry.Label ? Role.ADMIN : Role.WRITE);
  }

  private Optional<Role> neededFor(@Nullable DeviceRow device, Cid own) {
    return device == null || device.member().equals(own)
        ? Optional.empty()
        : Optional.of(adminFor(roleOf(device.member())));
  }

  /**
   * Nobody chooses which collections they read: made apart from an admin's choice, theirs might be
   * the one that stands.
   */
  private boolean isNoMore(Entry.Decide decide, Role role) {
    if (decide.role().equals(Optional.of(Role.READ)) && !decide.only().isEmpty()) {
      return false;
    }
    MemberRow member = before.rows().get(decide.member());
    boolean isSame = member != null && member.only().equals(decide.only());
    return decide.role().map(given -> given.compareTo(role) < (isSame ? 1 : 0)).orElse(true);
  }

  private Optional<Role> roleOf(Cid member) {
    MemberRow row = before.rows().get(member);
    return row == null ? Optional.empty() : row.role();
  }

  private static Role adminFor(Optional<Role> role) {
    return max(Role.ADMIN, role.orElse(Role.ADMIN));
  }

  private static Role max(Role a, Role b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  private Optional<String> limits(Optional<Role> role, Set<ScopeId> only) {
    if (only.isEmpty() || role.equals(Optional.of(Role.WRITE))) {
      return WELCOME;
    }
    return role.equals(Optional.of(Role.READ))
        ? keyPerCollection()
        : no("only the roles 'read' and 'write' can be limited to collections");
  }

  private Optional<String> keyPerCollection() {
    return before.hasKeyPerCollection()
        ? WELCOME
        : no(
            "this database seals all collections under one key, so a reader reads all of them;"
                + " create one with a key per collection (database create --closed"
                + " --key-per-collection), and move the documents there");
  }

  private Optional<String> share(Entry.Share share, Right right) {
    if (share.handed().isNone()
        || !share.keys().stream().allMatch(key -> before.keys().knows(key.id()))) {
      return no("shares no key, or one that the log does not know");
    }
    if (right.role().mayWrite()) {
      return WELCOME;
    }
    Set<Long> own = before.recipientsOf(right.member());
    for (long name : share.handed().recipients()) {
      if (!own.contains(name)) {
        return no("who may not write shares keys with its own devices alone");
      }
    }
    return WELCOME;
  }

  private Optional<String> invite(byte[] point, HandedKey handed) {
    return AgreementKey.isUsable(point)
        ? handed(handed)
        : no("nothing can be sealed to the invite's X25519 key");
  }

  private Optional<String> handed(HandedKey handed) {
    return handed.isNone() || before.keys().knows(handed.id())
        ? WELCOME
        : no("hands over a content key that the log does not know");
  }

  private Optional<String> join(Entry.Join join) {
    DeviceRow invite = before.invites().get(join.invite());
    if (invite == null) {
      return no("the log has no such invite; ask for a new one");
    }
    if (invite.isSpent()) {
      return no("another device has used this invite; ask for a new one");
    }
    if (!invite.isIn() || roleOf(invite.member()).isEmpty()) {
      return no("the invite was taken back; ask for a new one");
    }
    PublicKey device = join.card().device();
    DeviceRow known = before.devices().get(device);
    if (known != null && known.isIn()) {
      return no("device " + device.hex() + " is a member's already");
    }
    byte[] proven = Card.signedBytes("pleach join 1", database, device.bytes());
    if (!invite.key().verifies(proven, join.proof())) {
      return no("not signed by the key of the invite");
    }
    return card(join.card()).or(() -> handed(join.handed()));
  }

  private Optional<String> author(Card card) {
    DeviceRow device = before.devices().get(card.device());
    return device == null || !device.isIn()
        ? no("device " + card.device().hex() + " is no member's; join by an invite first")
        : card(card);
  }

  private Optional<String> card(Card card) {
    PublicKey bound = before.authors().get(author);
    if (bound != null && !bound.equals(card.device())) {
      return no("author " + author.hex() + " speaks for another device");
    }
    return card.isOf(database, author)
        ? WELCOME
        : no("the device's card is not signed by it, or nothing can be sealed to it");
  }

  private Optional<String> decide(Entry.Decide decide) {
    MemberRow member = before.rows().get(decide.member());
    if (member == null) {
      return no("no member " + decide.member());
    }
    return limits(decide.role(), decide.only())
        .or(
            () ->
                member.role().equals(Optional.of(Role.OWNER))
                        && !decide.role().equals(Optional.of(Role.OWNER))
                        && before.ownerDevices().stream()
                            .allMatch(owner -> isOf(owner, decide.member()))
                    ? noOwner()
                    : WELCOME);
  }

  private boolean isOf(PublicKey device, Cid member) {
    DeviceRow row = before.devices().get(device);
    return row != null && row.member().equals(member);
  }

  private Optional<String> out(Entry.Out out) {
    DeviceRow device = before.devices().get(out.device());
    if (device == null || !device.isIn()) {
      return no("no member has a device " + out.device().hex());
    }
    return before.ownerDevices().equals(Set.of(out.device())) ? noOwner() : WELCOME;
  }

  private Optional<String> takeBack(Entry.TakeBack back) {
    DeviceRow invite = before.invites().get(back.invite());
    if (invite == null || !invite.isIn()) {
      return no("no such invite is open: " + back.invite());
    }
    return invite.used().isEmpty()
        ? WELCOME
        : no("the invite was used; take out the device that did");
  }

  private static Optional<String> noOwner() {
    return no("this would leave no owner; make somebody else one first");
  }

  private static Optional<String> no(String reason) {
    return Optional.of(reason);
  }
}
