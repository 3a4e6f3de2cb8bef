package dev.pleach.replica.internal.view;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.Position;
import dev.pleach.replica.ViewFunction;
import dev.pleach.replica.ViewOfView;
import dev.pleach.replica.ViewRow;
import dev.pleach.replica.internal.view.ViewRecord.Stage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A view that is open. Rows that the disk has damaged cannot be deleted, so it is made anew in
 * another place of the table then. For the engine's lane, but for {@link #read}.
 */
public final class OpenView {
  private static final Logger LOG = LoggerFactory.getLogger(OpenView.class);

  final ScopeId scope;
  final String name;
  private final int version;
  private final ViewFunction function;
  private final IndexStore indexes;
  private final Consumer<ViewTable> whenDamaged;
  private int renewals;
  private volatile ViewTable table;
  private volatile CompletableFuture<OpenView> caughtUp = new CompletableFuture<>();

  /** Documents that were taken in and not written yet, their rows, and the position behind. */
  final Set<DocumentId> taken = new HashSet<>();

  final List<IndexRow> rows = new ArrayList<>();
  Optional<Position> ahead = Optional.empty();

  /**
   * Opens the rows.
   *
   * @param renewals how often the view was made anew for damage
   * @param whenDamaged is told by any thread which rows cannot be read
   */
  OpenView(
      ScopeId scope,
      String name,
      int version,
      ViewFunction function,
      IndexStore indexes,
      int renewals,
      Consumer<ViewTable> whenDamaged) {
    this.scope = scope;
    this.name = name;
    this.version = version;
    this.function = function;
    this.indexes = indexes;
    this.renewals = renewals;
    this.whenDamaged = whenDamaged;
    this.table = new ViewTable(indexes, name, renewals);
  }

  /** Completes once the view has caught up with its documents. */
  public CompletableFuture<OpenView> caughtUp() {
    return caughtUp;
  }

  boolean isCurrent() {
    return caughtUp.isDone() && !caughtUp.isCompletedExceptionally();
  }

  boolean isIn(ViewTable rows) {
    return table == rows;
  }

  /**
   * Reads rows, by any thread.
   *
   * @throws CorruptDataException if some were damaged; the view is made anew then, and until that
   *     is done nobody can read it
   */
  public <T> T read(Function<ViewTable, T> reader) {
    CompletableFuture<OpenView> ready = caughtUp;
    ViewTable now = table;
    if (!isCurrent()
        || ready != caughtUp) { // else these rows might be of a place that is being filled
      throw new CorruptDataException(
          "rows of " + name + " were damaged on disk and are made anew; try again in a moment");
    }
    try {
      return reader.apply(now);
    } catch (CorruptDataException e) {
      whenDamaged.accept(now);
      throw e;
    }
  }

  /** Begins again where nothing was written yet; nobody reads until it has caught up. */
  void renew() {
    caughtUp = new CompletableFuture<>();
    leavePlace();
  }

  /** Leaves rows behind that cannot be read, before anybody reads the view. */
  void leavePlace() {
    renewals++;
    table = new ViewTable(indexes, name, renewals);
    taken.clear();
    rows.clear();
    ahead = Optional.of(Position.START); // whatever is written of the place that is left
  }

  StateRecord at(Position position) {
    return record(Stage.FOLLOWING, position).put(name);
  }

  ViewRecord record(Stage stage, Position position) {
    return new ViewRecord(stage, renewals, ViewRecord.READING, version, position);
  }

  List<IndexRow> derive(
      DocumentId document, boolean isNew, DocumentSnapshot state, Supplier<List<Block>> history) {
    ViewTable.Rows derived = new ViewTable.Rows();
    try {
      if (state.exists()) {
        function.derive(document, state, history, derived::put);
      }
    } catch (RuntimeException | StackOverflowError e) {
      LOG.error("{} leaves out document {}", name, document, e);
      derived = new ViewTable.Rows();
    }
    return isNew ? table.put(document, derived) : table.replace(document, derived);
  }

  /** Returns the name of the view whose rows a new one can be filled from. */
  Optional<String> source() {
    return function instanceof ViewOfView own ? Optional.of(own.source()) : Optional.empty();
  }

  /** Returns the rows of a document that has had none; empty if its state is needed for them. */
  Optional<List<IndexRow>> deriveFrom(ViewRow source) {
    ViewTable.Rows derived = new ViewTable.Rows();
    try {
      return ((ViewOfView) function).deriveFrom(source, derived::put)
          ? Optional.of(table.put(source.document(), derived))
          : Optional.empty();
    } catch (RuntimeException | StackOverflowError e) {
      return Optional.empty(); // if the state fares no better, that is logged
    }
  }
}
