package dev.pleach.dag.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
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
class AllQuarrelsTest {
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
    return ann.now().member(device.peerKey.publicKey()).orElseThrow().id();
  }

  /** A role change, with all other role changes that its author had received. */
  private record Act(
      Block block, TestDevice author, TestDevice subject, boolean isTaking, Set<Act> seen) {
    boolean isApartFrom(Act other) {
      return !seen.contains(other) && !other.seen.contains(this);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Act act && act.block.equals(block);
    }

    @Override
    public int hashCode() {
      return block.hashCode();
    }
  }

  @Test
  void threeDecisions_keepTheLaws() {
    goOn(List.of(), 3);
    assertThat(histories).isGreaterThan(3_000);
  }

  @Test
  @Tag("long")
  void fourDecisions_keepTheLaws() {
    goOn(List.of(), 4);
    assertThat(histories).isGreaterThan(80_000);
  }

  /**
   * Extends a history recursively. Each set of role changes is tried once, in the order that all
   * replicas agree on.
   */
  private void goOn(List<Act> acts, int more) {
    histories++;
    check(acts);
    if (more == 0) {
      return;
    }
    for (int bits = 0; bits < 1 << acts.size(); bits++) {
      Set<Act> seen = new HashSet<>();
      for (int i = 0; i < acts.size(); i++) {
        if ((bits >> i & 1) == 1) {
          seen.add(acts.get(i));
        }
      }
      if (seen.stream().allMatch(act -> seen.containsAll(act.seen))) {
        for (Act next : next(acts, seen)) {
          List<Act> longer = new ArrayList<>(acts);
          longer.add(next);
          goOn(longer, more - 1);
        }
      }
    }
  }

  private List<Act> next(List<Act> acts, Set<Act> seen) {
    List<Act> next = new ArrayList<>();
    for (TestDevice author : seniorsFirst) {
      if (acts.stream().allMatch(act -> act.author != author || seen.contains(act))) {
        seniorsFirst.forEach(subject -> act(seen, author, subject, true).ifPresent(next::add));
        act(seen, author, dan, false).ifPresent(next::add);
      }
    }
    next.removeIf(
        act -> !acts.isEmpty() && ORDER.compare(acts.get(acts.size() - 1).block, act.block) >= 0);
    return next;
  }

  private Optional<Act> act(
      Set<Act> seen, TestDevice author, TestDevice subject, boolean isTaking) {
    Entry entry =
        new Entry.Decide(
            ids.get(seniorsFirst.indexOf(subject)),
            isTaking ? Optional.empty() : Optional.of(Role.ADMIN),
            new TreeSet<>(),
            SeenBlocks.NONE);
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
    return Optional.of(new Act(block, author, subject, isTaking, seen));
  }

  private List<Block> heads(Set<Act> acts) {
    return acts.isEmpty()
        ? List.of(start)
        : acts.stream()
            .filter(act -> acts.stream().noneMatch(other -> other.seen.contains(act)))
            .map(Act::block)
            .toList();
  }

  private List<Optional<Role>> roles(Set<Act> acts) {
    MemberState state = ann.log.at(heads(acts).stream().map(Block::cid).sorted().toList());
    return seniorsFirst.stream().map(member -> state.role(member.author)).toList();
  }

  private void check(List<Act> acts) {
    List<Optional<Role>> roles = roles(Set.copyOf(acts));
    if (!roles.contains(Optional.of(Role.OWNER))) {
      throw new AssertionError("no owner is left: " + tell(acts));
    }
    for (TestDevice member : seniorsFirst) {
      if (objectsToAll(member, acts) && roles.get(seniorsFirst.indexOf(member)).isEmpty()) {
        throw new AssertionError(
            member + " was removed, although it is senior and removed its remover: " + tell(acts));
      }
    }
    for (Act act : acts) {
      if (isUncontested(act, acts) && roles.get(seniorsFirst.indexOf(act.subject)).isPresent()) {
        throw new AssertionError(
            act.subject
                + " is still a member, although its removal was uncontested: "
                + tell(acts));
      }
    }
    for (Act late : acts) {
      if (acts.stream().noneMatch(act -> act.seen.contains(late)) && gains(late, acts, roles)) {
        throw new AssertionError(
            late.author + " changed a role, although it was removed: " + tell(acts));
      }
    }
  }

  /**
   * Returns true for a removal whose author was an admin from the start and is never removed, if no
   * member later adds the subject again.
   */
  private boolean isUncontested(Act act, List<Act> acts) {
    return act.isTaking
        && act.author != dan
        && acts.stream().noneMatch(other -> other.isTaking && other.subject == act.author)
        && acts.stream()
            .noneMatch(
                other ->
                    !other.isTaking && other.subject == act.subject && other.seen.contains(act));
  }

  /**
   * Returns true if only junior members remove this member, and this member concurrently removes
   * each of them.
   */
  private boolean objectsToAll(TestDevice member, List<Act> acts) {
    return acts.stream()
        .filter(act -> act.isTaking && act.subject == member)
        .allMatch(
            taking ->
                isSenior(member, taking.author)
                    && acts.stream()
                        .anyMatch(
                            act ->
                                act.author == member
                                    && act.isTaking
                                    && act.subject == taking.author
                                    && act.isApartFrom(taking)));
  }

  /**
   * Returns true if a member whom only senior members removed still changes a role by writing on
   * older heads, which must never happen.
   */
  private boolean gains(Act late, List<Act> acts, List<Optional<Role>> roles) {
    boolean isTakenOutBySeniors =
        acts.stream()
            .filter(act -> act.isTaking && act.subject == late.author)
            .allMatch(act -> isSenior(act.author, late.author));
    Set<Act> others = new HashSet<>(acts);
    others.remove(late);
    List<Optional<Role>> without = roles(others);
    return isTakenOutBySeniors
        && without.get(seniorsFirst.indexOf(late.author)).isEmpty()
        && !without.equals(roles);
  }

  private boolean isSenior(TestDevice one, TestDevice other) {
    return seniorsFirst.indexOf(one) < seniorsFirst.indexOf(other);
  }

  private static String tell(List<Act> acts) {
    StringBuilder story = new StringBuilder();
    for (Act act : acts) {
      story
          .append("\n  ")
          .append(acts.indexOf(act))
          .append(". ")
          .append(act.author)
          .append(act.isTaking ? " removes " : " gives the admin role to ")
          .append(act.subject)
          .append(", having seen ")
          .append(act.seen.stream().map(acts::indexOf).sorted().toList());
    }
    return story.toString();
  }
}
