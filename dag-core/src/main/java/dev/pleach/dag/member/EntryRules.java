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
 * Validates a member log entry against the state before the entry. The checks return the reason for
 * a rejection, or empty if the entry is valid. The same rules apply to received entries and to
 * entries that this device is about to write.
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

  /**
   * Checks the fields of the block that contains an entry, regardless of the entry's content.
   * Returns the reason for a rejection, or empty.
   */
  static Optional<String> refusal(Block block) {
    if (block.payloadType() != Block.TYPE_MEMBERS) {
      return no("payload type " + block.payloadType() + ", not that of a member log");
    }
    return block.opCount() != 1 || !block.fields().authority().isEmpty()
        ? no("an entry must have exactly one op and no authority")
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
      return no(
          "author "
              + author.hex()
              + " is not a member of this database; join with an invite first");
    }
    Role own = right.get().role();
    if (own.compareTo(right.get().needed()) < 0) {
      return no(
          String.format(
              "a member with the role '%s' cannot do this; it requires '%s'",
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
        ? no("a key entry without a key")
        : WELCOME;
  }

  /**
   * Returns the authorization with which the author writes the entry. Returns empty if the author
   * is not a member or has no role in this state.
   */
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
   * Returns the lowest role that may write the entry. Returns empty if the entry only affects the
   * author's own member, so that any role is sufficient.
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
   * Returns true if a member's assignment to itself does not increase its access. A member may not
   * choose which collections it reads, because that choice could win against a concurrent choice of
   * an admin.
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
            "this database encrypts all collections with one key, so a reader can read all"
                + " of them; create a database with a key per collection (database create"
                + " --closed --key-per-collection), and move the documents there");
  }

  private Optional<String> share(Entry.Share share, Right right) {
    if (share.handed().isNone()
        || !share.keys().stream().allMatch(key -> before.keys().knows(key.id()))) {
      return no("the entry shares no key, or a key that the member log does not know");
    }
    if (right.role().mayWrite()) {
      return WELCOME;
    }
    Set<Long> own = before.recipientsOf(right.member());
    for (long name : share.handed().recipients()) {
      if (!own.contains(name)) {
        return no("a member without write access may share keys only with its own devices");
      }
    }
    return WELCOME;
  }

  private Optional<String> invite(byte[] point, HandedKey handed) {
    return AgreementKey.isUsable(point)
        ? handed(handed)
        : no("the X25519 key of the invite cannot be used for encryption");
  }

  private Optional<String> handed(HandedKey handed) {
    return handed.isNone() || before.keys().knows(handed.id())
        ? WELCOME
        : no("the entry wraps a content key that the member log does not know");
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
      return no("the invite was revoked; ask for a new one");
    }
    PublicKey device = join.card().device();
    DeviceRow known = before.devices().get(device);
    if (known != null && known.isIn()) {
      return no("device " + device.hex() + " already belongs to a member");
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
        ? no(
            "device "
                + card.device().hex()
                + " does not belong to a member; join with an invite first")
        : card(card);
  }

  private Optional<String> card(Card card) {
    PublicKey bound = before.authors().get(author);
    if (bound != null && !bound.equals(card.device())) {
      return no("author " + author.hex() + " belongs to another device");
    }
    return card.isOf(database, author)
        ? WELCOME
        : no(
            "the device certificate is not signed by the device, or its X25519 key cannot"
                + " be used for encryption");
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
        : no("the invite was already used; remove the device that used it");
  }

  private static Optional<String> noOwner() {
    return no("this would leave no owner; make another member an owner first");
  }

  private static Optional<String> no(String reason) {
    return Optional.of(reason);
  }
}
