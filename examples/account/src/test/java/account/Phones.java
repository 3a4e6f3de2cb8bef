package account;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Simulates a host that is always online, and phones that are online only during a call. */
final class Phones implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  record Note(String id) {}

  final TestNetwork network;
  final TestDevice host;
  final Map<String, String> papers = new HashMap<>();

  /** The phones that are also online during the calls of all other phones. */
  final List<Phone> alwaysOnline = new ArrayList<>();

  /** The users whose tokens the host refuses. */
  final Set<String> refusedUsers = new TreeSet<>();

  private final Random random;

  Phones(long seed) {
    network = TestNetwork.of(seed);
    random = new Random(seed);
    var terms =
        new HostTerms(
            (peer, token) ->
                CompletableFuture.completedFuture(
                    Optional.of(token).filter(user -> !refusedUsers.contains(user))),
            1L << 30,
            1000);
    host = network.device("host").onStart(pleach -> pleach.hostFor(terms));
  }

  Phone signUp(String user) {
    Phone phone = new Phone(user);
    phone.account.signUp(user, paper -> papers.put(user, paper));
    phone.sync();
    return phone;
  }

  /** Signs a new phone in. The old phone is offline again before the new phone uses the link. */
  Phone link(Phone old) {
    String link = old.account.link();
    old.sync();
    return new Phone(old.user).signIn(link);
  }

  Phone recover(String user) {
    return new Phone(user).signIn(papers.get(user));
  }

  static Invite inviteOf(String link) {
    return Invite.parse(link.replace(Account.LINK_PREFIX, ""));
  }

  static LinkCipher cipherOf(String link) {
    return new LinkCipher(inviteOf(link).secret().orElseThrow().bytes());
  }

  @Override
  public void close() {
    network.close();
  }

  final class Phone {
    final String user;
    final TestDevice device;
    final byte[] secret = new byte[32];
    Account account;

    Phone(String user) {
      this.user = user;
      random.nextBytes(secret);
      device = network.device(user + network.devices().size());
      network.partition(device);
      device.onStart(
          pleach -> {
            pleach.setOnline(false);
            String address = host.address().toString();
            account = new Account(pleach, address, user, secret, random::nextBytes, device::now);
          });
    }

    /** Connects this phone with the host during a call. */
    <T> T online(Supplier<T> call) {
      List<TestDevice> group = new ArrayList<>(List.of(device));
      alwaysOnline.forEach(phone -> group.add(phone.device));
      network.heal();
      network.devices().stream()
          .filter(one -> one != host && !group.contains(one))
          .forEach(network::partition);
      try {
        group.forEach(one -> one.pleach().setOnline(true));
        return call.get();
      } finally {
        network.disconnectAll();
        group.stream().filter(TestDevice::isRunning).forEach(one -> one.pleach().setOnline(false));
        network.pass(Duration.ofSeconds(5));
      }
    }

    /** Runs a call with a power failure at a write. Returns false if the call has ended first. */
    boolean kill(int write, CrashPoint point, Runnable call) {
      device.crashAtWrite(write, point);
      try {
        call.run();
      } catch (RuntimeException e) {
        if (device.isRunning()) {
          throw e;
        }
      }
      if (device.isRunning()) {
        device.crashAtWrite(Integer.MAX_VALUE / 2, point);
        return false;
      }
      device.start();
      return true;
    }

    Report complete(Supplier<Report> call) {
      Report report = online(call);
      assertTrue(report.isComplete(), () -> this + " has the incomplete result " + report);
      return report;
    }

    void sync() {
      complete(() -> account.sync(TIMEOUT));
    }

    /** Syncs without the account, as a thief would. */
    void syncNode() {
      online(() -> device.pleach().sync(TIMEOUT));
    }

    /** Joins with a link and without the account, as a thief would. */
    void tryLink(String link) {
      Invite invite = inviteOf(link);
      var atHost = new Invite(invite.database(), List.of(host.address()));
      try {
        device.pleach().join(atHost.withSecret(invite.secret().orElseThrow()));
        network.pass(Duration.ofSeconds(2));
      } catch (NotAllowedException e) {
        // The phone itself refuses the link.
      }
    }

    Phone signIn(String link) {
      complete(() -> account.signIn(link, TIMEOUT));
      return this;
    }

    Report remove(Phone lost) {
      return complete(() -> account.removeDevice(lost.device.peerId(), TIMEOUT));
    }

    Database database(DatabaseId id) {
      return device.pleach().database(id);
    }

    boolean lists(DatabaseId id) {
      return account.databases().keySet().stream().anyMatch(one -> one.id().equals(id));
    }

    String invite(DatabaseId id, String name) {
      return database(id).members().invite(InviteTerms.of(Role.WRITE).withName(name)).link();
    }

    void write(DatabaseId id, String note) {
      database(id).createCollection("notes").insertOne(Document.of("_id", note));
    }

    /** Returns the notes that this phone can read, whether or not the phone is a member. */
    Set<String> read(DatabaseId id) {
      Set<String> notes = new TreeSet<>();
      try {
        if (device.pleach().databases().stream().anyMatch(one -> one.id().equals(id))
            && database(id).collectionNames().contains("notes")) {
          database(id)
              .collection("notes", Note.class)
              .find()
              .toList()
              .forEach(one -> notes.add(one.id()));
        }
      } catch (NotAllowedException e) {
        // The phone has no key of the database.
      }
      return notes;
    }

    @Override
    public String toString() {
      return device.name();
    }
  }
}
