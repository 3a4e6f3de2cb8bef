package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.replica.Conviction;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs forks, in which an author has two blocks with the same sequence number in one
 * document. A fork arises if a device was restored from a backup, or if two devices use the same
 * key. All blocks of a fork take effect, so this class is only informational. Must be used only on
 * the engine thread.
 */
public final class ForkTracker {
  private static final Logger LOG = LoggerFactory.getLogger(ForkTracker.class);

  /**
   * The maximum number of authors that are logged. An untrusted peer can generate any number of
   * keys.
   */
  private static final int LOGGED_AUTHORS_MAX = 1_024;

  private final DocumentRows rows;
  private final Set<AuthorId> loggedAuthors = new HashSet<>();
  private int count;

  public ForkTracker(DocumentRows rows) {
    this.rows = rows;
    rows.forEachForked(_ -> count++);
  }

  public int count() {
    return count;
  }

  public List<Conviction> all() {
    List<Conviction> all = new ArrayList<>();
    rows.forEachForked(all::add);
    return all;
  }

  /** Counts forks that have become durable, and logs each author once. */
  void recordForks(Collection<Conviction> newForks) {
    count += newForks.size();
    for (Conviction fork : newForks) {
      if (loggedAuthors.size() < LOGGED_AUTHORS_MAX && loggedAuthors.add(fork.author())) {
        LOG.warn(
            "author {} has written on two branches of {}: its device was restored from a"
                + " backup, or two devices have its key; both branches take effect",
            fork.author().hex(),
            fork.document().hex());
      }
    }
  }
}
