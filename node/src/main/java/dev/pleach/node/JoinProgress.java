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

/** Says on standard error how this device gets on with joining a closed database. */
final class JoinProgress {
  private final Members members;
  private final boolean isInvited;
  private String said = "";

  private JoinProgress(Members members, boolean isInvited) {
    this.members = members;
    this.isInvited = isInvited;
  }

  /** Says what there is to say, now and whenever something changes, until the node ends. */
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
            .filter(self -> trouble.isEmpty()) // its own log knows the join first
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
        .orElse("this device's member was removed from the database");
  }
}
