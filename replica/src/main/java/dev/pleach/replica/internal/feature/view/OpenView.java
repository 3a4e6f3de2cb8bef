package dev.pleach.replica.internal.feature.view;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.ViewFunction;
import dev.pleach.replica.ViewOfView;
import dev.pleach.replica.ViewRow;
import dev.pleach.replica.internal.ApplicationWarnings;
import dev.pleach.replica.internal.SnapshotViewFunction;
import dev.pleach.replica.internal.feature.view.ViewRecord.Stage;
import dev.pleach.replica.internal.kernel.commit.IndexMaintainer.PendingDocument;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import dev.pleach.replica.internal.kernel.store.ViewSizes;
import dev.pleach.replica.internal.kernel.store.ViewVersions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The in-memory state of an open view. Rows that are corrupt on disk cannot be deleted, so a
 * corrupt view is rebuilt under a different key prefix of the table.
 *
 * <p>Must be used only on the engine thread, except for {@link #read}.
 */
public final class OpenView {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(OpenView.class);

  private static final int RECENT_DOCUMENTS_MAX = 64;

  /**
   * The hash of the inputs of a document's rows. The rows are stored only if the heads are stored.
   */
  private record Inputs(Frontier heads, Digest hash) {}

  private final Map<DocumentId, Inputs> recentInputs = new HashMap<>();

  final ScopeId scope;
  final String name;
  private final int version;
  private final ViewFunction function;
  private final IndexStore indexes;
  private final StateStore states;
  private final ViewSizes sizes;
  private final ViewVersions versions;
  private final Consumer<ViewTable> onCorruption;
  private int rebuilds;
  private volatile ViewTable table;
  private volatile CompletableFuture<OpenView> caughtUp = new CompletableFuture<>();

  /**
   * The documents that were processed but not written yet. The next two fields contain their rows
   * and the position after them.
   */
  final Set<DocumentId> pendingDocuments = new HashSet<>();

  final List<IndexRow> rows = new ArrayList<>();
  Optional<Position> pendingPosition = Optional.empty();

  /**
   * True while a readable view may lack a reevaluation or a repair. Commits then keep the stored
   * position, from which a retry or a restart continues.
   */
  boolean needsRefresh;

  /**
   * Opens the rows of a view.
   *
   * @param rebuilds the number of times the view was rebuilt because of corruption
   * @param onCorruption receives the table whose rows cannot be read; may be called on any thread
   */
  OpenView(
      ScopeId scope,
      String name,
      int version,
      ViewFunction function,
      LogicalStore store,
      int rebuilds,
      Consumer<ViewTable> onCorruption) {
    this.scope = scope;
    this.name = name;
    this.version = version;
    this.function = function;
    this.indexes = store.indexes();
    this.states = store.states();
    this.sizes = store.viewSizes();
    this.versions = store.viewVersions();
    this.rebuilds = rebuilds;
    this.onCorruption = onCorruption;
    this.table = new ViewTable(indexes, name, rebuilds);
  }

  /** Returns a future that completes once the view has caught up with its documents. */
  public CompletableFuture<OpenView> caughtUp() {
    return caughtUp;
  }

  /** Returns the number of rows. Thread-safe. */
  public long size() {
    return read(rows -> sizes.size(rows.keyPrefix()));
  }

  public ViewVersions versions() {
    return versions;
  }

  /** Returns true if an open snapshot can read this view. Thread-safe. */
  public boolean hasSnapshots() {
    return versions.hasReaders(table.keyPrefix());
  }

  Position storedPosition() {
    return ViewRecord.find(states, name).map(ViewRecord::position).orElse(Position.START);
  }

  /** Returns the documents whose rows may be outdated because a refresh has failed. */
  public List<DocumentId> outdatedDocuments() {
    List<DocumentId> documents = new ArrayList<>();
    if (needsRefresh) {
      ChangeLog log = new ChangeLog(indexes);
      for (Changes page = log.changes(scope, storedPosition(), Changes.DOCUMENTS_MAX);
          !page.documents().isEmpty();
          page = log.changes(scope, page.next(), Changes.DOCUMENTS_MAX)) {
        documents.addAll(page.documents());
      }
    }
    return documents;
  }

  /** Makes the view readable. */
  void onCaughtUp() {
    if (function instanceof SnapshotViewFunction) {
      versions.add(
          scope, table.keyPrefix(), source().isEmpty(), values() == ViewTable.Values.UNIFORM);
    }
    caughtUp.complete(this);
  }

  /** Ends the snapshots of the view, and fails the callers that wait for the view. */
  void close(RuntimeException reason) {
    versions.remove(scope, table.keyPrefix());
    caughtUp.completeExceptionally(reason);
  }

  boolean isCurrent() {
    return caughtUp.isDone() && !caughtUp.isCompletedExceptionally();
  }

  ViewTable table() {
    return table;
  }

  boolean usesTable(ViewTable rows) {
    return table == rows;
  }

  /**
   * Reads rows. Thread-safe.
   *
   * @throws CorruptDataException if rows are corrupt; the view is then rebuilt, and cannot be read
   *     until the rebuild is complete
   */
  @SuppressWarnings("ReferenceEquality") // A later build replaces the future.
  public <T> T read(Function<ViewTable, T> reader) {
    CompletableFuture<OpenView> ready = caughtUp;
    ViewTable now = table;
    if (!isCurrent() || ready != caughtUp) { // the table may still be being filled
      throw new CorruptDataException(
          "rows of " + name + " were corrupt on disk and are being rebuilt; try again in a moment");
    }
    try {
      return reader.apply(now);
    } catch (CorruptDataException e) {
      onCorruption.accept(now);
      throw e;
    }
  }

  /**
   * Starts a rebuild under an unused key prefix. The view cannot be read until it has caught up.
   */
  void startRebuild() {
    caughtUp = new CompletableFuture<>();
    switchToNewPrefix();
  }

  /**
   * Switches to an unused key prefix and abandons the corrupt rows. Must be called while no reader
   * can use the view.
   */
  void switchToNewPrefix() {
    versions.remove(scope, table.keyPrefix());
    rebuilds++;
    forgetInputs();
    table = new ViewTable(indexes, name, rebuilds);
    pendingDocuments.clear();
    rows.clear();
    pendingPosition =
        Optional.of(Position.START); // overrides the position stored for the old prefix
  }

  /** Discards the rows and the position that wait to be written. */
  void clearPending() {
    pendingPosition = Optional.empty();
    pendingDocuments.clear();
    rows.clear();
  }

  StateRecord recordAt(Position position) {
    return record(Stage.FOLLOWING, position).put(name);
  }

  ViewRecord record(Stage stage, Position position) {
    return new ViewRecord(stage, rebuilds, StoreFormat.SEMANTICS_VERSION, version, position);
  }

  /** Must be called before rows are deleted. */
  void forgetInputs() {
    recentInputs.clear();
  }

  /**
   * Works like {@link #derive}, but skips a recently edited document whose inputs are unchanged.
   */
  List<IndexRow> update(PendingDocument one) {
    Optional<Digest> hash = one.heads().flatMap(_ -> hashInputs(one));
    if (hash.isEmpty()) {
      return derive(one.document(), one.isNew(), one.state(), one.history());
    }
    HeadMove heads = one.heads().orElseThrow();
    List<IndexRow> changes =
        new Inputs(heads.expected(), hash.get()).equals(recentInputs.get(one.document()))
            ? List.of()
            : derive(one.document(), one.isNew(), one.state(), one.history());
    if (recentInputs.size() >= RECENT_DOCUMENTS_MAX) {
      forgetInputs();
    }
    recentInputs.put(one.document(), new Inputs(heads.next(), hash.get()));
    return changes;
  }

  private Optional<Digest> hashInputs(PendingDocument one) {
    try {
      return function instanceof SnapshotViewFunction own
          ? own.hashInputs(one.document(), one.state(), one.history())
          : Optional.empty();
    } catch (RuntimeException | StackOverflowError _) {
      return Optional.empty(); // The failure is logged if deriving the rows fails too.
    }
  }

  List<IndexRow> derive(
      DocumentId document, boolean isNew, DocumentSnapshot state, Supplier<List<Block>> history) {
    recentInputs.remove(document);
    ViewTable.Rows derived = new ViewTable.Rows();
    try {
      if (state.exists()) {
        function.derive(document, state, history, derived::put);
      }
    } catch (RuntimeException | StackOverflowError e) {
      WARNINGS.error(name + " skips document " + document, e);
      derived = new ViewTable.Rows();
    }
    return isNew ? table.put(document, derived) : table.replace(document, derived, values());
  }

  private ViewTable.Values values() {
    if (function instanceof SnapshotViewFunction own && function instanceof ViewOfView) {
      return own.hasConstantValues() ? ViewTable.Values.CONSTANT : ViewTable.Values.UNIFORM;
    }
    return ViewTable.Values.ANY;
  }

  /** Returns the name of the view from whose rows this view can be filled, if there is one. */
  Optional<String> source() {
    return function instanceof ViewOfView own ? Optional.of(own.source()) : Optional.empty();
  }

  /**
   * Derives the rows of a document that has no rows yet from a row of the source view. Returns
   * empty if the document's state is needed.
   */
  Optional<List<IndexRow>> deriveFrom(ViewRow source) {
    ViewTable.Rows derived = new ViewTable.Rows();
    try {
      return ((ViewOfView) function).deriveFrom(source, derived::put)
          ? Optional.of(table.put(source.document(), derived))
          : Optional.empty();
    } catch (RuntimeException | StackOverflowError _) {
      return Optional.empty(); // logged if deriving from the state fails too
    }
  }
}
