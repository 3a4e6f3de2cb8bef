package dev.pleach.docdb.internal.query;

import dev.pleach.docdb.internal.filter.Constraint;
import dev.pleach.docdb.internal.filter.KeyBounds;
import dev.pleach.docdb.internal.filter.PathConstraint;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.PathKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The keys of a segment that a query reads.
 *
 * @param bounds the accepted values of each part of the key
 * @param isExact whether all documents with such keys match the filter
 */
record IndexScan(IndexSegment segment, List<KeyRanges> bounds, boolean isExact) {
  /**
   * Returns the scan for a constraint without choices, or empty if no document of the segment can
   * match.
   *
   * @param variant selects one of several conditions on a list. Different elements may satisfy
   *     these conditions, so their bounds cannot be intersected
   */
  static Optional<IndexScan> of(IndexSegment segment, Constraint term, int variant) {
    List<KeyRanges> bounds = new ArrayList<>();
    int decided = 0;
    for (int part = 0; part < segment.partCount(); part++) {
      PathKeys.Shape shape = segment.shapes().get(part);
      List<KeyBounds> conditions = conditionsAt(segment, part, term);
      KeyRanges accepted = shape.domain();
      for (int i = 0; i < conditions.size(); i++) {
        if (!shape.isMultikey() || i == variant % conditions.size()) {
          accepted = accepted.intersect(conditions.get(i).possible());
        }
      }
      if (accepted.isEmpty()) {
        return Optional.empty();
      }
      // An index can name _id, which then occurs twice.
      boolean isFirstUse = segment.paths().indexOf(segment.paths().get(part)) == part;
      for (KeyBounds condition : conditions) {
        decided += isFirstUse && condition.certain().containsAll(accepted) ? 1 : 0;
      }
      bounds.add(accepted);
    }
    return Optional.of(
        new IndexScan(segment, bounds, term.isComplete() && decided == term.required().size()));
  }

  /** Separates the keys that prove a match, so that a count reads only the other documents. */
  List<IndexScan> splitByCertainty(Constraint term) {
    List<KeyBounds> conditions = conditionsAt(segment, 0, term);
    if (isExact
        || !term.isComplete()
        || conditions.size() != term.required().size()
        || segment.shapes().get(0).isMultikey()) {
      return List.of(this);
    }
    KeyRanges certain = bounds.get(0);
    for (KeyBounds condition : conditions) {
      certain = certain.intersect(condition.certain());
    }
    return certain.isEmpty()
        ? List.of(this)
        : List.of(
            new IndexScan(segment, withBounds(0, certain).bounds, true),
            withBounds(0, bounds.get(0).intersect(certain.complement())));
  }

  static List<KeyBounds> conditionsAt(IndexSegment segment, int part, Constraint term) {
    List<KeyBounds> conditions = new ArrayList<>();
    for (PathConstraint condition : term.required()) {
      if (condition.path().equals(segment.paths().get(part))) {
        QueryCancellation.check();
        conditions.add(condition.bounds(segment.orderOf(part), segment.shapes().get(part)));
      }
    }
    return conditions;
  }

  boolean isBounded(int part) {
    return !bounds.get(part).containsAll(segment.shapes().get(part).domain());
  }

  /** Returns the number of leading parts that accept only single values. */
  int pointParts() {
    int part = 0;
    while (part < bounds.size() && bounds.get(part).hasOnlyPoints()) {
      part++;
    }
    return part;
  }

  /** Returns true if the scan may have to read keys that it does not accept. */
  boolean skipsKeys() {
    for (int part = pointParts() + 1; part < bounds.size(); part++) {
      if (isBounded(part)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a scan that also accepts the keys that this scan skips. */
  IndexScan withoutSkipping() {
    if (!skipsKeys()) {
      return this;
    }
    List<KeyRanges> wider = new ArrayList<>(bounds);
    for (int part = pointParts() + 1; part < bounds.size(); part++) {
      wider.set(part, segment.shapes().get(part).domain());
    }
    return new IndexScan(segment, wider, false);
  }

  /** Returns true if the scan can accept several keys of one document. */
  boolean hasDuplicates() {
    for (int part = 0; part < bounds.size(); part++) {
      if (segment.shapes().get(part).isMultikey() && !bounds.get(part).isPoint()) {
        return true;
      }
    }
    return false;
  }

  /** Returns one scan for each range of a part. */
  List<IndexScan> split(int part) {
    List<IndexScan> scans = new ArrayList<>();
    for (KeyRange range : bounds.get(part).ranges()) {
      scans.add(withBounds(part, KeyRanges.of(range)));
    }
    return scans;
  }

  /** Returns a scan that accepts only some of the values of a part. */
  IndexScan withBounds(int part, KeyRanges values) {
    List<KeyRanges> narrower = new ArrayList<>(bounds);
    narrower.set(part, values);
    return new IndexScan(segment, narrower, isExact);
  }

  boolean accepts(byte[] key, int firstPart) {
    for (int part = firstPart; part < bounds.size(); part++) {
      if (!bounds.get(part).contains(segment.part(key, part))) {
        return false;
      }
    }
    return true;
  }
}
