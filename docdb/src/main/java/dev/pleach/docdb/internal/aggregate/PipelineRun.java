package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.limit.Reservation;
import java.time.DateTimeException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Pushes rows through stages, and reads only as much input as the next result needs. Not
 * thread-safe.
 */
final class PipelineRun implements Iterator<Row> {
  private static final MemoryUse MEMORY_USE =
      new MemoryUse(
          "the output of $unwind for one document", "unwind shorter lists, add $limit or $group");

  private final List<StageExecutor.Run> runs = new ArrayList<>();
  private final Deque<Row> results = new ArrayDeque<>();
  private final List<Reservation> stageMemory = new ArrayList<>();
  private final Reservation rowsInProgress = Reservation.current().rowsInProgress();
  private BufferMemory resultMemory = BufferMemory.growing(MEMORY_USE);
  private boolean isCollecting;

  /** The size of {@link #rowsInProgress} when the first of the results arrived. */
  private long bytesAtFirstResult;

  /** The number of leading stages whose buffers have been discarded. */
  private int released;

  /** The index of the stage that receives {@link #pending}. All earlier stages have ended. */
  private int position;

  private Iterator<Row> pending;

  PipelineRun(List<StageExecutor> stages, Iterator<Row> input, Sources sources) {
    pending = input;
    runs.add(StageExecutor.Run.streaming(this::addResult));
    stageMemory.add(Reservation.current().child());
    for (int i = stages.size() - 1; i >= 0; i--) {
      StageExecutor stage = stages.get(i);
      StageExecutor.Run next = runs.get(0);
      stageMemory.add(0, Reservation.current().child());
      runs.add(0, stageMemory.get(0).run(() -> stage.start(row -> pass(row, next), sources)));
    }
  }

  /** Prepares this run for {@link #toList}, which retains all results. */
  PipelineRun collecting(MemoryUse use) {
    isCollecting = true;
    resultMemory = BufferMemory.growing(use);
    return this;
  }

  private void pass(Row row, StageExecutor.Run stage) {
    QueryCancellation.check();
    long before = rowsInProgress.bytes();
    stage.input().accept(row);
    rowsInProgress.shrinkTo(before);
  }

  private void addResult(Row row) {
    if (isCollecting || !results.isEmpty()) {
      resultMemory.retain(row);
    } else {
      bytesAtFirstResult = rowsInProgress.bytes(); // A single result needs no measurement.
    }
    results.add(row);
  }

  /** Adds an input row. This method must not be called after the first result was requested. */
  void push(Row row) {
    skipCompletedStages();
    if (position == 0) {
      pass(row, runs.get(0));
    }
  }

  @Override
  public boolean hasNext() {
    if (results.isEmpty()) {
      resultMemory.clear();
      bytesAtFirstResult = 0;
      advance();
      resultMemory.add(Math.max(0, bytesAtFirstResult - rowsInProgress.bytes()));
    }
    return !results.isEmpty();
  }

  private void advance() {
    try {
      while ((isCollecting || results.isEmpty()) && position < runs.size()) {
        skipCompletedStages();
        if (pending.hasNext()) {
          pass(pending.next(), runs.get(position));
        } else {
          endInputOf(position);
        }
      }
    } catch (ArithmeticException | DateTimeException e) {
      throw new InvalidQueryException("a stage cannot compute its result: " + e.getMessage());
    }
  }

  /** Discards the stages before a stage, and continues with the remaining output of the stage. */
  private void endInputOf(int stage) {
    pending = Collections.emptyIterator();
    for (; released < stage; released++) {
      runs.set(released, StageExecutor.Run.streaming(_ -> {}));
      stageMemory.get(released).close();
    }
    position = stage + 1;
    pending = stageMemory.get(stage).run(runs.get(stage).remaining());
  }

  private void skipCompletedStages() {
    for (int i = position; i < runs.size(); i++) {
      if (runs.get(i).isComplete().getAsBoolean()) {
        endInputOf(i);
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

  /** Returns all results of a {@linkplain #collecting collecting} run as a list. */
  Value toList() {
    advance();
    return Value.of(results.stream().map(Row::value).toList());
  }
}
