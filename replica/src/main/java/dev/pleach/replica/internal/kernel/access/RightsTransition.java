package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.MemberState;
import java.util.HashMap;
import java.util.Map;

/**
 * Records the rights with which each document was last published. A member log changes at once, but
 * its documents are reevaluated in later tasks, and the log may change again in the meantime. A
 * transition lasts from the first change until the last reevaluation has ended. Must be used only
 * on the engine thread.
 */
public final class RightsTransition {
  private final RightsSnapshot initial;
  private final Map<ScopeId, Published> scopes = new HashMap<>();
  private int runningScans;
  private boolean needsScan;
  private MemberState lastScanned;

  /** The rights of some documents of a scope, and of all its other documents. */
  private record Published(Map<DocumentId, RightsSnapshot> documents, RightsSnapshot others) {
    Published(RightsSnapshot all) {
      this(new HashMap<>(), all);
    }
  }

  RightsTransition(RightsSnapshot initial) {
    this.initial = initial;
    this.lastScanned = initial.state;
  }

  /** Returns the rights with which a document was last published. */
  public RightsSnapshot publishedRights(DocumentName name) {
    Published scope = scopes.get(name.scope());
    return scope == null ? initial : scope.documents.getOrDefault(name.documentId(), scope.others);
  }

  /** Records that a document was published with the given rights. */
  public void advance(DocumentName name, RightsSnapshot rights) {
    scopes
        .computeIfAbsent(name.scope(), _ -> new Published(initial))
        .documents
        .put(name.documentId(), rights);
  }

  /** Gives the rights to all documents of a scope that has no subscriber. */
  public void advance(ScopeId scope, RightsSnapshot rights) {
    scopes.put(scope, new Published(rights));
  }

  void onLogChanged() {
    needsScan = true;
  }

  /**
   * Records that the scans for a state of the log are starting, and returns the state of the
   * previous scans.
   */
  public MemberState onScansStarting(MemberState current) {
    MemberState previous = lastScanned;
    lastScanned = current;
    needsScan = false;
    return previous;
  }

  void retain() {
    runningScans++;
  }

  /** Returns true if the transition is over. */
  boolean release() {
    return --runningScans == 0 && !needsScan;
  }
}
