package account;

import account.Home.DatabaseEntry;
import account.Home.SignInLink;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps all devices of a user in all private databases of that user. One link signs a new device
 * in, and one paper recovers the databases. See docs/how-to/account-example.md.
 *
 * <p>A timeout limits each wait for peers, and a call can wait several times. After a crash, repeat
 * the interrupted call. Not thread-safe.
 */
public final class Account {
  /** The time for which a sign-in link is valid. */
  public static final Duration LINK_LIFETIME = Duration.ofDays(1);

  /** Distinguishes a sign-in link from an invite to another database. */
  static final String LINK_PREFIX = "sign-in:";

  private static final String HOME = "account";
  private static final String UNFINISHED_HOME = "account (unfinished)";

  private final Pleach pleach;
  private final Device device;

  /**
   * Opens the account of a device.
   *
   * @param host the address of the node that hosts the user's own databases
   * @param token the user's token for that node
   * @param deviceSecret 32 random bytes that only this device has, the same at every start
   */
  public Account(Pleach pleach, String host, String token, byte[] deviceSecret) {
    this(pleach, host, token, deviceSecret, Entropy.system(), Instant::now);
  }

  /** Opens the account with the randomness and the clock of a simulation. */
  public Account(
      Pleach pleach,
      String host,
      String token,
      byte[] deviceSecret,
      Entropy entropy,
      Supplier<Instant> clock) {
    this.pleach = pleach;
    this.device = new Device(pleach, host, token, new LinkCipher(deviceSecret), entropy, clock);
  }

  /**
   * Creates an account, also offline. Does nothing if this device has an account. A failed sign-in
   * does not count as an account.
   *
   * @param paper shows the recovery link, and returns when the user has written the link down. A
   *     call that is repeated after a crash may show a new link, which replaces the first link.
   */
  public void signUp(String userName, Consumer<String> paper) {
    discardFailedSignIn();
    if (pleach.findDatabase(HOME).isPresent()) {
      return;
    }
    List<String> links = new ArrayList<>();
    var options = DatabaseOptions.defaults().withMemberName(userName).withRecoveryLink(links::add);
    Database home = pleach.privateDatabase(UNFINISHED_HOME, options);
    if (links.isEmpty()) {
      // An interrupted call has created the database, and its recovery link is lost.
      pleach.deleteDatabase(home.id(), UnsentChanges.DISCARD);
      home = pleach.privateDatabase(UNFINISHED_HOME, options);
    }
    String link = links.get(links.size() - 1);
    new Home(home).createCollections();
    new Home(home).publishKey(Home.PAPER, cipherOf(Invite.parse(link)).publicKey());
    paper.accept(link);
    home.setName(HOME);
  }

  /**
   * Returns a secret link that signs one device in. Call {@link #sync} before you show the link.
   */
  public String link() {
    Invite invite = home().members().inviteOwnDevice(Optional.of(LINK_LIFETIME));
    Instant expires = device.clock().get().plus(LINK_LIFETIME);
    new Home(home()).signInLinks().insertOne(new SignInLink(cipherOf(invite).publicKey(), expires));
    return LINK_PREFIX + invite.link();
  }

  /**
   * Signs this device in with a {@link #link} or with the paper, and stores neither. The paper also
   * works on a device that is signed in, and makes the device senior in the user's own databases.
   *
   * @throws IllegalArgumentException if the text is no such link, or belongs to another account
   */
  public Report signIn(String linkOrPaper, Duration timeout) {
    Invite invite = Invite.parse(linkOrPaper.replace(LINK_PREFIX, ""));
    boolean isPaper = secretOf(invite).kind() == InviteSecret.Kind.RECOVERY;
    if (!isPaper && !linkOrPaper.contains(LINK_PREFIX)) {
      throw new IllegalArgumentException("the link is an invite to a database, not to an account");
    }
    if (pleach.findDatabase(HOME).filter(own -> !own.id().equals(invite.database())).isPresent()) {
      discardFailedSignIn();
      if (pleach.findDatabase(HOME).isPresent()) {
        throw new IllegalArgumentException("this device has another account");
      }
    }
    device.joinAtHost(invite).setName(HOME);
    return newSync(timeout).signIn(cipherOf(invite), isPaper);
  }

  /**
   * Returns true if this device has signed up or in, and has not learned of its own removal. The
   * calls that change the account require a device that is signed in.
   */
  public boolean isSignedIn() {
    Optional<Database> home = pleach.findDatabase(HOME);
    return home.flatMap(Users::activeMember).isPresent() && new Home(home.get()).hasArrived();
  }

  /**
   * Returns the home database. Its member list has the user's devices, and the application may add
   * collections, for example for settings.
   */
  public Database home() {
    return pleach
        .findDatabase(HOME)
        .orElseThrow(() -> new IllegalStateException("sign up or sign in first"));
  }

  /** Creates a private database, also offline. The next {@link #sync} hosts the database. */
  public Database create(String name) {
    Home home = new Home(home());
    String paperKey = home.recipients().findById(Home.PAPER).orElseThrow().key();
    Consumer<String> list =
        link -> {
          String address = Invite.parse(link).database().address();
          home.entries()
              .insertOne(new DatabaseEntry(address, name, "", device.encrypt(paperKey, link), ""));
        };
    byte[] localName = new byte[16];
    device.entropy().fill(localName);
    String userName = home.user().name();
    return pleach.privateDatabase(
        HexFormat.of().formatHex(localName),
        DatabaseOptions.defaults().withMemberName(userName).withRecoveryLink(list));
  }

  /** Joins another user's private database, also offline. {@link #sync} completes the join. */
  public Database join(String inviteLink, String name) {
    Invite invite = Invite.parse(inviteLink);
    if (secretOf(invite).kind() == InviteSecret.Kind.RECOVERY || inviteLink.contains(LINK_PREFIX)) {
      throw new IllegalArgumentException("the link is no invite to another user's database");
    }
    Home home = new Home(home());
    String address = invite.database().address();
    if (home.entries().findById(address).isEmpty()) {
      home.entries().insertOne(new DatabaseEntry(address, name, "", "", ""));
    }
    if (device.databases().containsKey(address)) {
      home.setRejoiningDevice(address, device.peerId().toString());
    }
    return pleach.join(invite);
  }

  /**
   * Ends the user's membership, and removes a database from the account. The devices keep their
   * copies. A device that has not joined the database only removes the database from the account.
   *
   * @throws dev.pleach.replica.NotAllowedException if the user is the last owner
   */
  public void leave(DatabaseId id) {
    Database database = device.databases().get(id.address());
    if (database != null) {
      Users.activeMember(database).map(Member::id).ifPresent(database.members()::revoke);
    }
    Home home = new Home(home());
    home.spareLinks().deleteMany(Filter.eq("database", id.address()));
    home.entries().deleteById(id.address());
  }

  /** Returns the user's databases on this device, with their names. */
  public Map<Database, String> databases() {
    Map<Database, String> found = new LinkedHashMap<>();
    Map<String, Database> stored = device.databases();
    Home home = new Home(home());
    for (DatabaseEntry entry :
        home.hasArrived() ? home.entries().find().toList() : List.<DatabaseEntry>of()) {
      Database database = stored.get(entry.id());
      if (database != null && Users.activeMember(database).isPresent()) {
        found.put(database, entry.name());
      }
    }
    return found;
  }

  /**
   * Removes another device from all databases, and cancels all sign-in links and spare links.
   * Removes nothing unless the home database can be synced.
   *
   * <p><b>This call cannot make a removal final in other people's databases.</b> If the lost device
   * was the user's first device there, a thief can undo the removal until an admin repeats it. In
   * the user's own databases, sign in with the paper first. Show the warnings of the report.
   *
   * @throws IllegalArgumentException if the device is this device, or was never signed in
   * @throws dev.pleach.replica.NotAllowedException if the lost device has used the paper more
   *     recently than this device; sign in with the paper first
   */
  public Report removeDevice(PeerId lost, Duration timeout) {
    return newSync(timeout).removeDevice(lost);
  }

  /** Syncs all databases, hosts and joins new databases, and prepares them for other devices. */
  public Report sync(Duration timeout) {
    return newSync(timeout).run();
  }

  /** Deletes a home database that has neither admitted this device nor arrived on this device. */
  private void discardFailedSignIn() {
    pleach
        .findDatabase(HOME)
        .filter(home -> Users.activeMember(home).isEmpty() && !new Home(home).hasArrived())
        .ifPresent(home -> pleach.deleteDatabase(home.id(), UnsentChanges.DISCARD));
  }

  private AccountSync newSync(Duration timeout) {
    return new AccountSync(device, new Home(home()), timeout);
  }

  private static LinkCipher cipherOf(Invite invite) {
    return new LinkCipher(secretOf(invite).bytes());
  }

  private static InviteSecret secretOf(Invite invite) {
    return invite
        .secret()
        .orElseThrow(() -> new IllegalArgumentException("the link has no secret"));
  }
}
