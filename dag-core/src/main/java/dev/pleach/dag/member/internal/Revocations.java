package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The decisions about one member or device. Immutable.
 *
 * @param continued the listings that wait for the decision to which they belong
 * @param accepted the listings with which admins have accepted revoked writes
 * @param laterAuthors for each author key with which a removed device has joined again, the
 *     decisions that do not apply to the key
 */
record Revocations(
    List<Decision> decisions,
    List<Listing> continued,
    List<Listing> accepted,
    PersistentHashMap<AuthorId, Predecessors> laterAuthors) {
  static final Revocations NONE =
      new Revocations(List.of(), List.of(), List.of(), PersistentHashMap.empty());

  /**
   * The decisions about a subject that are ancestors of an entry.
   *
   * @param count the number of decisions when the entry was applied
   * @param concurrent those of the decisions that are not ancestors of the entry
   */
  record Predecessors(int count, Set<EntryNode> concurrent) {
    static final Predecessors NONE = new Predecessors(0, Set.of());

    boolean contains(Decision decision) {
      return decision.earlier().count() < count && !concurrent.contains(decision.node());
    }
  }

  static Digest subjectOf(PublicKey device) {
    return Digest.of(device.bytes());
  }

  Revocations withDecision(
      Digest subject, RoleAssignment remaining, List<Listing> listings, CausalContext context) {
    Predecessors earlier = predecessors(remaining.node(), Predecessors.NONE, context);
    Decision decision = Decision.of(subject, remaining, earlier, listings);
    return new Revocations(
        AppendOnlyList.append(decisions, decision), continued, accepted, laterAuthors);
  }

  /** Exempts the author of an entry from the decisions that are ancestors of the entry. */
  Revocations withAuthor(EntryNode node, CausalContext context) {
    if (decisions.isEmpty()) {
      return this;
    }
    Predecessors exempt = predecessors(node, exemptions(node.author()), context);
    return new Revocations(decisions, continued, accepted, laterAuthors.put(node.author(), exempt));
  }

  private Predecessors predecessors(EntryNode node, Predecessors known, CausalContext context) {
    Set<EntryNode> concurrent = new HashSet<>();
    for (Decision decision : decisions) {
      if (!known.contains(decision) && !context.happenedBefore(decision.node(), node)) {
        concurrent.add(decision.node());
      }
    }
    return new Predecessors(decisions.size(), Set.copyOf(concurrent));
  }

  /** Returns true if an author key was bound after a decision. */
  boolean isExempt(AuthorId author, Decision decision) {
    return exemptions(author).contains(decision);
  }

  private Predecessors exemptions(AuthorId author) {
    Predecessors found = laterAuthors.get(author);
    return found == null ? Predecessors.NONE : found;
  }

  /**
   * Returns the decisions that apply to an author. Of the plain sign-outs, which all have the same
   * effect, the result contains only the first.
   */
  List<Decision> applyingTo(AuthorId author) {
    Predecessors exempt = exemptions(author);
    List<Decision> found = new ArrayList<>();
    boolean hasSignOut = false;
    for (Decision decision : decisions) {
      if (!exempt.contains(decision) && !(hasSignOut && decision.isPlainSignOut())) {
        found.add(decision);
        hasSignOut |= decision.isPlainSignOut();
      }
    }
    return found;
  }

  /** Returns true if one of the decisions is later than the last entry that binds an author key. */
  boolean hasDecisionAfter(AuthorId author) {
    return exemptions(author).count() < decisions.size();
  }

  /**
   * Returns true if only plain sign-outs were added since an earlier state, and no decision is of
   * an earlier release. Such a decision would apply only while its device is out.
   */
  boolean addsOnlySignOutsTo(Revocations earlier) {
    int count = earlier.decisions.size();
    return count <= decisions.size()
        && accepted.equals(earlier.accepted)
        && decisions.subList(0, count).equals(earlier.decisions)
        && decisions.subList(count, decisions.size()).stream().allMatch(Decision::isPlainSignOut)
        && decisions.stream().allMatch(one -> one.isPlainSignOut() || one.isCurrent());
  }

  Revocations withContinued(List<Listing> listings) {
    return new Revocations(decisions, listings, accepted, laterAuthors);
  }

  Revocations with(Amendment amendment, Listing listing) {
    return amendment
        .decision()
        .map(entry -> update(node -> node.cid().equals(entry), decision -> decision.with(listing)))
        .orElseGet(
            () ->
                new Revocations(
                    decisions, continued, AppendOnlyList.append(accepted, listing), laterAuthors));
  }

  Revocations update(Predicate<EntryNode> isSelected, UnaryOperator<Decision> change) {
    return new Revocations(
        decisions.stream()
            .map(one -> isSelected.test(one.node()) ? change.apply(one) : one)
            .toList(),
        continued,
        accepted,
        laterAuthors);
  }
}
