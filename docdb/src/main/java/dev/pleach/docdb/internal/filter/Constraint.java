package dev.pleach.docdb.internal.filter;

import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.KeyRanges;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a filter that indexes can evaluate. Every matching document satisfies all of {@code
 * required}, and one alternative of each choice. Not thread-safe.
 *
 * @param isComplete false if the filter has further conditions
 */
public record Constraint(
    List<PathConstraint> required, List<List<Constraint>> choices, boolean isComplete) {
  /** Accepts every document. */
  public static final Constraint NONE = new Constraint(List.of(), List.of(), true);

  /** Stands for a condition that no index can evaluate. */
  public static final Constraint UNKNOWN = new Constraint(List.of(), List.of(), false);

  /** Limits the product of several choices. */
  private static final int TERMS_MAX = 64;

  static Constraint of(PathConstraint single, boolean isNegated) {
    return new Constraint(List.of(isNegated ? single.negate() : single), List.of(), true);
  }

  /**
   * Returns a constraint that excludes the values outside a range of keys, whatever their type is.
   */
  public static Constraint within(FieldPath path, KeyRange keys) {
    KeyBounds bounds = KeyBounds.within(KeyRanges.of(keys));
    return of(
        new PathConstraint(
            path, (order, _) -> order.strings().isEmpty() ? bounds : KeyBounds.UNKNOWN),
        false);
  }

  public static Constraint and(List<Constraint> parts) {
    List<PathConstraint> required = new ArrayList<>();
    List<List<Constraint>> choices = new ArrayList<>();
    boolean isComplete = true;
    for (Constraint part : parts) {
      required.addAll(part.required);
      choices.addAll(part.choices);
      isComplete &= part.isComplete;
    }
    return new Constraint(required, choices, isComplete);
  }

  static Constraint or(List<Constraint> parts) {
    return parts.size() == 1 ? parts.get(0) : new Constraint(List.of(), List.of(parts), true);
  }

  /** Returns the conditions that all alternatives share. */
  public Constraint withoutChoices() {
    return new Constraint(required, List.of(), isComplete && choices.isEmpty());
  }

  /**
   * Returns the disjunctive normal form: every matching document satisfies one of the terms, which
   * have no choices. A choice that would create too many terms is ignored.
   */
  public List<Constraint> terms() {
    List<Constraint> terms = List.of(new Constraint(required, List.of(), isComplete));
    for (List<Constraint> choice : choices) {
      List<Constraint> alternatives = new ArrayList<>();
      choice.forEach(alternative -> alternatives.addAll(alternative.terms()));
      boolean fits =
          terms.size() * alternatives.size()
              <= Math.max(TERMS_MAX, Math.min(choice.size(), Filter.CONDITIONS_MAX));
      List<Constraint> product = new ArrayList<>();
      for (Constraint term : terms) {
        for (Constraint alternative : fits ? alternatives : List.of(UNKNOWN)) {
          product.add(and(List.of(term, alternative)));
        }
      }
      terms = product;
    }
    return terms;
  }
}
