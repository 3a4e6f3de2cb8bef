package dev.pleach.dag.member;

import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The decisions about one member or device. Immutable.
 *
 * @param continued the listings that wait for the decision to which they belong
 * @param accepted the listings with which admins have accepted revoked writes
 */
record Revocations(List<Decision> decisions, List<Listing> continued, List<Listing> accepted) {
  static final Revocations NONE = new Revocations(List.of(), List.of(), List.of());

  static Digest subjectOf(PublicKey device) {
    return Digest.of(device.bytes());
  }

  static <T> List<T> append(List<T> list, T item) {
    List<T> all = new ArrayList<>(list);
    all.add(item);
    return List.copyOf(all);
  }

  Revocations withDecision(
      Digest subject, RoleAssignment remaining, List<Listing> listings, CausalContext context) {
    Set<EntryNode> earlier =
        decisions.stream()
            .map(Decision::node)
            .filter(node -> context.happenedBefore(node, remaining.node()))
            .collect(Collectors.toSet());
    return new Revocations(
        append(
            decisions, new Decision(subject, remaining, earlier, listings, List.of(), List.of())),
        continued,
        accepted);
  }

  Revocations withContinued(List<Listing> listings) {
    return new Revocations(decisions, listings, accepted);
  }

  Revocations with(Amendment amendment, Listing listing) {
    return amendment
        .decision()
        .map(entry -> update(node -> node.cid().equals(entry), decision -> decision.with(listing)))
        .orElseGet(() -> new Revocations(decisions, continued, append(accepted, listing)));
  }

  Revocations update(Predicate<EntryNode> isSelected, UnaryOperator<Decision> change) {
    return new Revocations(
        decisions.stream()
            .map(one -> isSelected.test(one.node()) ? change.apply(one) : one)
            .toList(),
        continued,
        accepted);
  }
}
