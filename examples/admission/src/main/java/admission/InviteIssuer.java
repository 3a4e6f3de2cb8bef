package admission;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Issues one invite to a private database for each authenticated account on a guest list. */
public final class InviteIssuer {
  private static final Duration INVITE_LIFETIME = Duration.ofMinutes(10);

  private final Database database;
  private final Map<String, Role> guests;

  /** The accounts that have received an invite. A real application stores this set durably. */
  private final Set<String> admitted = new HashSet<>();

  /**
   * Creates an issuer.
   *
   * @param database a database in which this device may invite members
   * @param guests the role of each expected account
   */
  public InviteIssuer(Database database, Map<String, Role> guests) {
    this.database = database;
    this.guests = Map.copyOf(guests);
  }

  /**
   * Returns the invite for an account.
   *
   * @throws SecurityException if the account is not on the guest list, or has already received an
   *     invite
   */
  public synchronized Invite admit(String account) {
    Role role = guests.get(account);
    if (role == null) {
      throw new SecurityException("the guest list does not contain " + account);
    }
    if (!admitted.add(account)) {
      throw new SecurityException(
          account
              + " has already received an invite; members invite their other devices themselves");
    }
    InviteTerms terms =
        InviteTerms.of(role).withName(account).withExpires(Optional.of(INVITE_LIFETIME));
    return database.members().invite(terms);
  }
}
