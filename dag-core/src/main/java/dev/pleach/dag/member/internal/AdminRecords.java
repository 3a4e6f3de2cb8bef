package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The decisions and extensions of a member state. Immutable.
 *
 * @param revocations the decisions by the id of their member or the key of their device
 * @param extensions the extensions that other modules interpret, in the order of the log
 */
record AdminRecords(
    PersistentHashMap<Digest, Revocations> revocations,
    PersistentHashMap<Cid, Boolean> expiredInvites,
    SortedMap<EntryNode, Extension> extensions,
    AccountRequests requests) {
  static final AdminRecords EMPTY =
      new AdminRecords(
          PersistentHashMap.empty(),
          PersistentHashMap.empty(),
          new TreeMap<>(),
          AccountRequests.NONE);

  private static final int ID_BYTES = 32;

  Revocations about(Digest subject) {
    Revocations found = revocations.get(subject);
    return found == null ? Revocations.NONE : found;
  }

  private AdminRecords with(Digest subject, Revocations next) {
    return next.equals(Revocations.NONE) && !revocations.containsKey(subject)
        ? this
        : new AdminRecords(revocations.put(subject, next), expiredInvites, extensions, requests);
  }

  AdminRecords with(AccountRequests next) {
    return new AdminRecords(revocations, expiredInvites, extensions, next);
  }

  /** Ends the request about a member or a device that precedes an entry. */
  AdminRecords withoutRequest(Digest subject, EntryNode node, CausalContext context) {
    return with(requests.without(subject, node, context));
  }

  private static Listing listing(EntryNode node, RevocationCutoff cutoff, CausalContext context) {
    return new Listing(
        node,
        cutoff,
        node.authorization().orElseThrow().role().mayInvite() && !context.isAuthorDemoted(node));
  }

  AdminRecords withAssignment(
      Cid member, RoleAssignment assignment, RevocationCutoff cutoff, CausalContext context) {
    Digest subject = member.digest();
    EntryNode node = assignment.node();
    if (cutoff.has(CutoffMarker.CONTINUED)) {
      return with(
          subject,
          about(subject)
              .withContinued(
                  AppendOnlyList.append(
                      about(subject).continued(), listing(node, cutoff, context))));
    }
    boolean isGrant = assignment.role().filter(Role::mayWrite).isPresent();
    AdminRecords next =
        with(
            subject,
            about(subject)
                .update(
                    old -> isGrant && context.happenedBefore(old, node),
                    decision -> decision.with(assignment)));
    boolean takesNothing = cutoff.rows().size() == (cutoff.has(CutoffMarker.CURRENT) ? 1 : 0);
    return takesNothing ? next : next.withDecision(member, subject, assignment, cutoff, context);
  }

  AdminRecords withRemoval(
      DeviceRecord device, EntryNode node, RevocationCutoff cutoff, CausalContext context) {
    return withDecision(
        device.member(),
        Revocations.subjectOf(device.key()),
        new RoleAssignment(node, Optional.empty(), new TreeSet<>()),
        cutoff,
        context);
  }

  private AdminRecords withDecision(
      Cid member,
      Digest subject,
      RoleAssignment remaining,
      RevocationCutoff cutoff,
      CausalContext context) {
    List<Listing> listings = new ArrayList<>(List.of(listing(remaining.node(), cutoff, context)));
    List<Listing> others = new ArrayList<>();
    Revocations ofMember = about(member.digest());
    ofMember
        .continued()
        .forEach(
            one ->
                (one.node().author().equals(remaining.node().author()) ? listings : others)
                    .add(one));
    AdminRecords next = with(member.digest(), ofMember.withContinued(others));
    return next.with(
        subject, next.about(subject).withDecision(subject, remaining, listings, context));
  }

  /** Exempts the author of a join or of a new key from the earlier removals of its device. */
  AdminRecords withAuthor(PublicKey device, EntryNode node, CausalContext context) {
    Digest subject = Revocations.subjectOf(device);
    return with(subject, about(subject).withAuthor(node, context));
  }

  AdminRecords withExtension(EntryNode node, Extension extension, CausalContext context) {
    boolean isByRelay = node.authorization().orElseThrow().role() == Role.RELAY;
    if (!listing(node, RevocationCutoff.NONE, context).isByAdmin()
        && extension.type() != Extension.Type.PROPOSAL
        && !(isByRelay && extension.type() == Extension.Type.HOST)) {
      return this;
    }
    return switch (extension.type()) {
      case AMENDMENT ->
          Amendment.decode(extension.payload())
              .map(
                  one ->
                      with(
                          one.subject(),
                          about(one.subject()).with(one, new Listing(node, one.cutoff(), true))))
              .orElse(this);
      case EXPIRED_INVITES -> withExpiredInvites(extension.payload().bytes());
      default -> {
        SortedMap<EntryNode, Extension> all = new TreeMap<>(extensions);
        all.put(node, extension);
        AdminRecords next = new AdminRecords(revocations, expiredInvites, all, requests);
        yield RuleDecision.isWrittenBy(extension) ? next.withRuleDecision(node, context) : next;
      }
    };
  }

  /** A change of rules leaves all collections writable, and decides none by itself. */
  private AdminRecords withRuleDecision(EntryNode node, CausalContext context) {
    Digest subject = node.cid().digest();
    return with(
        subject,
        Revocations.NONE.withDecision(
            subject,
            new RoleAssignment(node, Optional.of(Role.WRITE), new TreeSet<>()),
            List.of(new Listing(node, RevocationCutoff.NONE.with(CutoffMarker.CURRENT), true)),
            context));
  }

  private AdminRecords withExpiredInvites(byte[] ids) {
    PersistentHashMap<Cid, Boolean> all = expiredInvites;
    for (int at = 0; at + ID_BYTES <= ids.length; at += ID_BYTES) {
      all = all.put(Cid.ofBlock(Digest.of(Arrays.copyOfRange(ids, at, at + ID_BYTES))), true);
    }
    return new AdminRecords(revocations, all, extensions, requests);
  }
}
