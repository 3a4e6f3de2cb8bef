package dev.pleach.crdt;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The executable specification of the merge rules. It computes a document from what users did,
 * slowly, and uses no class of Pleach. The order of concurrent insertions is left to {@link
 * NaiveSequence}.
 */
final class ReferenceMerge {
  enum Kind {
    SET,
    UNSET,
    INCREMENT,
    PUSH,
    TYPE,
    UNDO,
    DELETE
  }

  /** One call of a user. Compares by identity. */
  static final class Call {
    final int time;
    final Set<Call> past;
    final Kind kind;
    final String field;

    /**
     * A number, string, list or map. For TYPE, the whole text afterwards. For UNDO, the undone
     * call.
     */
    final Object value;

    Call(int time, Set<Call> past, Kind kind, String field, Object value) {
      this.time = time;
      this.past = Set.copyOf(past);
      this.kind = kind;
      this.field = field;
      this.value = value;
    }

    @Override
    public String toString() {
      return time
          + ": "
          + kind
          + " "
          + field
          + " "
          + (value instanceof Call call ? call.time : value)
          + " after "
          + past.stream().map(one -> one.time).sorted().toList();
    }
  }

  private final Map<Call, Set<Call>> seen = new HashMap<>();

  /** The calls that the document consists of. */
  final Set<Call> content;

  /** Merges the calls that a device has, without the revoked calls. */
  ReferenceMerge(Set<Call> calls) {
    content = contentOf(calls);
  }

  private static Set<Call> select(Set<Call> calls, Predicate<Call> filter) {
    return calls.stream().filter(filter).collect(Collectors.toSet());
  }

  /**
   * Rule 1: a write that no delete has seen keeps the document that its author saw, with all other
   * edits of that document. An undo keeps nothing.
   */
  private Set<Call> contentOf(Set<Call> version) {
    Set<Call> kept = select(version, call -> call.kind != Kind.DELETE && call.kind != Kind.UNDO);
    select(version, call -> call.kind == Kind.DELETE)
        .forEach(delete -> kept.removeAll(delete.past));
    for (int size = 0; size < kept.size(); ) {
      size = kept.size();
      for (Call call : version) {
        if (!seen.containsKey(call)) {
          seen.put(call, contentOf(select(version, call.past::contains)));
        }
        if (kept.contains(call) || !Collections.disjoint(kept, seen.get(call))) {
          kept.add(call);
          kept.addAll(seen.get(call));
        }
      }
    }
    return kept;
  }

  /** Rule 2: a call counts unless an undo of the call counts. */
  private boolean counts(Call call) {
    return content.stream().noneMatch(undo -> undo.value == call && counts(undo));
  }

  /**
   * Returns the calls on a field that count, and that no matching call has seen, the latest first.
   */
  private List<Call> remaining(String field, Kind kind, Predicate<Call> replaces) {
    Set<Call> calls = select(content, call -> call.field.equals(field));
    return calls.stream()
        .filter(
            call ->
                call.kind == kind
                    && counts(call)
                    && calls.stream()
                        .noneMatch(later -> later.past.contains(call) && replaces.test(later)))
        .sorted(Comparator.comparing(call -> -call.time))
        .toList();
  }

  static boolean replaces(Call call) {
    return call.kind == Kind.SET || call.kind == Kind.UNSET;
  }

  /**
   * Rule 3: the latest replacement wins whole, and the concurrent replacements are its conflicts.
   */
  List<Object> values(String field) {
    return remaining(field, Kind.SET, ReferenceMerge::replaces).stream()
        .map(call -> call.value)
        .distinct()
        .toList();
  }

  /**
   * Rule 3 for a text with one typist: the values are the whole replacements and the whole typed
   * text, in any order.
   */
  Set<Object> texts(String field) {
    return Stream.of(Kind.SET, Kind.TYPE)
        .flatMap(kind -> remaining(field, kind, any -> true).stream())
        .map(call -> call.value)
        .collect(Collectors.toSet());
  }

  /**
   * Rule 4: each written number gets the increments that its author had not seen, whether the
   * numbers are integers or decimals.
   */
  List<Long> numbers(String field) {
    List<Call> increments = remaining(field, Kind.INCREMENT, call -> call.kind == Kind.UNSET);
    List<Call> sets = remaining(field, Kind.SET, ReferenceMerge::replaces);
    if (sets.isEmpty()) {
      return increments.isEmpty() ? List.of() : List.of(sum(increments.stream()));
    }
    return sets.stream()
        .map(
            set ->
                (Long) set.value + sum(increments.stream().filter(one -> !set.past.contains(one))))
        .distinct()
        .toList();
  }

  private static long sum(Stream<Call> increments) {
    return increments.mapToLong(call -> (Long) call.value).sum();
  }

  List<Object> pushed(String field) {
    return remaining(field, Kind.PUSH, any -> false).stream().map(call -> call.value).toList();
  }

  /** Returns true if an author has seen the delete of content that is now back. */
  boolean hasReturnedContent() {
    return content.stream()
        .anyMatch(call -> !seen.get(call).containsAll(select(call.past, content::contains)));
  }
}
