package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Records the rights with which each document was last published. A member log changes at once, but
 * its documents are reevaluated in later tasks, and the log may change again in the meantime. A
 * transition lasts from the first change until the last reevaluation has ended. Must be used only
 * on the engine thread.
 */
public final class RightsTransition {
  private final RightsSnapshot initial;
  private final Map<DocumentId, RightsSnapshot> published = new HashMap<>();
  private Optional<Interrupted> interrupted = Optional.empty();
  private int runningScans;
  private boolean needsScan;
  private MemberState lastScanned;

  /** The rights from before a restart, for the documents that have not changed since the log. */
  private record Interrupted(RightsSnapshot rights, DocumentRows rows, long logChange) {
    boolean appliesTo(DocumentId document) {
      return lastChangeOf(rows, document) < logChange;
    }
  }

  RightsTransition(RightsSnapshot initial) {
    this.initial = initial;
    this.lastScanned = initial.state;
  }

  /** Returns the rights with which a document was last published. */
  public RightsSnapshot publishedRights(DocumentId document) {
    RightsSnapshot found = published.get(document);
    return found != null
        ? found
        : interrupted
            .filter(one -> one.appliesTo(document))
            .map(Interrupted::rights)
            .orElse(initial);
  }

  /**
   * Continues the transition that a restart has interrupted. A commit or a reevaluation after the
   * last entry of the log has already used the current rights.
   *
   * @param log the document of the member log
   */
  public void resume(MemberState earlier, DocumentRows rows, DocumentId log) {
    RightsSnapshot former = new RightsSnapshot(earlier, initial.keys);
    interrupted = Optional.of(new Interrupted(former, rows, lastChangeOf(rows, log)));
  }

  private static long lastChangeOf(DocumentRows rows, DocumentId document) {
    return rows.entry(document).map(DocumentRows.Entry::lastChange).orElse(0L);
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
