package dev.pleach.docdb.internal.aggregate;

import dev.pleach.docdb.internal.expression.QueryContext;
import java.util.List;

/** A stage that is compiled again for each run, with the collation and variables of that run. */
public interface StageDefinition {
  /** Returns the executors of this stage. A stage such as $sortByCount consists of several. */
  List<StageExecutor> bind(QueryContext context);
}
