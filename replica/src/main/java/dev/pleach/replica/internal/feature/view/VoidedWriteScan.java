package dev.pleach.replica.internal.feature.view;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.Position;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.ApplicationWarnings;
import dev.pleach.replica.internal.PrimaryViewFunction;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the documents of a scope in which a new write rule voids earlier writes. The former rule
 * is gone, but the rows of the primary view still show its result, so the scan runs before that
 * view is rebuilt. Must be used only on the engine thread.
 */
final class VoidedWriteScan {
  private static final Logger LOG = LoggerFactory.getLogger(VoidedWriteScan.class);
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(VoidedWriteScan.class);

  /** A step reads the whole history of each document. */
  private static final int PAGE_SIZE = 32;

  private final OpenView view;
  private final PrimaryViewFunction function;
  private final Position formerPosition;
  private final HistoryReader histories;
  private final LocalStore local;
  private final ViewUpdater updater;
  private final ReplicaEvents events;

  private byte[] from = new byte[0];
  private long count;
  private Optional<Example> example = Optional.empty();

  private record Example(DocumentId document, String description) {}

  /**
   * Creates a scan.
   *
   * @param formerPosition the position up to which the former rows were written
   */
  VoidedWriteScan(
      OpenView view,
      PrimaryViewFunction function,
      Position formerPosition,
      HistoryReader histories,
      ViewUpdater updater,
      ReplicaEvents events) {
    this.view = view;
    this.function = function;
    this.formerPosition = formerPosition;
    this.histories = histories;
    this.local = histories.local();
    this.updater = updater;
    this.events = events;
  }

  /** Checks the next documents. Returns false after the last step, which reports the result. */
  boolean step() {
    List<DocumentId> page = local.rows().pageOfScope(view.scope, from, PAGE_SIZE);
    for (DocumentId document : page) {
      try {
        if (hasLostWrite(document)) {
          example = example.or(() -> Optional.of(new Example(document, describe(document))));
          count++;
        }
      } catch (RuntimeException e) { // The rebuild reads the document too, and handles the failure.
        LOG.debug("the former state of document {} cannot be compared", document, e);
      }
    }
    Optional<byte[]> next = RowKeys.afterPage(page, PAGE_SIZE);
    if (next.isPresent()) {
      from = next.get();
    } else {
      example.ifPresent(this::report);
    }
    return next.isPresent();
  }

  private boolean hasLostWrite(DocumentId document) {
    ScopeAccess access = histories.access(view.scope);
    List<Block> history = local.blocks().history(document);
    if (!access.violatesWriteRule(history, false)) {
      return false;
    }
    Optional<byte[]> before = view.table().firstValueOf(document);
    if (!before.map(function::containsDocument).orElse(true)
        || new ChangeLog(local.store().indexes()).hasChangedSince(formerPosition, document)) {
      // Without a row to compare, only the member log tells whether a write is older than the rule.
      return access.violatesWriteRule(history, true);
    }
    return !Arrays.equals(before.orElse(null), deriveValue(document).orElse(null));
  }

  private Optional<byte[]> deriveValue(DocumentId document) {
    List<byte[]> values = new ArrayList<>();
    updater
        .read(view, document)
        .filter(DocumentSnapshot::exists)
        .ifPresent(
            state ->
                function.derive(
                    document,
                    state,
                    () -> histories.read(document),
                    (_, value) -> values.add(value)));
    return values.stream().findFirst();
  }

  private String describe(DocumentId document) {
    return function.describe(document, histories.read(document));
  }

  private void report(Example first) {
    String message =
        "the write rule of this device forbids earlier writes, which have lost their effect in "
            + (count == 1 ? "" : count + " documents, such as ")
            + first.description()
            + ". A write rule also applies to the past. The writes are still stored, and Pleach.diagnose"
            + " lists the writes. To restore the writes, allow them in a higher version of the rule; to"
            + " restrict only future writes, use setRules";
    WARNINGS.warn(message);
    Problem.Kind kind = Problem.Kind.WRITES_VOIDED_BY_RULE;
    events.reportOngoing(
        List.of(kind, view.scope),
        Problem.of(kind, message).withDocument(view.scope, first.document()).withCount(count),
        Duration.ZERO);
  }
}
