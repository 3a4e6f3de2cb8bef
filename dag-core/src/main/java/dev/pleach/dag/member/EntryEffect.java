package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies one entry to a member state and computes the resulting state. */
final class EntryEffect {
  private static final SortedSet<ScopeId> ALL_SCOPES = new TreeSet<>();

  private final PlacedEntry place;
  private final PriorEntries past;

  private SharedMap<AuthorId, PublicKey> authors;
  private SharedMap<PublicKey, DeviceRow> devices;
  private SharedMap<Cid, DeviceRow> invites;
  private SharedMap<Cid, MemberRow> members;
  private KeyHistory keys;
  private CollectionKeys collectionKeys;
  private MemberState.@Nullable Told told;

  private EntryEffect(MemberState before, PlacedEntry place, PriorEntries past) {
    this.place = place;
    this.past = past;
    this.authors = before.authors();
    this.devices = before.devices();
    this.invites = before.invites();
    this.members = before.rows();
    this.keys = before.keys();
    this.collectionKeys = before.collectionKeys();
    this.told = before.told();
  }

  /** Returns the state after an entry, or the unchanged state if the entry has no effect. */
  static MemberState after(MemberState before, PlacedEntry place, PriorEntries past) {
    Entry entry = place.entry();
    boolean isTaking =
        entry instanceof Entry.Decide
            || entry instanceof Entry.Out
            || entry instanceof Entry.TakeBack;
    if (isTaking && !past.counts(place)) {
      return before;
    }
    EntryEffect step = new EntryEffect(before, place, past);
    step.take(entry);
    if (isTaking) {
      step.collectionKeys = step.collectionKeys.withDecision(place, past);
    }
    MemberState after =
        new MemberState(
            step.authors,
            step.devices,
            step.invites,
            step.members,
            step.keys,
            step.collectionKeys,
            step.told);
    boolean leavesNoOwner =
        isTaking && before.concernsOwner(entry) && after.ownerDevices().isEmpty();
    return leavesNoOwner ? before : after;
  }

  private void take(Entry entry) {
    if (entry instanceof Entry.Begin begin) {
      begin(begin);
    } else if (entry instanceof Entry.Invite invite) {
      invite(invite);
    } else if (entry instanceof Entry.InviteDevice invite) {
      inviteDevice(invite);
    } else if (entry instanceof Entry.Join join) {
      join(join);
    } else if (entry instanceof Entry.Author author) {
      bind(author.card());
    } else if (entry instanceof Entry.Decide decide) {
      MemberRow row = present(members.get(decide.member()));
      Decision decision = new Decision(place, decide.role(), decide.only());
      members = members.put(decide.member(), row.with(decision, decide.seen(), past));
    } else if (entry instanceof Entry.Out out) {
      takeOut(present(devices.get(out.device())), out.seen());
    } else if (entry instanceof Entry.TakeBack back) {
      takeBack(back.invite(), back.seen());
    } else if (entry instanceof Entry.Key key) {
      Set<Integer> former = new HashSet<>();
      key.former().forEach(old -> former.add(old.id()));
      hand(key.handed(), former);
    } else if (entry instanceof Entry.Scope scope) {
      told = new MemberState.Told(scope.secret(), told);
    } else if (entry instanceof Entry.Share share) {
      collectionKeys = collectionKeys.with(share);
    }
  }

  private void begin(Entry.Begin begin) {
    collectionKeys = begin.hasKeyPerCollection() ? CollectionKeys.BEGUN : CollectionKeys.UNUSED;
    addMember(begin.name(), Role.OWNER, ALL_SCOPES, Optional.empty());
    DeviceRow device = DeviceRow.device(begin.card(), begin.name());
    change(
        device, new DeviceRow.Change(place, true, place.cid(), Optional.empty()), SeenBlocks.NONE);
    bind(begin.card());
    hand(begin.handed(), Set.of());
  }

  private void invite(Entry.Invite invite) {
    Right right = place.right().orElseThrow();
    addMember(invite.name(), invite.role(), invite.only(), Optional.of(right.member()));
    DeviceRow.Change change = new DeviceRow.Change(place, true, place.cid(), Optional.of(place));
    invites =
        invites.put(
            place.cid(),
            DeviceRow.invite(
                invite.key(), invite.point(), invite.name(), invite.expiresMillis(), change));
    hand(invite.handed(), Set.of());
  }

  private void addMember(
      SealedName name, Role role, SortedSet<ScopeId> only, Optional<Cid> invitedBy) {
    MemberRow row = new MemberRow(place, name, invitedBy, List.of(), List.of(), false, List.of());
    Decision decision = new Decision(place, Optional.of(role), only);
    members =
        members.put(
            place.cid(), past.counts(place) ? row.with(decision, SeenBlocks.NONE, past) : row);
  }

  private void inviteDevice(Entry.InviteDevice invite) {
    Cid member = place.right().orElseThrow().member();
    SealedName name = present(members.get(member)).name();
    invites =
        invites.put(
            place.cid(),
            DeviceRow.invite(
                invite.key(),
                invite.point(),
                name,
                invite.expiresMillis(),
                new DeviceRow.Change(place, past.counts(place), member, Optional.of(place))));
    hand(invite.handed(), Set.of());
  }

  /**
   * Applies a join. A device that is already active stays with its member. If the invite was
   * revoked concurrently or has no effect, the device is recorded but is not active.
   */
  private void join(Entry.Join join) {
    DeviceRow invite = present(invites.get(join.invite()));
    invites = invites.put(join.invite(), invite.usedBy(join.card().device()));
    DeviceRow known = devices.get(join.card().device());
    DeviceRow device = known != null ? known : DeviceRow.device(join.card(), join.name());
    if (!device.isIn() || device.changes().isEmpty()) {
      DeviceRow.Change came = invite.stands();
      change(
          device,
          new DeviceRow.Change(place, invite.isIn(), invite.member(), came.invite()),
          SeenBlocks.NONE);
    }
    bind(join.card());
    hand(join.handed(), Set.of());
  }

  /**
   * Removes a device and revokes the invites whose secrets the device knows: the invite that it
   * joined with and the invites that it created, unless they are spent.
   */
  private void takeOut(DeviceRow device, SeenBlocks seen) {
    DeviceRow.Change stands = device.stands();
    change(device, new DeviceRow.Change(place, false, stands.member(), stands.invite()), seen);
    List<Cid> known = new ArrayList<>();
    invites.forEach(
        invite -> {
          if (invite.isIn() && isKnownTo(device, invite)) {
            known.add(invite.stands().invite().orElseThrow().cid());
          }
        });
    known.forEach(invite -> takeBack(invite, seen));
  }

  private boolean isKnownTo(DeviceRow device, DeviceRow invite) {
    return invite.used().contains(device.key())
        || device.authors().contains(invite.stands().invite().orElseThrow().author());
  }

  /** Revokes an invite and removes the devices that used the invite concurrently. */
  private void takeBack(Cid id, SeenBlocks seen) {
    DeviceRow invite = present(invites.get(id));
    DeviceRow.Change stands = invite.stands();
    DeviceRow.Change change = new DeviceRow.Change(place, false, stands.member(), stands.invite());
    invites = invites.put(id, invite.with(change, seen, past));
    for (PublicKey user : invite.used()) {
      DeviceRow device = present(devices.get(user));
      if (device.isIn() && !past.isBefore(device.stands().place(), place)) {
        takeOut(device, seen);
      }
    }
  }

  private void change(DeviceRow device, DeviceRow.Change change, SeenBlocks seen) {
    devices = devices.put(device.key(), device.with(change, seen, past));
  }

  /**
   * Binds the entry's author key to a device. An author key belongs only to the first device that
   * the log binds it to.
   */
  private void bind(Card card) {
    if (!authors.has(place.author())) {
      authors = authors.put(place.author(), card.device());
      DeviceRow device = present(devices.get(card.device()));
      devices = devices.put(device.key(), device.withAuthor(place.author(), card));
    }
  }

  private void hand(HandedKey handed, Set<Integer> former) {
    DeviceRow giver = present(devices.get(present(authors.get(place.author()))));
    if (!handed.isNone() && !keys.knows(handed.id())) {
      collectionKeys = collectionKeys.withNewKey(place, past);
    }
    keys = keys.with(handed, AgreementKey.nameOf(giver.point()), former);
  }

  private static <T> T present(@Nullable T value) {
    if (value == null) {
      throw new IllegalStateException("an entry of the member log was added before its links");
    }
    return value;
  }
}
