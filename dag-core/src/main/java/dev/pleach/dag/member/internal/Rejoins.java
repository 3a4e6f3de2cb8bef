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
 * Tracks the devices that join again. Immutable.
 *
 * @param unadmittedAuthors the keys with which a device has written under a void join, before its
 *     first valid join. Their acts as an admin never count.
 * @param revokedAuthors the keys of the sign-ins that a removal of the inviting device would have
 *     ended, had the device not signed out first. Only their listed blocks take effect.
 */
record Rejoins(
    PersistentHashMap<AuthorId, RetiredAuthor> retiredAuthors,
    PersistentHashMap<AuthorId, Boolean> unadmittedAuthors,
    PersistentHashMap<AuthorId, Boolean> revokedAuthors) {
  static final Rejoins NONE =
      new Rejoins(PersistentHashMap.empty(), PersistentHashMap.empty(), PersistentHashMap.empty());

  /**
   * An author key that stays with the member to which its device belonged before the removal.
   *
   * @param name the name that the device had as a device of that member
   * @param removals the number of decisions about the device when the key was retired
   * @param repeatedJoin the repeated join that has retired the key; empty for a join of another
   *     kind
   */
  record RetiredAuthor(
      AuthorId author,
      PublicKey device,
      Cid member,
      SealedName name,
      int removals,
      Optional<Cid> repeatedJoin) {
    /** Returns true if a decision about the device only revokes the invite of a later sign-in. */
    boolean isExemptFrom(Decision decision) {
      return decision.subject().equals(Revocations.subjectOf(device))
          && decision.earlier().count() >= removals
          && !(decision.node().entry() instanceof Entry.RemoveDevice removal
              && removal.device().equals(device));
    }
  }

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
    return withRetiredAuthors(device, removals.size(), Optional.empty());
  }

  /**
   * Ends the earlier sign-in of a device. The writes under a void join take effect only if the
   * device has now joined the same account as a writer.
   */
  Rejoins withRepeatedJoin(DeviceRecord device, EntryNode join, Cid member, MemberState before) {
    Accounts accounts = new Accounts(before);
    Rejoins next = withUnadmittedAuthors(device, join);
    if (!device.wasActive()) {
      if (join.joinsAsWriter() && accounts.idOf(member).equals(accounts.idOf(device.member()))) {
        return next;
      }
      for (AuthorId author : device.authors()) {
        next = next.withRevokedAuthor(author);
      }
    }
    Revocations removals = before.adminRecords().about(Revocations.subjectOf(device.key()));
    return next.withRetiredAuthors(device, removals.decisions().size(), Optional.of(join.cid()));
  }

  private Rejoins withRetiredAuthors(
      DeviceRecord device, int removals, Optional<Cid> repeatedJoin) {
    PersistentHashMap<AuthorId, RetiredAuthor> all = retiredAuthors;
    for (AuthorId author : device.authors()) {
      if (!all.containsKey(author)) {
        all =
            all.put(
                author,
                new RetiredAuthor(
                    author, device.key(), device.member(), device.name(), removals, repeatedJoin));
      }
    }
    return new Rejoins(all, unadmittedAuthors, revokedAuthors);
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
    return new Rejoins(retiredAuthors, all, revokedAuthors);
  }

  /** Revokes all keys of the sign-in that has begun with a key. */
  Rejoins withRevokedSignIn(DeviceRecord device, AuthorId first) {
    Rejoins next = this;
    for (AuthorId author : device.authors()) {
      if (retirementOf(author).equals(retirementOf(first))) {
        next = next.withRevokedAuthor(author);
      }
    }
    return next;
  }

  /** The keys of one sign-in are retired together, and so have the same result. */
  private Optional<List<?>> retirementOf(AuthorId author) {
    return Optional.ofNullable(retiredAuthors.get(author))
        .map(one -> List.of(one.removals(), one.repeatedJoin()));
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
    return new Rejoins(retiredAuthors, unadmittedAuthors, revokedAuthors.put(author, true));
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
