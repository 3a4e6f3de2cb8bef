package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.member.internal.MemberState;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Records the rights with which each document was last published. A member log changes at once, but
 * its documents are reevaluated in later tasks, and the log may change again in the meantime. A
 * transition lasts from the first change until the last reevaluation has ended. Must be used only
 * on the engine thread.
 */
public final class RightsTransition {
  private final RightsSnapshot initial;
  private final Map<DocumentId, RightsSnapshot> published = new HashMap<>();
  private Function<DocumentId, RightsSnapshot> atStart;
  private int runningScans;
  private boolean needsScan;
  private MemberState lastScanned;

  RightsTransition(RightsSnapshot initial) {
    this.initial = initial;
    this.atStart = _ -> initial;
    this.lastScanned = initial.state;
  }

  /** Returns the rights with which a document was last published. */
  public RightsSnapshot publishedRights(DocumentId document) {
    RightsSnapshot found = published.get(document);
    return found == null ? atStart.apply(document) : found;
  }

  /**
   * Continues the transition that a restart has interrupted.
   *
   * @param isUnchanged returns true for a document that still has the rights of the earlier state
   */
  public void resume(MemberState earlier, Predicate<DocumentId> isUnchanged) {
    RightsSnapshot former = new RightsSnapshot(earlier, initial.keys);
    atStart = document -> isUnchanged.test(document) ? former : initial;
  }

  /** Records that a document was published with the given rights. */
  public void advance(DocumentId document, RightsSnapshot rights) {
    published.put(document, rights);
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
