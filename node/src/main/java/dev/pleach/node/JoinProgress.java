package dev.pleach.node;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Watch;
import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.text.MemberWords;
import java.util.List;
import java.util.Optional;
import org.slf4j.event.Level;

/** Reports on standard error the progress of this device in joining a private database. */
final class JoinProgress {
  private final Members members;
  private final boolean isInvited;
  private String said = "";

  private JoinProgress(Members members, boolean isInvited) {
    this.members = members;
    this.isInvited = isInvited;
  }

  /**
   * Reports the current membership state, and then every change of the state until the node stops.
   */
  static void follow(Database database, Invite invite) {
    JoinProgress progress = new JoinProgress(database.members(), invite.secret().isPresent());
    Watch unused = progress.members.watch(progress::tell);
  }

  private synchronized void tell() {
    List<Member> all = members.list();
    Optional<String> trouble = members.trouble();
    boolean isJoining = isInvited && !all.isEmpty() && trouble.isEmpty();
    String news =
        all.stream()
            .filter(Member::isSelf)
            .filter(self -> trouble.isEmpty()) // the local log has the join first
            .findFirst()
            .map(JoinProgress::words)
            .orElseGet(() -> isJoining ? said : MemberWords.waiting(!all.isEmpty(), trouble));
    if (!news.equals(said)) {
      said = news;
      Log.say(Level.INFO, news);
    }
  }

  private static String words(Member self) {
    return self.role()
        .map(role -> "this device is a member and may " + MemberWords.rights(role))
        .orElse("the member that owns this device was removed from the database");
  }
}
