package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Replicator;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the invite links of a web page, which other peers cannot dial. An invite lists the peers
 * that are known to have its database. While there are no such peers, the link lists the peers of
 * the page's replicators instead.
 */
final class Links {
  private static final Logger LOG = LoggerFactory.getLogger(Links.class);

  /** The maximum number of addresses, as in other invites. */
  private static final int ADDRESSES_MAX = 6;

  private final Pleach pleach;
  private final Meetings meetings;

  Links(Pleach pleach, Meetings meetings) {
    this.pleach = pleach;
    this.meetings = meetings;
  }

  Value of(Invite invite) {
    if (!invite.peers().isEmpty()) {
      return Value.of(invite.link());
    }
    List<Replicator> known = pleach.replica().status().toCompletableFuture().join().replicators();
    if (!meetings.hasPlace() && known.stream().allMatch(Replicator::isConnected)) {
      LOG.warn(
          "no peer of this page has the database yet: a device that joins by this link"
              + " receives nothing until a node has joined the database too; see \"Sharing\" in"
              + " the package's README");
    }
    List<PeerAddress> peers =
        known.stream()
            .sorted(Comparator.comparingLong(Replicator::failures))
            .limit(ADDRESSES_MAX)
            .map(Links::named)
            .toList();
    return Value.of(
        new Invite(invite.database(), peers, invite.signals(), invite.topic(), invite.secret())
            .link());
  }

  /**
   * Returns the replicator's address with its peer id. A node that joins by the link uses the id to
   * recognize its own address.
   */
  private static PeerAddress named(Replicator duty) {
    String text = duty.address().text();
    String id = duty.peer().map(peer -> "/p2p/" + peer).orElse("");
    return text.endsWith(id) ? duty.address() : new PeerAddress(text + id);
  }
}
