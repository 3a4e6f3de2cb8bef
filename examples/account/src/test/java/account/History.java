package account;

import static account.Phones.TIMEOUT;
import static account.Phones.cipherOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import account.Home.SpareLink;
import account.Phones.Phone;
import dev.pleach.dag.DatabaseId;
import dev.pleach.simulator.CrashPoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Runs random actions of three users, and checks the promises of an account. A ledger of the
 * actions gives the expectations. A power failure can interrupt each call, which is then repeated.
 */
final class History implements AutoCloseable {
  private static final List<String> USERS = List.of("ann", "bob", "cy");

  /** A database, with the users and the notes that a complete sync has confirmed. */
  private record Chat(DatabaseId id, String owner, Set<String> users, Set<String> saved) {}

  /** The ledger of a phone that is signed in. */
  private static final class Ledger {
    final Phone phone;
    final Set<DatabaseId> has = new LinkedHashSet<>();
    final List<Runnable> unsaved = new ArrayList<>();
    final List<String> signInLinks = new ArrayList<>();
    List<Thief> knownThieves = List.of();
    boolean isRecovered;

    Ledger(Phone phone) {
      this.phone = phone;
    }
  }

  final List<String> steps = new ArrayList<>();
  final Map<String, Integer> counts = new TreeMap<>();
  final Phones phones;
  private final Random random;
  private final List<Ledger> ledgers = new ArrayList<>();
  private final Map<DatabaseId, Chat> chats = new LinkedHashMap<>();
  private final List<Thief> thieves = new ArrayList<>();
  private final List<LinkCipher> allCiphers = new ArrayList<>();
  private final Set<SpareLink> allSpareLinks = new LinkedHashSet<>();

  History(long seed) {
    phones = new Phones(seed);
    random = new Random(new Random(seed).nextLong());
  }

  void run(int actions) {
    USERS.forEach(this::signUp);
    create(ledgers.get(0));
    for (int action = 0; action < actions; action++) {
      act(pick(ledgers));
    }
    lose(pick(ledgers), false);
    // The first pass delivers the work of all phones, and the second pass receives that work.
    for (int pass = 0; pass < 2; pass++) {
      for (Ledger ledger : ledgers) {
        sync(ledger);
        ledger.has.forEach(id -> write(ledger, id));
      }
    }
    ledgers.forEach(this::sync);
    thieves.forEach(this::checkThief);
    thieves.forEach(thief -> counts.merge("links tried", thief.linksTried(), Integer::sum));
  }

  private void act(Ledger ledger) {
    int kind = random.nextInt(100);
    if (kind < 14) {
      create(ledger);
    } else if (kind < 36 && !ledger.has.isEmpty()) {
      invite(ledger, chats.get(pick(List.copyOf(ledger.has))), pick(ledgers));
    } else if (kind < 50 && !ledger.has.isEmpty()) {
      write(ledger, pick(List.copyOf(ledger.has)));
    } else if (kind < 68 && ledgersOf(ledger.phone.user).size() < 3) {
      String link = link(ledger);
      if (random.nextInt(4) > 0) {
        sync(ledger);
        signIn(ledger.phone.user, link).signInLinks.add(link);
      }
    } else if (kind >= 68 && kind < 76) {
      lose(ledger, random.nextInt(4) == 0);
    } else if (kind >= 76 && kind < 80 && !thieves.isEmpty()) {
      checkThief(pick(thieves));
    } else if (kind < 90) {
      // Nobody repeats this call at once, so other phones meet its unfinished work.
      kill(ledger, "sync", 40, () -> ledger.phone.online(() -> account(ledger).sync(TIMEOUT)));
    } else {
      sync(ledger);
    }
  }

  private void signUp(String user) {
    Ledger ledger = newLedger(user);
    call(
        ledger,
        "signUp",
        8,
        () -> {
          account(ledger).signUp(user, paper -> phones.papers.put(user, paper));
          return user;
        });
    allCiphers.add(cipherOf(phones.papers.get(user)));
    ledgers.add(ledger);
    sync(ledger);
  }

  private void create(Ledger ledger) {
    DatabaseId id = call(ledger, "create", 4, () -> account(ledger).create("chat").id());
    Chat chat = new Chat(id, ledger.phone.user, new TreeSet<>(), new TreeSet<>());
    chats.put(id, chat);
    ledger.has.add(id);
    ledger.unsaved.add(
        () -> {
          chat.users().add(chat.owner());
          count("hosted databases checked");
          assertTrue(
              phones.host.pleach().databases().stream().anyMatch(one -> one.id().equals(id)),
              "the host lacks a database that was created offline");
        });
    write(ledger, id);
  }

  private void invite(Ledger owner, Chat chat, Ledger guest) {
    String user = guest.phone.user;
    if (!chat.owner().equals(owner.phone.user)
        || chat.owner().equals(user)
        || chat.users().contains(user)) {
      return;
    }
    sync(owner);
    String link = owner.phone.invite(chat.id(), user);
    sync(owner);
    call(guest, "join", 6, () -> account(guest).join(link, "chat"));
    guest.unsaved.add(() -> chat.users().add(user));
    sync(guest);
  }

  private void write(Ledger ledger, DatabaseId id) {
    String note = "note" + steps.size();
    steps.add(ledger.phone + " writes " + note + " in " + nameOf(id));
    ledger.phone.write(id, note);
    ledger.unsaved.add(() -> chats.get(id).saved().add(note));
    ledger.knownThieves.forEach(thief -> thief.forbidden.add(note));
  }

  private String link(Ledger ledger) {
    String link = call(ledger, "link", 2, () -> account(ledger).link());
    allCiphers.add(cipherOf(link));
    ledger.signInLinks.add(link);
    return link;
  }

  private Ledger signIn(String user, String link) {
    Ledger ledger = newLedger(user);
    ledger.isRecovered = link.equals(phones.papers.get(user));
    String name = ledger.isRecovered ? "signIn with the paper" : "signIn with a link";
    complete(ledger, name, () -> account(ledger).signIn(link, TIMEOUT));
    ledgers.add(ledger);
    return ledger;
  }

  /** Loses one phone or all phones of a user. The lost phones stay online during their removal. */
  private void lose(Ledger one, boolean losesAll) {
    String user = one.phone.user;
    List<Ledger> lost = losesAll ? ledgersOf(user) : List.of(one);
    ledgers.removeAll(lost);
    lost.forEach(ledger -> phones.alwaysOnline.add(ledger.phone));
    Ledger remover =
        ledgersOf(user).isEmpty() || one.isRecovered
            ? signIn(user, phones.papers.get(user))
            : pick(ledgersOf(user));
    List<Thief> added = new ArrayList<>();
    for (Ledger ledger : lost) {
      Thief thief = new Thief(phones, ledger.phone);
      ledger.signInLinks.forEach(thief::learn);
      // The phone has seen the plain text of the links that it has created for any recipient.
      thief.learn(spareLinksOn(ledger.phone), allCiphers);
      steps.add(ledger.phone + " is lost");
      var peer = ledger.phone.device.peerId();
      complete(remover, "removeDevice", () -> account(remover).removeDevice(peer, TIMEOUT));
      added.add(thief);
    }
    phones.alwaysOnline.clear();
    thieves.addAll(added);
    remover.knownThieves = List.copyOf(thieves);
    remover.has.forEach(id -> write(remover, id));
    sync(remover);
    if (random.nextBoolean()) {
      added.forEach(this::checkThief);
    }
  }

  private void checkThief(Thief thief) {
    steps.add("thief " + thieves.indexOf(thief) + " tries links");
    count("thieves checked");
    assertEquals(
        Set.of(),
        thief.readForbiddenNotes(allSpareLinks, List.copyOf(chats.keySet())),
        "the holder of a removed phone reads later writes");
  }

  private void sync(Ledger ledger) {
    complete(ledger, "sync", () -> account(ledger).sync(TIMEOUT));
  }

  /** Runs a call that syncs, and checks that the phone has all databases and saved notes. */
  private void complete(Ledger ledger, String name, Supplier<Report> call) {
    Phone phone = ledger.phone;
    int writesMax = name.startsWith("signIn") ? 150 : 50;
    Report report = call(ledger, name, writesMax, () -> phone.online(call));
    assertTrue(
        report.isComplete(),
        () -> report + " lacks " + report.pending().stream().map(this::nameOf).toList());
    allSpareLinks.addAll(spareLinksOn(phone));
    ledger.unsaved.forEach(Runnable::run);
    ledger.unsaved.clear();
    ledger.knownThieves = List.copyOf(thieves);
    for (Chat chat : chats.values()) {
      if (chat.users().contains(phone.user)) {
        count("databases checked after " + name);
        assertTrue(phone.lists(chat.id()), () -> phone + " lacks " + nameOf(chat.id()));
        assertTrue(
            phone.read(chat.id()).containsAll(chat.saved()),
            () -> phone + " has " + phone.read(chat.id()) + " instead of " + chat.saved());
        ledger.has.add(chat.id());
      }
    }
  }

  /** Runs a call, in one of three cases after a first attempt with a power failure. */
  private <T> T call(Ledger ledger, String name, int writesMax, Supplier<T> call) {
    List<T> results = new ArrayList<>();
    if (random.nextInt(3) == 0 && !kill(ledger, name, writesMax, () -> results.add(call.get()))) {
      return results.get(0);
    }
    steps.add(ledger.phone + " calls " + name);
    count(name);
    return call.get();
  }

  private boolean kill(Ledger ledger, String name, int writesMax, Runnable call) {
    int write = 1 + random.nextInt(1 + random.nextInt(writesMax));
    steps.add(ledger.phone + " calls " + name + ", with a power failure at write " + write);
    boolean isKilled = ledger.phone.kill(write, pick(List.of(CrashPoint.values())), call);
    count(isKilled ? name + ", killed" : name);
    return isKilled;
  }

  private Ledger newLedger(String user) {
    Phone phone = phones.new Phone(user);
    allCiphers.add(new LinkCipher(phone.secret));
    return new Ledger(phone);
  }

  private List<Ledger> ledgersOf(String user) {
    return ledgers.stream().filter(ledger -> ledger.phone.user.equals(user)).toList();
  }

  private String nameOf(DatabaseId id) {
    return "chat " + List.copyOf(chats.keySet()).indexOf(id);
  }

  private <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  private static Account account(Ledger ledger) {
    return ledger.phone.account;
  }

  private static List<SpareLink> spareLinksOn(Phone phone) {
    return new Home(phone.account.home()).spareLinks().find().toList();
  }

  @Override
  public void close() {
    phones.close();
  }
}
