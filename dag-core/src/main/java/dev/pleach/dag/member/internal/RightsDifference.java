package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the authors whose {@link AuthorRights} may differ between two member states. This class
 * must compare every input of {@link AuthorRights}.
 */
public final class RightsDifference {
  private final MemberState before;
  private final MemberState now;
  private final Set<PublicKey> decidedDevices = new HashSet<>();
  private final Set<AuthorId> authors = new HashSet<>();
  private boolean affectsAll;

  private RightsDifference(MemberState before, MemberState now) {
    this.before = before;
    this.now = now;
  }

  /**
   * Returns the authors of the later state, without most of those whose rights are unchanged. A
   * sign-in or a sign-out yields only the latest author keys of its device.
   */
  @SuppressWarnings("ReferenceEquality") // states share their unchanged records
  public static Set<AuthorId> findAuthors(MemberState before, MemberState now) {
    RightsDifference difference = new RightsDifference(before, now);
    difference.compareMembersAndDecisions();
    now.devices()
        .forEach(
            device -> {
              // The writes of a device that was never active also depend on its inviter.
              if (difference.affectsAll || !device.wasActive()) {
                difference.authors.addAll(device.authors());
              } else if (before.devices().get(device.key()) != device
                  || difference.decidedDevices.contains(device.key())) {
                difference.addAuthorsOf(device);
              }
            });
    PersistentHashMap<AuthorId, Boolean> earlier = before.rejoins().revokedAuthors();
    PersistentHashMap<AuthorId, Boolean> later = now.rejoins().revokedAuthors();
    earlier.forEachChange(later, (author, _) -> difference.authors.add(author));
    later.forEachChange(earlier, (author, _) -> difference.authors.add(author));
    return difference.authors;
  }

  private void compareMembersAndDecisions() {
    before
        .memberRecords()
        .forEachChange(
            now.memberRecords(),
            (id, old) -> affectsAll |= !old.equals(now.memberRecords().get(id)));
    PersistentHashMap<Digest, Revocations> earlier = before.adminRecords().revocations();
    PersistentHashMap<Digest, Revocations> later = now.adminRecords().revocations();
    earlier.forEachChange(later, (subject, _) -> addSubject(subject));
    later.forEachChange(earlier, (subject, _) -> addSubject(subject));
  }

  private void addSubject(Digest subject) {
    decidedDevices.add(PublicKey.of(subject.bytes()));
    affectsAll |= now.memberRecords().containsKey(Cid.ofBlock(subject));
  }

  /** A further sign-out changes nothing for a retired author who has a decision already. */
  private void addAuthorsOf(DeviceRecord device) {
    Digest subject = Revocations.subjectOf(device.key());
    Revocations earlier = before.adminRecords().about(subject);
    Revocations later = now.adminRecords().about(subject);
    DeviceRecord old = before.devices().get(device.key());
    boolean isRoutine = old != null && old.wasActive() && later.addsOnlySignOutsTo(earlier);
    for (AuthorId author : device.authors()) {
      Rejoins.RetiredAuthor retired = before.rejoins().retiredAuthors().get(author);
      boolean isUnchanged =
          isRoutine
              && retired != null
              && retired.equals(now.rejoins().retiredAuthors().get(author))
              && earlier.hasDecisionAfter(author)
              && Objects.equals(
                  earlier.laterAuthors().get(author), later.laterAuthors().get(author));
      if (!isUnchanged) {
        authors.add(author);
      }
    }
  }
}
