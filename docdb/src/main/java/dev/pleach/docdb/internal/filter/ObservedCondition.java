package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.List;
import java.util.Map;

/** Matches like another condition, and shows each tested document to an observer. */
public record ObservedCondition(Condition condition, Observer observer) implements Condition {
  /** Looks for documents that lack a path of the condition. Called on any thread. */
  public interface Observer {
    /** Receives a document that the condition has tested, and the result of the test. */
    void onTested(Condition condition, Value document, boolean isMatch);

    /**
     * Returns the paths for which the observer also wants some of the documents that an index
     * excludes. Only the first call returns any, because a watch repeats its query.
     */
    List<FieldPath> takeIndexedPaths();
  }

  @Override
  public boolean matches(Value root) {
    boolean isMatch = condition.matches(root);
    observer.onTested(condition, root, isMatch);
    return isMatch;
  }

  @Override
  public Map<FieldPath, Value> equalities() {
    return condition.equalities();
  }

  @Override
  public List<ElementCondition> elementConditions() {
    return condition.elementConditions();
  }

  @Override
  public boolean needsContext() {
    return condition.needsContext();
  }

  @Override
  public List<WordSearch> wordSearches() {
    return condition.wordSearches();
  }

  @Override
  public Condition withTextPaths(List<FieldPath> paths) {
    return new ObservedCondition(condition.withTextPaths(paths), observer);
  }

  @Override
  public Constraint constraint(boolean isNegated) {
    return condition.constraint(isNegated);
  }
}
