package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the invariants of the member log for every history of a few role changes among four
 * members, in every causal order. An owner, two admins and a writer remove each other and promote
 * the writer to admin.
 */
@Tag("long")
class ExhaustiveRoleConflictsTest {
  private static final Comparator<Block> ORDER =
      Comparator.comparingLong(Block::height).thenComparing(Block::cid);

  private final TestDevice ann = TestDevice.founder("ann");

  /** The members by seniority: the owner, and then the others in the order in which they joined. */
  private final List<TestDevice> seniorsFirst =
      List.of(
          ann,
          ann.invite("ben", Role.ADMIN),
          ann.invite("cleo", Role.ADMIN),
          ann.invite("dan", Role.WRITE));

  private final TestDevice dan = seniorsFirst.get(3);
  private final List<Cid> ids = seniorsFirst.stream().map(this::idOf).toList();
  private final Block start = ann.blocks().get(ann.blocks().size() - 1);
  private int histories;

  private Cid idOf(TestDevice device) {
    return ann.state().member(device.peerKey.publicKey()).orElseThrow().id();
  }

  /** A role change, with all other role changes that its author had received. */
  private record RoleChange(
      Block block, TestDevice author, TestDevice subject, boolean isRemoval, Set<RoleChange> seen) {
    boolean isConcurrentWith(RoleChange other) {
      return !seen.contains(other) && !other.seen.contains(this);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof RoleChange change && change.block.equals(block);
    }

    @Override
    public int hashCode() {
      return block.hashCode();
    }
  }

  @Test
  void allHistoriesOfThreeRoleChanges_satisfyTheInvariants() {
    extend(List.of(), 3);
    assertThat(histories).isGreaterThan(3_000);
  }

  @Test
  @Tag("extended")
  void allHistoriesOfFourRoleChanges_satisfyTheInvariants() {
    extend(List.of(), 4);
    assertThat(histories).isGreaterThan(80_000);
  }

  /**
   * Extends a history recursively. Each set of role changes is tried once, in the order that all
   * replicas agree on.
   */
  private void extend(List<RoleChange> changes, int remainingSteps) {
    histories++;
    check(changes);
    if (remainingSteps == 0) {
      return;
    }
    for (int bits = 0; bits < 1 << changes.size(); bits++) {
      Set<RoleChange> seen = new HashSet<>();
      for (int i = 0; i < changes.size(); i++) {
        if ((bits >> i & 1) == 1) {
          seen.add(changes.get(i));
        }
      }
      if (seen.stream().allMatch(change -> seen.containsAll(change.seen))) {
        for (RoleChange next : next(changes, seen)) {
          List<RoleChange> longer = new ArrayList<>(changes);
          longer.add(next);
          extend(longer, remainingSteps - 1);
        }
      }
    }
  }

  private List<RoleChange> next(List<RoleChange> changes, Set<RoleChange> seen) {
    List<RoleChange> next = new ArrayList<>();
    for (TestDevice author : seniorsFirst) {
      if (changes.stream().allMatch(change -> change.author != author || seen.contains(change))) {
        seniorsFirst.forEach(
            subject -> tryChange(seen, author, subject, true).ifPresent(next::add));
        tryChange(seen, author, dan, false).ifPresent(next::add);
      }
    }
    next.removeIf(
        change ->
            !changes.isEmpty()
                && ORDER.compare(changes.get(changes.size() - 1).block, change.block) >= 0);
    return next;
  }

  private Optional<RoleChange> tryChange(
      Set<RoleChange> seen, TestDevice author, TestDevice subject, boolean isRemoval) {
    Entry entry =
        new Entry.AssignRole(
            ids.get(seniorsFirst.indexOf(subject)),
            isRemoval ? Optional.empty() : Optional.of(Role.ADMIN),
            new TreeSet<>(),
            RevocationCutoff.NONE);
    Block block =
        Block.append(
            author.author,
            start.document(),
            Optional.empty(),
            heads(seen),
            Block.TYPE_MEMBERS,
            1,
            EntryCodec.encode(entry));
    if (!ann.log.contains(block.cid())) {
      if (ann.log.refusal(block).isPresent()) {
        return Optional.empty();
      }
      ann.log.add(block);
    }
    return Optional.of(new RoleChange(block, author, subject, isRemoval, seen));
  }

  private List<Block> heads(Set<RoleChange> changes) {
    return changes.isEmpty()
        ? List.of(start)
        : changes.stream()
            .filter(change -> changes.stream().noneMatch(other -> other.seen.contains(change)))
            .map(RoleChange::block)
            .toList();
  }

  private List<Optional<Role>> roles(Set<RoleChange> changes) {
    MemberState state = ann.log.at(heads(changes).stream().map(Block::cid).sorted().toList());
    return seniorsFirst.stream().map(member -> state.role(member.author)).toList();
  }

  private void check(List<RoleChange> changes) {
    List<Optional<Role>> roles = roles(Set.copyOf(changes));
    if (!roles.contains(Optional.of(Role.OWNER))) {
      throw new AssertionError("no owner is left: " + describe(changes));
    }
    for (TestDevice member : seniorsFirst) {
      if (removesAllItsRemovers(member, changes)
          && roles.get(seniorsFirst.indexOf(member)).isEmpty()) {
        throw new AssertionError(
            member
                + " was removed, although it is senior and removed its remover: "
                + describe(changes));
      }
    }
    for (RoleChange change : changes) {
      if (isUncontested(change, changes)
          && roles.get(seniorsFirst.indexOf(change.subject)).isPresent()) {
        throw new AssertionError(
            change.subject
                + " is still a member, although its removal was uncontested: "
                + describe(changes));
      }
    }
    for (RoleChange late : changes) {
      if (changes.stream().noneMatch(change -> change.seen.contains(late))
          && hasEffectDespiteRemoval(late, changes, roles)) {
        throw new AssertionError(
            late.author + " changed a role, although it was removed: " + describe(changes));
      }
    }
  }

  /**
   * Returns true for a removal whose author was an admin from the start and is never removed, if no
   * member later adds the subject again.
   */
  private boolean isUncontested(RoleChange change, List<RoleChange> changes) {
    return change.isRemoval
        && change.author != dan
        && changes.stream().noneMatch(other -> other.isRemoval && other.subject == change.author)
        && changes.stream()
            .noneMatch(
                other ->
                    !other.isRemoval
                        && other.subject == change.subject
                        && other.seen.contains(change));
  }

  /**
   * Returns true if only junior members remove this member, and this member concurrently removes
   * each of them.
   */
  private boolean removesAllItsRemovers(TestDevice member, List<RoleChange> changes) {
    return changes.stream()
        .filter(change -> change.isRemoval && change.subject == member)
        .allMatch(
            removal ->
                isSenior(member, removal.author)
                    && changes.stream()
                        .anyMatch(
                            change ->
                                change.author == member
                                    && change.isRemoval
                                    && change.subject == removal.author
                                    && change.isConcurrentWith(removal)));
  }

  /**
   * Returns true if a member whom only senior members removed still changes a role by writing on
   * older heads, which must never happen.
   */
  private boolean hasEffectDespiteRemoval(
      RoleChange late, List<RoleChange> changes, List<Optional<Role>> roles) {
    boolean isRemovedBySeniors =
        changes.stream()
            .filter(change -> change.isRemoval && change.subject == late.author)
            .allMatch(change -> isSenior(change.author, late.author));
    Set<RoleChange> others = new HashSet<>(changes);
    others.remove(late);
    List<Optional<Role>> without = roles(others);
    return isRemovedBySeniors
        && without.get(seniorsFirst.indexOf(late.author)).isEmpty()
        && !without.equals(roles);
  }

  private boolean isSenior(TestDevice one, TestDevice other) {
    return seniorsFirst.indexOf(one) < seniorsFirst.indexOf(other);
  }

  private static String describe(List<RoleChange> changes) {
    StringBuilder description = new StringBuilder();
    for (RoleChange change : changes) {
      description
          .append("\n  ")
          .append(changes.indexOf(change))
          .append(". ")
          .append(change.author)
          .append(change.isRemoval ? " removes " : " gives the admin role to ")
          .append(change.subject)
          .append(", having seen ")
          .append(change.seen.stream().map(changes::indexOf).sorted().toList());
    }
    return description.toString();
  }
}
