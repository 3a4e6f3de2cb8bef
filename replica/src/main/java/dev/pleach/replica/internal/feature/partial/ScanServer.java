package dev.pleach.replica.internal.feature.partial;

import static dev.pleach.replica.internal.feature.partial.ScanMessages.EMPTY;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Hex;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.kernel.commit.TransactionGate;
import dev.pleach.replica.internal.kernel.scope.ScopeCompleteness;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the scan requests of subscribers from the change log. Must be used only on the engine
 * thread.
 *
 * <p>A cursor contains the id of a run of the engine (8 bytes), the commit sequence number at the
 * time of the answer (8), and a position. A restored store uses sequence numbers again, so each run
 * stores the highest number in its cursors, and a cursor with a higher number starts again.
 */
final class ScanServer {
  private static final Logger LOG = LoggerFactory.getLogger(ScanServer.class);
  private static final String RUNS = StoreSchema.Records.SCAN_RUNS;
  private static final int RUNS_MAX = 1_000;
  private static final int HEADER_BYTES = 2 * Long.BYTES;

  /** The page size when the subsets have used up their memory. */
  private static final int SMALL_PAGE_SIZE = 16;

  private final LocalStore local;
  private final ScopeCompleteness completeness;
  private final TransactionGate gate;
  private final MergeContext context;
  private final SubsetServer subsets;

  ScanServer(
      LocalStore local,
      ScopeCompleteness completeness,
      TransactionGate gate,
      MergeContext context,
      SubsetServer subsets) {
    this.local = local;
    this.completeness = completeness;
    this.gate = gate;
    this.context = context;
    this.subsets = subsets;
  }

  /**
   * Answers a request without a page. Only a device that cannot read issues a cursor, and reports
   * the next change.
   */
  ScanMessages.Answer describe(ScopeView whole, Optional<PeerSubset> subset) {
    try {
      if (context.canRead(whole.id())) {
        return new ScanMessages.Answer(EMPTY, false, 0, 0, stateOf(whole));
      }
      if (!completeness.isComplete(whole.id())) {
        return refusal();
      }
      Value.ByteString end = issue(ChangeLog.positionAfter(currentCommit()));
      subset.ifPresent(open -> open.startFollowing(0));
      return new ScanMessages.Answer(end, true, 0, 0, stateOf(whole));
    } catch (StoreException e) {
      return refuse(e);
    }
  }

  /** Adds the page after a request's cursor to a subset, and describes the page. */
  ScanMessages.Answer addPage(ScopeView whole, ScanMessages.Request request, PeerSubset subset) {
    try {
      return completeness.isComplete(whole.id()) ? readPage(whole, request, subset) : refusal();
    } catch (StoreException e) {
      return refuse(e);
    }
  }

  private ScanMessages.Answer readPage(
      ScopeView whole, ScanMessages.Request request, PeerSubset subset) {
    int limit = local.thresholds().scanPageMax();
    int max = Math.min(request.max(), subsets.usage() < 1 ? limit : SMALL_PAGE_SIZE);
    ChangeLog log = new ChangeLog(local.store().indexes());
    Position start = positionOf(request.after());
    List<DocumentId> page = new ArrayList<>();
    Changes next = log.changes(whole.id(), start, max);
    Position end = next.next();
    while (!next.documents().isEmpty() && page.size() < max) {
      page.addAll(next.documents());
      end = next.next();
      next = log.changes(whole.id(), end, Math.max(1, max - page.size()));
    }
    boolean isLast = next.documents().isEmpty();
    // An unchanged cursor saves a write on both sides.
    boolean isUnchanged =
        end.equals(start) && Arrays.equals(runOf(request.after()), context.runId());
    Value.ByteString cursor = isUnchanged ? request.after() : issue(end);
    long total = whole.documentCount();
    long remaining = isLast ? page.size() : log.estimateCountAfter(whole.id(), start, total);
    subset.setPage(page);
    if (isLast) {
      subset.startFollowing(max);
    }
    return new ScanMessages.Answer(
        cursor, isLast, Math.max(0, total - remaining), total, stateOf(whole));
  }

  private static ScanMessages.Answer refuse(StoreException cause) {
    LOG.debug("the scan is answered when the subscriber asks again", cause);
    return refusal();
  }

  static ScanMessages.Answer refusal() {
    return new ScanMessages.Answer(EMPTY, false, 0, 0, new ScanMessages.State(EMPTY, EMPTY, EMPTY));
  }

  private ScanMessages.State stateOf(ScopeView whole) {
    ScopeId scope = whole.id();
    ByteBuffer digest =
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(whole.digest().high())
            .putLong(whole.digest().low());
    return new ScanMessages.State(
        context.missingKeys(scope).isEmpty() ? context.memberLog(scope) : EMPTY,
        gate.scopes().contains(scope) ? EMPTY : ScanMessages.bytes(digest.array()),
        context.canRead(scope) ? context.semantics(scope) : EMPTY);
  }

  private long currentCommit() {
    return CommitSequence.read(local.store().indexes()).current();
  }

  private Value.ByteString issue(Position position) {
    byte[] run = context.runId();
    long current = currentCommit();
    byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(current).array();
    Optional<Long> highest = highestNumberOf(run);
    if (highest.orElse(-1L) < current) {
      List<StateRecord> records = new ArrayList<>(highest.isEmpty() ? oldestRuns() : List.of());
      records.add(StateRecord.put(RUNS + Hex.format(run), number));
      local.store().commit(Batch.ofStates(records));
    }
    return ScanMessages.bytes(RowKeys.concat(run, number, position.bytes()));
  }

  /** Returns the deletions that make room for a further run. */
  private List<StateRecord> oldestRuns() {
    Map<String, Long> runs = new TreeMap<>();
    local
        .store()
        .states()
        .forEach(RUNS, (name, value) -> runs.put(name, ByteBuffer.wrap(value).getLong()));
    return runs.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .limit(Math.max(0, runs.size() + 1 - RUNS_MAX))
        .map(run -> StateRecord.delete(run.getKey()))
        .toList();
  }

  private Optional<Long> highestNumberOf(byte[] run) {
    return local
        .store()
        .states()
        .get(RUNS + Hex.format(run))
        .map(value -> ByteBuffer.wrap(value).getLong());
  }

  private static byte[] runOf(Value.ByteString cursor) {
    return Arrays.copyOf(cursor.bytes(), Long.BYTES);
  }

  private Position positionOf(Value.ByteString cursor) {
    byte[] bytes = cursor.bytes();
    boolean isValid =
        bytes.length > HEADER_BYTES
            && highestNumberOf(runOf(cursor))
                .filter(highest -> ByteBuffer.wrap(bytes).getLong(Long.BYTES) <= highest)
                .isPresent();
    return isValid
        ? Position.of(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length))
        : Position.START;
  }
}
