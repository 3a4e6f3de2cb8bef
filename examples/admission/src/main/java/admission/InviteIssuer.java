package admission;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Admits the devices of the authenticated accounts on a guest list. Each account is one member,
 * whose name is the account.
 */
public final class InviteIssuer {
  private static final Duration INVITE_LIFETIME = Duration.ofMinutes(10);

  private final Database database;
  private final Map<String, Role> guests;

  /**
   * Creates an issuer.
   *
   * @param database a database in which this device may invite members
   * @param guests the role of each expected account
   */
  public InviteIssuer(Database database, Map<String, Role> guests) {
    this.database = database;
    this.guests = new HashMap<>(guests);
  }

  /**
   * Returns an invite for one device of an account.
   *
   * @throws SecurityException if the account is not on the guest list, or is disabled
   */
  public synchronized Invite admit(String account) {
    Role role = guests.get(account);
    if (role == null) {
      throw new SecurityException("the guest list does not contain " + account);
    }
    Optional<Duration> lifetime = Optional.of(INVITE_LIFETIME);
    Optional<Member> member = findMember(account);
    if (member.isEmpty()) {
      return database
          .members()
          .invite(InviteTerms.of(role).withName(account).withExpires(lifetime));
    }
    if (member.get().role().isEmpty()) {
      throw new SecurityException("the account " + account + " is disabled");
    }
    return database.members().inviteDevice(member.get().id(), lifetime);
  }

  /**
   * Removes all devices and open invites of an account, and refuses its later sign-ins. The removal
   * does not wait for a sync, so it revokes the writes that this device has not received. {@code
   * watchProblems} reports such writes.
   */
  public synchronized void disable(String account) {
    guests.remove(account);
    findMember(account).ifPresent(member -> database.members().revoke(member.id()));
  }

  /**
   * Finds a member by name. Every invite must have a name, because a member without a name chooses
   * its own.
   */
  private Optional<Member> findMember(String account) {
    return database.members().list().stream().filter(one -> one.name().equals(account)).findFirst();
  }
}
