package dev.pleach.docdb;

import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.Locale;

/** Implements {@link Sort}. Immutable and thread-safe. */
final class SortImpl implements Sort {
  private final SortOrder order;

  SortImpl(SortOrder order) {
    this.order = order;
  }

  @Override
  public Sort thenAscending(String path) {
    return then(new SortOrder.Key(FieldPath.parse(path), true));
  }

  @Override
  public Sort thenDescending(String path) {
    return then(new SortOrder.Key(FieldPath.parse(path), false));
  }

  @Override
  public Sort thenByTextScore() {
    return then(SortOrder.Key.SCORE);
  }

  private Sort then(SortOrder.Key key) {
    return new SortImpl(order.then(key));
  }

  @Override
  public Sort in(Locale language) {
    return new SortImpl(order.withCollation(Collation.of(language).strings()));
  }

  static SortOrder orderOf(Sort sort) {
    return switch (sort) {
      case SortImpl one -> one.order;
    };
  }
}
