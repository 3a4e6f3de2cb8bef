package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.List;
import java.util.Map;

/** Matches like a bound filter, but rejects a document for which an expression fails. */
public record TolerantCondition(Condition filter) implements Condition {
  @Override
  public boolean matches(Value root) {
    try {
      return filter.matches(root);
    } catch (InvalidQueryException _) {
      return false;
    }
  }

  @Override
  public Map<FieldPath, Value> equalities() {
    return filter.equalities();
  }

  @Override
  public List<ElementCondition> elementConditions() {
    return filter.elementConditions();
  }

  @Override
  public List<WordSearch> wordSearches() {
    return filter.wordSearches();
  }

  @Override
  public Constraint constraint(boolean isNegated) {
    return filter.constraint(isNegated);
  }
}
