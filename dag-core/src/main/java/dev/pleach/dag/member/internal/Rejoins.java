package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Tracks the devices that join again after a removal. Immutable.
 *
 * @param unadmittedAuthors the keys with which a device has written under a void join, before its
 *     first valid join. Their acts as an admin never count.
 * @param revokedAuthors the keys of the sign-ins that a removal of the inviting device would have
 *     ended, had the device not signed out first. Only their listed blocks take effect.
 */
record Rejoins(
    PersistentHashMap<AuthorId, RetiredAuthor> retiredAuthors,
    PersistentHashMap<PublicKey, Request> requests,
    PersistentHashMap<AuthorId, Boolean> unadmittedAuthors,
    PersistentHashMap<AuthorId, Boolean> revokedAuthors) {
  static final Rejoins NONE =
      new Rejoins(
          PersistentHashMap.empty(),
          PersistentHashMap.empty(),
          PersistentHashMap.empty(),
          PersistentHashMap.empty());

  /**
   * An author key that stays with the member to which its device belonged before the removal.
   *
   * @param name the name that the device had as a device of that member
   * @param removals the number of decisions about the device when the key was retired
   */
  record RetiredAuthor(
      AuthorId author, PublicKey device, Cid member, SealedName name, int removals) {
    /** Returns true if a decision about the device only revokes the invite of a later sign-in. */
    boolean isExemptFrom(Decision decision) {
      return decision.subject().equals(Revocations.subjectOf(device))
          && decision.earlier().count() >= removals
          && !(decision.node().entry() instanceof Entry.RemoveDevice removal
              && removal.device().equals(device));
    }
  }

  /**
   * A request of a device for its own removal. The request ends with the next role assignment of
   * the member.
   */
  record Request(PublicKey device, Cid member, List<RoleAssignment> assignments) {}

  /**
   * Retires the keys of a removed device if the device joins with a new key. Removals of earlier
   * releases keep their results.
   */
  Rejoins withJoin(
      DeviceRecord device, EntryNode join, AdminRecords records, CausalContext context) {
    List<Decision> removals = records.about(Revocations.subjectOf(device.key())).decisions();
    if (device.authors().contains(join.author())
        || removals.stream()
            .noneMatch(one -> one.isCurrent() && context.happenedBefore(one.node(), join))) {
      return withUnadmittedAuthors(device, join);
    }
    PersistentHashMap<AuthorId, RetiredAuthor> all = retiredAuthors;
    for (AuthorId author : device.authors()) {
      if (!all.containsKey(author)) {
        all =
            all.put(
                author,
                new RetiredAuthor(
                    author, device.key(), device.member(), device.name(), removals.size()));
      }
    }
    return new Rejoins(all, requests, unadmittedAuthors, revokedAuthors);
  }

  private Rejoins withUnadmittedAuthors(DeviceRecord device, EntryNode join) {
    if (device.wasActive()
        || device.authors().isEmpty()
        || device.authors().contains(join.author())) {
      return this;
    }
    PersistentHashMap<AuthorId, Boolean> all = unadmittedAuthors;
    for (AuthorId author : device.authors()) {
      all = all.put(author, true);
    }
    return new Rejoins(retiredAuthors, requests, all, revokedAuthors);
  }

  /** Records a request if a device binds a known key again after the removal of its member. */
  Rejoins withAuthorEntry(
      DeviceRecord device, MemberRecord member, EntryNode entry, CausalContext context) {
    boolean isRequest =
        member.role().isEmpty()
            && device.authors().contains(entry.author())
            && member.assignments().stream()
                .allMatch(one -> context.happenedBefore(one.node(), entry));
    return isRequest
        ? new Rejoins(
            retiredAuthors,
            requests.put(
                device.key(), new Request(device.key(), device.member(), member.assignments())),
            unadmittedAuthors,
            revokedAuthors)
        : this;
  }

  /** Revokes all keys of the sign-in that has begun with a key. */
  Rejoins withRevokedSignIn(DeviceRecord device, AuthorId first) {
    Rejoins next = this;
    for (AuthorId author : device.authors()) {
      if (removalsAtRetirement(author).equals(removalsAtRetirement(first))) {
        next = next.withRevokedAuthor(author);
      }
    }
    return next;
  }

  /** The keys of one sign-in are retired together, and so have the same result. */
  private Optional<Integer> removalsAtRetirement(AuthorId author) {
    return Optional.ofNullable(retiredAuthors.get(author)).map(RetiredAuthor::removals);
  }

  /** Revokes a key that a device binds concurrently with the end of a revoked sign-in. */
  Rejoins withFurtherAuthor(DeviceRecord device, AuthorId author) {
    List<AuthorId> known = device.authors();
    return !device.isActive()
            && !known.isEmpty()
            && !known.contains(author)
            && revokedAuthors.containsKey(known.get(known.size() - 1))
        ? withRevokedAuthor(author)
        : this;
  }

  private Rejoins withRevokedAuthor(AuthorId author) {
    return new Rejoins(
        retiredAuthors, requests, unadmittedAuthors, revokedAuthors.put(author, true));
  }

  List<PublicKey> openRequests(MemberState state) {
    List<PublicKey> found = new ArrayList<>();
    requests.forEach(
        request -> {
          DeviceRecord device = Objects.requireNonNull(state.devices().get(request.device()));
          MemberRecord member = Objects.requireNonNull(state.memberRecords().get(request.member()));
          if (device.isActive()
              && device.member().equals(request.member())
              && member.assignments().equals(request.assignments())) {
            found.add(device.key());
          }
        });
    found.sort(Comparator.comparing(PublicKey::hex));
    return found;
  }

  /** Returns the devices that a member had before the devices joined another member. */
  List<Device> formerDevices(MemberState state, Cid member) {
    Map<PublicKey, List<AuthorId>> found = new HashMap<>();
    for (AuthorId author : state.index().retiredAuthorsOf(member)) {
      PublicKey device = Objects.requireNonNull(retiredAuthors.get(author)).device();
      found.computeIfAbsent(device, _ -> new ArrayList<>()).add(author);
    }
    List<Device> devices = new ArrayList<>();
    found.forEach(
        (key, authors) -> {
          DeviceRecord row = Objects.requireNonNull(state.devices().get(key));
          if (!row.member().equals(member)) {
            authors.sort(Comparator.comparingInt(row.authors()::indexOf));
            SealedName name = Objects.requireNonNull(retiredAuthors.get(authors.get(0))).name();
            devices.add(new Device(key, authors, name, true));
          }
        });
    devices.sort(Comparator.comparing(one -> one.key().hex()));
    return devices;
  }

  /** Returns the name that a device had when the device first belonged to a member's account. */
  Optional<SealedName> formerName(DeviceRecord device, Cid member, Accounts accounts) {
    for (AuthorId author : device.authors()) {
      RetiredAuthor retired = retiredAuthors.get(author);
      if (retired != null && accounts.idOf(retired.member()).equals(accounts.idOf(member))) {
        return Optional.of(retired.name());
      }
    }
    return Optional.empty();
  }
}
