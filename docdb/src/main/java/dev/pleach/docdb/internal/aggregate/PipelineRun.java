package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.Row;
import java.time.DateTimeException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Pushes rows through stages, and reads only as much input as the next result needs. Not
 * thread-safe.
 */
final class PipelineRun implements Iterator<Row> {
  private final List<StageExecutor.Run> runs = new ArrayList<>();
  private final Deque<Row> results = new ArrayDeque<>();

  /** The index of the stage that receives {@link #pending}. All earlier stages have ended. */
  private int position;

  private Iterator<Row> pending;

  PipelineRun(List<StageExecutor> stages, Iterator<Row> input, Sources sources) {
    pending = input;
    runs.add(StageExecutor.Run.streaming(results::add));
    for (int i = stages.size() - 1; i >= 0; i--) {
      runs.add(0, stages.get(i).start(runs.get(0).input(), sources));
    }
  }

  /** Adds an input row. This method must not be called after the first result was requested. */
  void push(Row row) {
    skipCompletedStages();
    if (position == 0) {
      runs.get(0).input().accept(row);
    }
  }

  @Override
  public boolean hasNext() {
    try {
      while (results.isEmpty() && position < runs.size()) {
        skipCompletedStages();
        if (pending.hasNext()) {
          runs.get(position).input().accept(pending.next());
        } else {
          pending = runs.get(position++).remaining().get();
        }
      }
    } catch (ArithmeticException | DateTimeException e) {
      throw new InvalidQueryException("a stage cannot compute its result: " + e.getMessage());
    }
    return !results.isEmpty();
  }

  private void skipCompletedStages() {
    for (int i = position; i < runs.size(); i++) {
      if (runs.get(i).isComplete().getAsBoolean()) {
        pending = runs.get(i).remaining().get();
        position = i + 1;
      }
    }
  }

  @Override
  public Row next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return results.remove();
  }

  /** Returns the remaining results as a list. */
  Value toList() {
    List<Value> values = new ArrayList<>();
    forEachRemaining(row -> values.add(row.value()));
    return Value.of(values);
  }
}
