package dev.pleach.test.year;

import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.HostTerms;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import dev.pleach.test.year.ChatApp.Chat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The members of an association write in direct chats and groups, with one phone each, and with a
 * host that cannot read. A phone is offline except during a session, in which the phone reaches the
 * host, and sometimes one other phone.
 */
class ChatYear extends Year<ChatApp> {
  /** The token is the name of the user, who has the default quota. */
  private static final HostTerms TERMS =
      new HostTerms(
          (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
          1_000_000_000,
          100);

  final List<ChatRoom> rooms = new ArrayList<>();
  final Host host;
  final ChatPhones phones;
  final ChatWork work;
  final ChatMembers members;
  final ChatChecks checks;
  final ChatStatusChecks statuses;
  private final int memberCount;

  /** The phones whose last connection may have ended during the sync of some chat. */
  private final Set<Device<ChatApp>> interrupted = new HashSet<>();

  /** The application that ran when a phone's last session ended beside another phone. */
  private final Map<Device<ChatApp>, ChatApp> appsAfterConversation = new HashMap<>();

  ChatYear(World world) {
    this(world, Rates.Chat.MEMBERS);
  }

  ChatYear(World world, int memberCount) {
    super(world);
    this.memberCount = memberCount;
    host = new Host(world, TERMS);
    phones = new ChatPhones(this);
    work = new ChatWork(this);
    members = new ChatMembers(this);
    checks = new ChatChecks(this);
    statuses = new ChatStatusChecks(this);
  }

  /** Returns a chat that a phone must have. */
  static Chat chat(Device<ChatApp> phone, ChatRoom room) {
    return phone
        .app
        .chat(room.address)
        .orElseThrow(() -> new AssertionError(phone + " lacks " + room));
  }

  List<ChatRoom> roomsOf(Device<ChatApp> phone) {
    return rooms.stream().filter(room -> room.members.contains(phone.user)).toList();
  }

  @Override
  void setUp() {
    for (int i = 0; i < memberCount; i++) {
      phones.signUp("user" + i);
    }
    Device<ChatApp> first = devices.all().get(0);
    members.create(first, phones.users().subList(1, memberCount));
    sync(List.of(first));
  }

  @Override
  void spendDay() {
    host.beginDay();
    if (host.isUp()) {
      manageUsers();
    }
    devices.suspendUntil(world.between(8, 20));
    members.drawEvents();
    for (String user : phones.users()) {
      Device<ChatApp> phone = phones.of(user);
      boolean wantsSession = world.chance(sessionProbability(user)) || members.hasTask(user);
      if (wantsSession && !phone.isAway(world.day())) {
        work.writeSome(phone);
        spendSession(phone);
      } else if (world.chance(Rates.Chat.OFFLINE_USE_PROBABILITY_PER_DAY)) {
        work.writeSome(phone);
        goOffline(List.of(phone));
      }
    }
  }

  /** The days are fixed, so that even a short run includes the operator's work. */
  private void manageUsers() {
    List<String> users = phones.users();
    host.changeQuota(users.get(world.day() % users.size()), Rates.Chat.FREE_QUOTA_BYTES);
    if (world.day() % Rates.Chat.DAYS_BETWEEN_BLOCKS == Rates.Chat.FIRST_DAY_WITH_BLOCKS) {
      host.blockUsers(users);
    }
  }

  double sessionProbability(String user) {
    return phones.users().indexOf(user) % Rates.Chat.MEMBERS_PER_FREQUENT_USER == 0
        ? Rates.Chat.FREQUENT_SESSION_PROBABILITY_PER_DAY
        : Rates.Chat.SESSION_PROBABILITY_PER_DAY;
  }

  /** Some guests open their invite only after its week of validity. */
  int drawDaysUntilLinkIsOpened() {
    boolean isLate = world.chance(Rates.Chat.LATE_INVITE_PROBABILITY);
    return isLate ? world.between(8, 12) : world.between(0, 3);
  }

  private void spendSession(Device<ChatApp> phone) {
    List<ChatRoom> own = roomsOf(phone);
    double choice = world.fraction();
    if (phone.hasFullDisk || choice < Rates.Chat.INTERRUPTED_SHARE) {
      syncBriefly(phone);
    } else if (!host.isUp()) {
      connect(List.of(phone));
      statuses.syncWithoutPeer(phone);
      goOffline(List.of(phone));
    } else if (own.isEmpty() || choice > 1 - Rates.Chat.TWO_PHONES_SHARE) {
      syncBeside(phone);
    } else if (choice < Rates.Chat.INTERRUPTED_SHARE + Rates.Chat.ONE_CHAT_SHARE) {
      ChatRoom room = world.pick(own);
      work.write(phone, room);
      connect(List.of(phone));
      statuses.syncChat(phone, room);
      goOffline(List.of(phone));
    } else {
      sync(List.of(phone));
    }
  }

  /** Connects a phone for a time that is often too short for a sync. */
  private void syncBriefly(Device<ChatApp> phone) {
    connect(List.of(phone));
    devices.pass(Duration.ofMillis(world.between(0, 300)));
    goOffline(List.of(phone));
    findings.count("interrupted sessions");
  }

  /** Lets a phone sync while another member is online, and lets both chat if they can. */
  private void syncBeside(Device<ChatApp> phone) {
    List<ChatRoom> own = roomsOf(phone);
    List<String> users = own.isEmpty() ? phones.users() : List.copyOf(world.pick(own).members);
    Device<ChatApp> other = phones.of(world.pick(users));
    boolean isAvailable = !other.equals(phone) && !other.hasFullDisk && !other.isAway(world.day());
    sync(isAvailable ? List.of(phone, other) : List.of(phone));
  }

  /** Lets phones sync their accounts, lets their users manage the chats, and checks all screens. */
  final void sync(List<Device<ChatApp>> group) {
    group.forEach(members::openInvites);
    connect(group);
    for (Device<ChatApp> phone : group) {
      if (world.chance(Rates.Chat.SYNC_BUTTON_PROBABILITY)) {
        statuses.syncDevice(phone);
      }
      syncAccount(phone);
      members.performTasks(phone);
    }
    if (group.size() > 1) {
      converse(group);
    }
    devices.withoutCrash(() -> devices.passSeconds(2));
    for (Device<ChatApp> phone : group) {
      roomsOf(phone).forEach(room -> checks.compareReceived(phone, room).forEach(findings::add));
      reportUnlessLate(() -> statuses.compareAfterSync(phone));
      checks.checkAfterSync(phone);
      phone.hasSynced = true;
      interrupted.remove(phone);
      appsAfterConversation.compute(phone, (same, former) -> group.size() > 1 ? phone.app : null);
      findings.count("checks of a device");
    }
    goOffline(group);
  }

  /** Syncs the account of a connected phone, after which the host must have all of its work. */
  final void syncAccount(Device<ChatApp> phone) {
    statuses.callAccount(phone, "Account.sync", () -> phone.app.sync());
    members.confirmJoins(phone);
    for (ChatRoom room : roomsOf(phone)) {
      room.isHosted = true;
      ledger.transfer(phone.copy, host.copy, room.name);
    }
  }

  /** Lets connected users write, whose messages must arrive without a call of {@code sync}. */
  private void converse(List<Device<ChatApp>> group) {
    List<ChatRoom> common = new ArrayList<>(rooms);
    group.forEach(phone -> common.retainAll(roomsOf(phone)));
    if (!common.isEmpty()) {
      ChatRoom room = world.pick(common);
      for (Device<ChatApp> phone : group) {
        work.write(phone, room);
        devices.withoutCrash(() -> devices.passSeconds(2));
        ledger.transfer(phone.copy, host.copy, room.name);
      }
      findings.count("conversations");
    }
  }

  /** Makes a call that needs the connected devices, and repeats the call if any device crashes. */
  final <T> T callConnected(Device<ChatApp> phone, String description, Supplier<T> call) {
    List<T> results = new ArrayList<>();
    devices.withoutCrash(
        () -> {
          results.add(devices.callUntilDone(phone, description, call));
          devices.afterTimeHasPassed();
        });
    devices.isReady(phone);
    return results.get(results.size() - 1);
  }

  /**
   * Returns true if a phone must know that the host has its earlier work. A crash may lose the
   * confirmations of a conversation, because only a call of {@code sync} stores them at once.
   */
  final boolean hasConfirmations(Device<ChatApp> phone) {
    return !interrupted.contains(phone)
        && appsAfterConversation.getOrDefault(phone, phone.app).equals(phone.app);
  }

  final void connect(List<Device<ChatApp>> group) {
    devices.connect(group, host.ifUp());
    interrupted.addAll(group);
  }

  /** Ends all connections, and lets the users look at their lists of chats. */
  final void goOffline(List<Device<ChatApp>> group) {
    if (group.stream().anyMatch(phone -> phone.isConnected)) {
      devices.disconnectAll();
    }
    group.forEach(phone -> devices.setOnline(phone, false));
    devices.withoutCrash(() -> devices.passSeconds(1));
    group.forEach(statuses::checkOffline);
  }

  @Override
  void onProblem(Device<ChatApp> phone, Problem problem) {
    checks.confirmRevocation(phone, problem);
    if (problem.kind() == Problem.Kind.EXCHANGE_FAILED
        && problem.peer().filter(peer -> hasExpiredJoin(phone, peer)).isPresent()) {
      phone.app.problems.remove(problem);
      findings.count("reports of a refused join");
    }
  }

  /** Members refuse a join with an expired invite, which both sides report after a minute. */
  private boolean hasExpiredJoin(Device<ChatApp> phone, PeerId peer) {
    return devices.all().stream()
        .filter(one -> one.equals(phone) || one.simulated.peerId().equals(peer))
        .anyMatch(one -> hasFailedJoin(one, SyncReason.INVITE_EXPIRED));
  }

  private boolean hasFailedJoin(Device<ChatApp> phone, SyncReason reason) {
    return members.deadChats(phone).values().stream().anyMatch(reasons -> reasons.contains(reason));
  }

  @Override
  int daysPerDiagnosis() {
    return Rates.Chat.DAYS_PER_DIAGNOSIS;
  }

  /**
   * A message is refused until the join of its author has arrived, which a sync may have missed.
   */
  @Override
  boolean explains(Device<ChatApp> phone, Diagnosis.Write write) {
    return switch (write.reason()) {
      case "removed" -> rooms.stream().anyMatch(room -> room.removals.containsKey(phone.user));
      case "invite_expired" -> hasFailedJoin(phone, SyncReason.INVITE_EXPIRED);
      case "invite_used" -> hasFailedJoin(phone, SyncReason.INVITE_USED);
      case "refused_here" ->
          write.subject() == Diagnosis.Subject.MEMBERS
              ? write.device().filter(members::hasOpenedExpiredInvite).isPresent()
              : interrupted.contains(phone) && write.remedy().contains("change of the members");
      default -> false;
    };
  }

  @Override
  void replace(Device<ChatApp> phone, boolean isLost) {
    if (host.isUp() && (isLost || (!phone.hasFullDisk && !phone.isAway(world.day())))) {
      phones.replace(phone, isLost);
    }
  }

  @Override
  void finish() {
    host.endOutage();
    // The first round delivers the last writes, and the second round shows them to everybody.
    for (Device<ChatApp> phone : devices.all()) {
      connect(List.of(phone));
      syncAccount(phone);
      goOffline(List.of(phone));
    }
    devices.all().forEach(phone -> sync(List.of(phone)));
    rooms.forEach(checks::requireAgreement);
  }

  @Override
  public Map<String, String> facts(ChatApp app, String id) {
    return work.facts(app, id);
  }

  @Override
  public long countDocuments(ChatApp app) {
    return rooms.stream()
        .flatMap(room -> app.chat(room.address).stream())
        .mapToLong(Chat::count)
        .sum();
  }
}
