package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ABSENT;
import static dev.pleach.test.year.Operation.EXISTS;
import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.docdb.SyncState;
import dev.pleach.test.TestDevice;
import dev.pleach.test.year.ClubApp.Expense;
import dev.pleach.test.year.ClubReceipts.Sources;
import dev.pleach.test.year.ClubWork.Entry;
import dev.pleach.test.year.StatusChecks.Expected;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A treasurer, two auditors and two other members keep the expenses of a club, and meet once a
 * week. The club has a host if the seed is even. Otherwise the members sync only when they meet,
 * and the treasurer's computer keeps the receipts. Every device has a storage limit, and everybody
 * except the auditors evicts closed books.
 */
class ClubYear extends Year<ClubApp> {
  private static final int SECONDS_TO_SYNC = 20;

  private final Optional<Host> host;
  private final ClubReceipts receipts;
  private final ClubWork work;
  private final ClubMembers members;

  /** The operation that has opened each book, from the oldest to the current book. */
  private final Map<String, Operation> books = new LinkedHashMap<>();

  private List<Device<ClubApp>> connected = List.of();

  ClubYear(World world) {
    super(world);
    host = world.plan.seed() % 2 == 0 ? Optional.of(new Host(world)) : Optional.empty();
    receipts = new ClubReceipts(findings, devices);
    work = new ClubWork(this, receipts);
    members = new ClubMembers(this, work, host);
  }

  @Override
  void setUp() {
    members.createDatabase();
    openBook();
    members.inviteAll();
  }

  @Override
  void spendDay() {
    receipts.resolveLosses();
    host.ifPresent(one -> one.simulated.start());
    // The devices run for four hours a day, so Pleach collects unused receipts after six days.
    devices.suspendUntil(15);
    host.ifPresent(Host::beginDay);
    for (Device<ClubApp> device : devices.all()) {
      if (world.happensToday(Rates.Club.EXPENSES_PER_MEMBER_AND_YEAR)) {
        work.addExpense(device);
      }
      if (world.happensToday(Rates.Club.CORRECTIONS_PER_MEMBER_AND_YEAR)) {
        work.correctExpense(device);
      }
    }
    if (world.happensToday(Rates.Club.BOOKS_PER_YEAR) && members.hasTreasurer()) {
      openBook();
    }
    devices.passSeconds(1);
    devices.all().forEach(status::checkStatusBar);
    devices.idleUntil(19);
    members.performTasks();
    if (world.day() % 7 == 3) {
      holdMeeting(present(Rates.Club.ATTENDANCE_PROBABILITY));
    } else if (hostIfUp().isPresent()) {
      present(Rates.Club.HOST_ONLINE_PROBABILITY_PER_DAY).forEach(one -> meet(List.of(one)));
    } else {
      meet(present(Rates.Club.VISIT_PROBABILITY_PER_DAY));
    }
    receipts.inspect();
  }

  private List<Device<ClubApp>> present(double probability) {
    return devices.all().stream()
        .filter(device -> !device.isAway(world.day()) && world.chance(probability))
        .toList();
  }

  private Optional<TestDevice> hostIfUp() {
    return host.flatMap(Host::ifUp);
  }

  private void openBook() {
    Device<ClubApp> treasurer = members.treasurer();
    if (!treasurer.hasFullDisk) {
      String book = ClubApp.bookName(books.size());
      devices.runUntilDone(treasurer, "opening a book", () -> treasurer.app.openBook(book));
      books.put(book, new Operation("open " + book).in(book));
      ledger.record(books.get(book), treasurer.copy, world.day());
      findings.countEvent("books", treasurer);
    }
  }

  /** Connects devices with each other and the host, and lets them sync. */
  void connect(List<Device<ClubApp>> group) {
    connected = group;
    devices.connect(group, hostIfUp());
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_SYNC));
  }

  /** Lets devices sync, and checks the devices. */
  void meet(List<Device<ClubApp>> group) {
    connect(group);
    hostIfUp().ifPresent(up -> working(group).forEach(receipts::markHosted));
    boolean isEverybody =
        working(group).containsAll(devices.withAccess()) && host.stream().allMatch(Host::isUp);
    checkAfterSync(
        group, host.filter(Host::isUp).map(one -> one.copy).stream().toList(), isEverybody);
    reportUnlessLate(this::checkDownloads);
  }

  /** Checks that the keeper downloads while it has room, and that a host lets devices free room. */
  private List<Finding> checkDownloads() {
    List<Finding> found = new ArrayList<>();
    boolean hasRoom = ClubReceipts.fit(receipts.countAdded(), ClubApp.TREASURER);
    for (Device<ClubApp> device : working(connected)) {
      if (keepsReceipts(device) && hasRoom) {
        found.addAll(receipts.findNotKept(device, working(connected)));
      }
      if (keepsReceipts(device) && hasAllBooks(device)) {
        SyncState state = device.syncState();
        if (state.isLoading() || (!state.isComplete() && state.reason().isEmpty())) {
          found.add(new Finding(Symptom.NOT_COMPLETE, device.toString(), "unexplained: " + state));
        }
      }
      long downloads = hostIfUp().isPresent() ? receipts.countDownloads(device) : 0;
      if (downloads > ClubMembers.receiptsMax(device.user)) {
        found.add(new Finding(Symptom.LIMIT_EXCEEDED, device.toString(), downloads + " downloads"));
      }
    }
    return found;
  }

  private void holdMeeting(List<Device<ClubApp>> group) {
    meet(group);
    for (Device<ClubApp> device : working(group)) {
      if (device.user.equals(ClubApp.TREASURER)) {
        work.unapproved().forEach(entry -> approve(device, entry));
      } else if (!work.expenses().isEmpty()) {
        viewReceipt(device, world.pick(work.expenses()));
      }
    }
    meet(group);
    boolean hasAuditor = working(group).stream().anyMatch(ClubMembers::isAuditor);
    for (Device<ClubApp> device : working(group)) {
      if (hasAuditor
          && !ClubMembers.isAuditor(device)
          && world.chance(Rates.Club.EVICTION_PROBABILITY_PER_MEETING)) {
        evictClosedBooks(device);
      }
    }
  }

  /** Approves an expense if the treasurer can see the receipt. */
  private void approve(Device<ClubApp> treasurer, Entry entry) {
    viewReceipt(treasurer, entry).ifPresent(seen -> work.approve(treasurer, entry, seen));
  }

  /** Opens a receipt if a connected device has the receipt, and then returns the expense. */
  private Optional<Expense> viewReceipt(Device<ClubApp> device, Entry entry) {
    Optional<Expense> expense =
        devices.isReady(device) ? entry.findOn(device.app) : Optional.empty();
    expense = expense.filter(one -> receipts.canBeRead(one.receipt(), sources()));
    expense.ifPresent(one -> data.openPhotos(device, entry.ledgerId(), List.of(one.receipt())));
    return expense;
  }

  private Sources sources() {
    List<TestDevice> reachable = working(connected).stream().map(one -> one.simulated).toList();
    return new Sources(reachable, hostIfUp().isPresent());
  }

  /** Evicts all books but the last two, while an auditor who keeps all books is connected. */
  private void evictClosedBooks(Device<ClubApp> device) {
    List<String> listed = new ArrayList<>(device.app.books());
    for (String book : listed.subList(0, Math.max(0, listed.size() - 2))) {
      if (device.copy.mustShow(books.get(book))) {
        receipts.inspect();
        receipts.markOffered(device, book);
        devices.runUntilDone(device, "evictCollection", () -> device.app.evict(book));
        ledger.evict(device.copy, book);
        findings.countEvent("evictions", device);
      }
    }
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_SYNC));
  }

  @Override
  Expected expectedStatus(Device<ClubApp> device) {
    List<Device<ClubApp>> peers = peersOf(device);
    Optional<Device<ClubApp>> keeper = peers.stream().filter(this::keepsReceipts).findFirst();
    boolean hasHost = hostIfUp().isPresent();
    return new Expected(
        books.values().stream()
            .filter(device.copy::mustShow)
            .allMatch(book -> hasHost || peers.stream().anyMatch(one -> one.copy.mustShow(book))),
        receipts.areKept(device, keeper, hasHost)
            && (hasHost || receipts.areAcceptedKept(device, peers)),
        hasAllBooks(device) && (!keepsReceipts(device) || receipts.canAllBeKept(sources())),
        device.copy.evictedCollections.stream().allMatch(book -> canHandOver(device, book)));
  }

  private boolean hasAllBooks(Device<ClubApp> device) {
    return books.entrySet().stream()
        .allMatch(
            book ->
                device.copy.mustShow(book.getValue())
                    || device.copy.evictedCollections.contains(book.getKey()));
  }

  /**
   * A member needs the host or the owner to accept a book, and the owner needs any member. Without
   * the host, the accepting devices must also have the receipts, or room for the receipts.
   */
  private boolean canHandOver(Device<ClubApp> device, String book) {
    Device<ClubApp> owner = members.treasurer();
    List<Device<ClubApp>> takers =
        peersOf(device).stream()
            .filter(peer -> device.equals(owner) || peer.equals(owner))
            .filter(peer -> peer.copy.mustShow(books.get(book)))
            .toList();
    return hostIfUp().isPresent()
        || (!takers.isEmpty() && receipts.canBeAccepted(device, book, takers));
  }

  private List<Device<ClubApp>> peersOf(Device<ClubApp> device) {
    return working(connected).stream().filter(other -> !other.equals(device)).toList();
  }

  private boolean keepsReceipts(Device<ClubApp> device) {
    return host.isEmpty() && device.user.equals(ClubApp.TREASURER);
  }

  @Override
  void beforeDataLoss(Device<ClubApp> device) {
    boolean isSaved =
        device.hasLostAccess || device.app.statusBar().filter(SyncState::isSaved).isPresent();
    receipts.beforeDataLoss(device, isSaved);
    super.beforeDataLoss(device);
  }

  @Override
  void replace(Device<ClubApp> device, boolean isLost) {
    members.replace(device, isLost);
  }

  /** Holds the annual audit, for which all members download all books again. */
  @Override
  void finish() {
    host.ifPresent(one -> one.simulated.start());
    members.performTasks();
    for (Device<ClubApp> device : devices.all()) {
      for (String book : books.keySet()) {
        if (device.copy.evictedCollections.remove(book)) {
          devices.runUntilDone(device, "createCollection", () -> device.app.download(book));
        }
      }
    }
    meet(devices.all());
    work.expenses().forEach(entry -> viewReceipt(members.treasurer(), entry));
    receipts.inspect();
  }

  @Override
  public Map<String, String> facts(ClubApp app, String id) {
    Entry entry = Entry.parse(id);
    if (entry.collection().equals(ClubApp.APPROVALS)) {
      return app.approval(entry.id())
          .map(one -> Map.of(EXISTS, ONCE, "amount", one.expense().amount().toString()))
          .orElse(Map.of());
    }
    return entry.findOn(app).map(ClubYear::factsOf).orElse(Map.of());
  }

  private static Map<String, String> factsOf(Expense expense) {
    return Map.ofEntries(
        Map.entry(EXISTS, ONCE),
        Map.entry("title", expense.title()),
        Map.entry("amount", expense.amount().toString()),
        Map.entry(Photo.of(expense.receipt()).field(), ONCE));
  }

  @Override
  public long countDocuments(ClubApp app) {
    return app.count();
  }

  @Override
  public boolean isPartial(Device<ClubApp> device) {
    return !device.copy.evictedCollections.isEmpty();
  }

  @Override
  public Set<String> allowedPresence(Ledger ledger, Device<ClubApp> device, String id) {
    return device.copy.evictedCollections.contains(Entry.parse(id).collection())
        ? Set.of(ABSENT)
        : ledger.allowed(device.copy, id, EXISTS);
  }
}
