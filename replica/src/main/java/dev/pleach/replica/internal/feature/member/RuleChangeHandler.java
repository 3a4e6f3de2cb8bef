package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.ApplicationWarnings;
import dev.pleach.replica.internal.MemberRule;
import dev.pleach.replica.internal.kernel.access.LaterRules;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.RuleRecords;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.event.MemberLogListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.ScopeListener;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.BlockDigests;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Applies the consequences of changed rules. Documents are merged again if their blocks name a rule
 * change that has lost or regained its effect, or if a change starts or ceases to bind the blocks.
 *
 * <p>A state record named {@code rules/}, the id of the log's scope, {@code /} and the id of a
 * scope contains the digests of the extensions for which that work is complete. Must be used only
 * on the engine thread, except for {@link #idPrefix}.
 */
public final class RuleChangeHandler implements MemberLogListener, ScopeListener {
  private static final ApplicationWarnings WARNINGS =
      ApplicationWarnings.of(RuleChangeHandler.class);
  private static final int ID_BYTES = 32;
  private static final int PAGE_SIZE = 64;

  private final LocalStore local;
  private final Scopes scopes;
  private final DocumentCache documents;
  private final ReplicaEvents events;
  private final Consumer<List<DocumentId>> reevaluate;
  private final JobRunner.Handle job;
  private final Map<DatabaseId, Map<ScopeId, String>> idPrefixes = new ConcurrentHashMap<>();

  /** The extensions of each scope that the finished and pending scans cover. */
  private final Map<DatabaseId, Map<ScopeId, Set<Cid>>> covered = new HashMap<>();

  private final Deque<Scan> scans = new ArrayDeque<>();
  private byte[] position = new byte[0];

  private record Scan(LocalMemberLog log, ScopeId scope, Set<Cid> before, Set<Cid> now) {
    boolean isChangedAt(List<Cid> heads) {
      return log.log().knows(heads)
          && log.log().at(heads).extensions(Extension.Type.RULES).stream()
              .anyMatch(one -> before.contains(one.entry()) != now.contains(one.entry()));
    }
  }

  public RuleChangeHandler(
      JobRunner jobs,
      LocalStore local,
      Scopes scopes,
      DocumentCache documents,
      ReplicaEvents events,
      Consumer<List<DocumentId>> reevaluate) {
    this.local = local;
    this.scopes = scopes;
    this.documents = documents;
    this.events = events;
    this.reevaluate = reevaluate;
    this.job = jobs.register(JobRunner.Policy.RETRYING, this::step);
  }

  /** Returns the prefix of generated ids in a scope, which may be empty. Thread-safe. */
  public String idPrefix(DatabaseId database, ScopeId scope) {
    return idPrefixes.getOrDefault(database, Map.of()).getOrDefault(scope, "");
  }

  public void reportOtherWriteRule(ScopeId scope) {
    WARNINGS.warn("scope " + scope + ": " + ScopeAccess.OTHER_WRITE_RULE);
    events.report(
        new Problem(
            Problem.Kind.WRITE_RULE_DIFFERS,
            Optional.empty(),
            Direction.BOTH,
            Optional.of(scope),
            Optional.empty(),
            ScopeAccess.OTHER_WRITE_RULE,
            Optional.empty(),
            1));
  }

  /**
   * Sets the write rule of a scope. Clears the document cache, whose states were merged without the
   * rule.
   */
  public void setWriteRule(ScopeId scope, MemberRule rule) {
    scopes.require(scope);
    scopes.access(scope).setWriteRule(rule);
    documents.evictAll();
  }

  @Override
  public void scopeJoined(ScopeId scope) {
    scopes
        .find(scope)
        .flatMap(ScopeMembership::closedDatabase)
        .filter(database -> covered.getOrDefault(database, Map.of()).containsKey(scope))
        .ifPresent(this::memberLogChanged);
  }

  @Override
  public void memberLogChanged(DatabaseId database) {
    LocalMemberLog log = scopes.logs().log(database);
    RuleRecords records = RuleRecords.of(log.state());
    idPrefixes.put(database, Map.copyOf(records.idPrefixes(log)));
    Map<ScopeId, Set<Cid>> known = covered.computeIfAbsent(database, _ -> readRecords(log));
    records.scopes().forEach(scope -> known.putIfAbsent(scope, Set.of()));
    for (Map.Entry<ScopeId, Set<Cid>> entry : known.entrySet()) {
      Set<Cid> now = records.extensionsOf(entry.getKey());
      if (!now.equals(entry.getValue()) && scopes.find(entry.getKey()).isPresent()) {
        log.beginScan();
        scans.add(new Scan(log, entry.getKey(), entry.getValue(), now));
        entry.setValue(now);
      }
    }
    if (!scans.isEmpty()) {
      job.start();
    }
  }

  private static String recordPrefix(LocalMemberLog log) {
    return StoreSchema.Records.EVALUATED_RULES + log.name().scope().hex() + "/";
  }

  private Map<ScopeId, Set<Cid>> readRecords(LocalMemberLog log) {
    Map<ScopeId, Set<Cid>> found = new TreeMap<>();
    String prefix = recordPrefix(log);
    local
        .store()
        .states()
        .forEach(
            prefix,
            (name, bytes) -> {
              Set<Cid> extensions = new HashSet<>(BlockDigests.decode(bytes, 0));
              found.put(ScopeId.parse(name.substring(prefix.length())), extensions);
            });
    return found;
  }

  private boolean step() {
    Scan scan = scans.peek();
    if (scan == null) {
      return false;
    }
    if (scopes.find(scan.scope()).isEmpty()) {
      // The scan is repeated when the scope is joined again.
      Objects.requireNonNull(covered.get(scan.log().database())).put(scan.scope(), scan.before());
      scans.stream()
          .filter(one -> one.scope().equals(scan.scope()))
          .forEach(one -> one.log().endScan());
      scans.removeIf(one -> one.scope().equals(scan.scope()));
      position = new byte[0];
      return !scans.isEmpty();
    }
    List<DocumentId> page = local.rows().pageOfScope(scan.scope(), position, PAGE_SIZE);
    List<DocumentId> affected =
        page.stream().filter(document -> isAffected(scan, document)).toList();
    if (!affected.isEmpty()) {
      reevaluate.accept(affected);
      affected.forEach(document -> reportForbiddenLocalWrites(scan.scope(), document));
    }
    if (page.size() == PAGE_SIZE) {
      position = Arrays.copyOf(page.get(PAGE_SIZE - 1).bytes(), ID_BYTES + 1);
      return true;
    }
    ByteBuffer digests = ByteBuffer.allocate(ID_BYTES * scan.now().size());
    scan.now().forEach(extension -> digests.put(extension.digest().bytes()));
    local
        .store()
        .commit(
            Batch.ofStates(
                List.of(
                    StateRecord.put(
                        recordPrefix(scan.log()) + scan.scope().hex(), digests.array()))));
    position = new byte[0];
    scans.remove().log().endScan();
    return !scans.isEmpty();
  }

  private void reportForbiddenLocalWrites(ScopeId scope, DocumentId document) {
    ScopeAccess access = scopes.access(scope);
    if (local.rows().tips(document).stream()
        .map(Tip::author)
        .anyMatch(one -> access.isLocalAuthor(one) && access.violatesLaterRule(document, one))) {
      String message =
          "changes of this device have no effect because they violate a rule that an admin has set"
              + " in the meantime; an admin can accept the changes";
      events.report(
          Problem.of(Problem.Kind.WRITES_UNCOUNTED, message).withDocument(scope, document));
    }
  }

  private boolean isAffected(Scan scan, DocumentId document) {
    Set<List<Cid>> states = new HashSet<>();
    LaterRules later = scopes.access(scan.scope()).laterRules().orElseThrow();
    try {
      // The listings of an entry that has lost its effect are unknown.
      if (!scan.now().containsAll(scan.before())
          || later.bindsAny(document, _ -> true, scan.before()::contains)
          || later.bindsAny(document, _ -> true, scan.now()::contains)) {
        return true;
      }
      local
          .blocks()
          .forEachPage(
              document, page -> page.forEach(block -> states.add(block.fields().authority())));
    } catch (CorruptDataException e) {
      local.corruption().reportSuspect(document, e);
      return false; // The repair merges the document again.
    }
    return states.stream().anyMatch(scan::isChangedAt);
  }
}
