package dev.pleach.test.year;

import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.SyncReason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Creates the chats of the messenger, and lets their members join, leave and be removed. */
final class ChatMembers {
  private static final Duration INVITE_VALIDITY = Duration.ofDays(7);
  private static final Duration CLOCK_MARGIN = Duration.ofHours(1);
  private static final int NEW_CHATS_FACTOR_MAX = 5;

  /** An invite link on its way from the owner to a guest. */
  private static final class Invitation {
    final ChatRoom room;
    final String guest;
    final String link;
    final Instant expiry;

    /** The day on which the guest wants to open the link, once the owner has sent the link. */
    int dueDay = Integer.MAX_VALUE;

    boolean isOpened;

    /** The application that ran on the owner's phone during its first sync after the expiry. */
    Optional<ChatApp> appAfterExpiry = Optional.empty();

    /** The reasons for which the join must fail. */
    final Set<SyncReason> obstacles = EnumSet.noneOf(SyncReason.class);

    Invitation(ChatRoom room, String guest, String link, Instant expiry) {
      this.room = room;
      this.guest = guest;
      this.link = link;
      this.expiry = expiry;
    }
  }

  /** Something that a user does in a chat during the next complete session. */
  private record Task(String user, ChatRoom room, Consumer<Device<ChatApp>> action) {}

  private final ChatYear year;
  private final World world;
  private final List<Task> tasks = new ArrayList<>();

  /** The links that are not opened yet, and the failed joins that a phone still shows. */
  private final List<Invitation> invitations = new ArrayList<>();

  /** The invites that the owner's phone does not know to be used, or to have expired. */
  private final List<Invitation> openAtOwner = new ArrayList<>();

  /** A diagnosis names a phone by its user if any chat has the phone, and otherwise by its id. */
  private final Set<String> peersWithExpiredInvite = new HashSet<>();

  ChatMembers(ChatYear year) {
    this.year = year;
    world = year.world;
  }

  /** Draws the new chats and the changes of the groups for the current day. */
  void drawEvents() {
    if (world.happensToday(Rates.Chat.NEW_CHATS_PER_YEAR, NEW_CHATS_FACTOR_MAX)) {
      drawChat();
    }
    List<ChatRoom> groups = year.rooms.stream().filter(room -> room.isGroup).toList();
    if (world.happensToday(Rates.Chat.ADDITIONS_PER_YEAR)) {
      ChatRoom room = world.pick(groups);
      String guest = world.pick(year.phones.users());
      if (room.chosen.add(guest)) {
        tasks.add(new Task(room.owner, room, phone -> invite(phone, room, guest)));
      }
    }
    if (world.happensToday(Rates.Chat.DEPARTURES_PER_YEAR)) {
      ChatRoom room = world.pick(groups);
      tasks.add(new Task(world.pick(List.copyOf(room.members)), room, phone -> leave(phone, room)));
    }
    if (world.happensToday(Rates.Chat.REMOVALS_PER_YEAR)) {
      ChatRoom room = world.pick(groups);
      String user = world.pick(List.copyOf(room.members));
      tasks.add(new Task(room.owner, room, phone -> remove(phone, room, user)));
    }
  }

  /** The users who are online most often also create most chats. */
  private void drawChat() {
    List<String> users = year.phones.users();
    String owner;
    do {
      owner = world.pick(users);
    } while (!world.chance(year.sessionProbability(owner)));
    List<String> guests = new ArrayList<>(users);
    guests.remove(owner);
    int count = world.chance(Rates.Chat.GROUP_PROBABILITY) ? world.between(2, 5) : 1;
    while (guests.size() > count) {
      guests.remove(world.pick(guests));
    }
    Device<ChatApp> phone = year.phones.of(owner);
    if (!phone.hasFullDisk) {
      year.work.write(phone, create(phone, guests));
      year.goOffline(List.of(phone));
    }
  }

  /** Creates a chat and its invites offline. */
  ChatRoom create(Device<ChatApp> phone, List<String> guests) {
    String name = "chat" + world.nextSerial();
    String address =
        year.devices.callUntilDone(
            phone, "create", () -> phone.app.create(name).database.address());
    ChatRoom room = new ChatRoom(name, address, phone.user, guests.size() > 1);
    year.rooms.add(room);
    room.chosen.addAll(guests);
    guests.forEach(guest -> invite(phone, room, guest));
    world.findings.countEvent("chats", phone + " " + room);
    return room;
  }

  private void invite(Device<ChatApp> phone, ChatRoom room, String guest) {
    String link =
        year.devices.callUntilDone(phone, "invite", () -> ChatYear.chat(phone, room).invite(guest));
    Invitation invitation =
        new Invitation(room, guest, link, phone.simulated.now().plus(INVITE_VALIDITY));
    invitations.add(invitation);
    openAtOwner.add(invitation);
  }

  /** Returns true if a user has a reason for a session today. */
  boolean hasTask(String user) {
    return tasks.stream().anyMatch(task -> task.user.equals(user))
        || invitations.stream().anyMatch(one -> isDue(one, user))
        || year.rooms.stream().anyMatch(room -> room.owner.equals(user) && !room.isHosted);
  }

  private boolean isDue(Invitation invitation, String user) {
    return invitation.guest.equals(user)
        && !invitation.isOpened
        && invitation.dueDay <= world.day();
  }

  private Duration timeLeft(Invitation invitation) {
    return Duration.between(year.host.simulated.now(), invitation.expiry);
  }

  /** Opens links just before a session. Near its expiry, a link waits, because clocks differ. */
  void openInvites(Device<ChatApp> phone) {
    for (Invitation invitation : invitations) {
      Duration left = timeLeft(invitation);
      if (isDue(invitation, phone.user) && left.abs().compareTo(CLOCK_MARGIN) > 0) {
        ChatRoom room = invitation.room;
        invitation.isOpened = true;
        if (left.isNegative()) {
          invitation.obstacles.add(SyncReason.INVITE_EXPIRED);
          peersWithExpiredInvite.addAll(List.of(phone.simulated.peerId().toString(), phone.user));
          world.findings.countEvent("expired invites", phone + " " + room);
        }
        year.devices.runUntilDone(phone, "join", () -> phone.app.join(invitation.link, room.name));
        year.statuses.checkBeforeFirstContact(phone, room);
        if (!invitation.obstacles.isEmpty() && world.chance(Rates.Chat.SECOND_INVITE_PROBABILITY)) {
          tasks.add(new Task(room.owner, room, owner -> invite(owner, room, phone.user)));
        }
      }
    }
    // A second link replaces the failed join of the first.
    for (Invitation later : List.copyOf(invitations)) {
      if (later.isOpened) {
        invitations
            .subList(0, invitations.indexOf(later))
            .removeIf(
                earlier -> earlier.room.equals(later.room) && earlier.guest.equals(later.guest));
      }
    }
  }

  boolean hasOpenedExpiredInvite(String device) {
    return peersWithExpiredInvite.contains(device);
  }

  /** Returns true if a chat has a host, or an invite that has certainly not expired. */
  boolean mustBeShared(ChatRoom room) {
    return room.isHosted
        || openAtOwner.stream()
            .anyMatch(one -> one.room.equals(room) && timeLeft(one).compareTo(CLOCK_MARGIN) >= 0);
  }

  /** An admin's phone records the expiry of an unused invite in the member log, also offline. */
  boolean mayHaveUnsentExpiry(Device<ChatApp> phone, ChatRoom room) {
    return room.owner.equals(phone.user)
        && openAtOwner.stream()
            .anyMatch(one -> one.room.equals(room) && timeLeft(one).compareTo(CLOCK_MARGIN) < 0);
  }

  /** Records that a sync has completed the joins with valid links, and has informed an owner. */
  void confirmJoins(Device<ChatApp> phone) {
    openAtOwner.removeIf(
        one ->
            one.room.owner.equals(phone.user)
                && (one.room.members.contains(one.guest) || hasRestartedSinceExpiry(phone, one)));
    openAtOwner.stream()
        .filter(one -> one.room.owner.equals(phone.user))
        .filter(one -> timeLeft(one).plus(CLOCK_MARGIN).isNegative())
        .forEach(one -> one.appAfterExpiry = Optional.of(phone.app));
    for (Invitation invitation : List.copyOf(invitations)) {
      if (invitation.guest.equals(phone.user)
          && invitation.isOpened
          && invitation.obstacles.isEmpty()) {
        invitations.remove(invitation);
        invitation.room.members.add(phone.user);
        world.findings.countEvent("joins", phone + " " + invitation.room);
      }
    }
  }

  /**
   * A phone looks for expired invites at its start, and once in an hour in which the phone is
   * awake. A suspended phone can therefore record an expiry days after a sync.
   */
  private static boolean hasRestartedSinceExpiry(Device<ChatApp> owner, Invitation invitation) {
    return invitation.appAfterExpiry.filter(app -> !app.equals(owner.app)).isPresent();
  }

  /** Returns the chats that a phone shows without access, with the reasons that are true. */
  Map<ChatRoom, Set<SyncReason>> deadChats(Device<ChatApp> phone) {
    Map<ChatRoom, Set<SyncReason>> dead = new LinkedHashMap<>();
    for (Invitation invitation : invitations) {
      if (invitation.guest.equals(phone.user)
          && invitation.isOpened
          && !invitation.obstacles.isEmpty()) {
        if (timeLeft(invitation).compareTo(CLOCK_MARGIN) < 0) {
          invitation.obstacles.add(SyncReason.INVITE_EXPIRED);
        }
        dead.put(invitation.room, invitation.obstacles);
      }
    }
    year.rooms.stream()
        .filter(room -> room.removals.containsKey(phone.user))
        .forEach(room -> dead.put(room, Set.of(SyncReason.REMOVED)));
    return dead;
  }

  /** Lets the user of a phone that has just synced change the chats, and send the new links. */
  void performTasks(Device<ChatApp> phone) {
    for (Task task : List.copyOf(tasks)) {
      if (task.user.equals(phone.user) && world.day() < world.plan.days()) {
        tasks.remove(task);
        if (task.room.members.contains(phone.user)) {
          task.action.accept(phone);
          if (task.room.members.contains(phone.user)) {
            year.statuses.syncChat(phone, task.room);
          }
        }
      }
    }
    for (Invitation invitation : invitations) {
      if (invitation.room.owner.equals(phone.user) && invitation.dueDay == Integer.MAX_VALUE) {
        invitation.dueDay = world.day() + year.drawDaysUntilLinkIsOpened();
      }
    }
    for (ChatRoom room : deadChats(phone).keySet()) {
      if (world.chance(Rates.Chat.CLEANUP_PROBABILITY)) {
        delete(phone, room, UnsentChanges.DISCARD);
        forgetDeadChat(phone, room);
      }
    }
  }

  private void leave(Device<ChatApp> phone, ChatRoom room) {
    if (!room.owner.equals(phone.user)) {
      year.devices.runUntilDone(
          phone, "leave", () -> phone.app.account.leave(ChatYear.chat(phone, room).database.id()));
      room.members.remove(phone.user);
      year.statuses.syncAfterLeaving(phone, room);
      delete(phone, room, UnsentChanges.KEEP);
      world.findings.countEvent("departures", phone + " " + room);
    }
  }

  private void delete(Device<ChatApp> phone, ChatRoom room, UnsentChanges unsent) {
    if (!year.callConnected(phone, "delete", () -> phone.app.delete(room.address, unsent))) {
      year.findings.add(Symptom.REMOVAL_PENDING, phone, phone.app.pleach.pendingRemovals());
    }
  }

  /** Removes a member on the connected phone of the owner. */
  void remove(Device<ChatApp> owner, ChatRoom room, String user) {
    Device<ChatApp> removed = year.phones.of(user);
    if (user.equals(room.owner) || !room.members.contains(user)) {
      return;
    }
    room.members.remove(user);
    Operation decision = new Operation("remove " + user).in(room.name);
    year.ledger.record(decision, owner.copy, world.day());
    room.removals.put(user, new ChatRoom.Removal(decision, new ArrayList<>()));
    room.unsent(removed.copy).forEach(one -> year.checks.expectRevocation(removed, room, one));
    year.devices.runUntilDone(owner, "revoke", () -> ChatYear.chat(owner, room).remove(user));
    world.findings.countEvent("removals", removed + " " + room);
  }

  private void forgetDeadChat(Device<ChatApp> phone, ChatRoom room) {
    room.removals.remove(phone.user);
    invitations.removeIf(
        one -> one.isOpened && one.room.equals(room) && one.guest.equals(phone.user));
  }

  /** Records the end of a phone, whose removal cancels its invites. */
  void forgetPhone(Device<ChatApp> old) {
    deadChats(old).keySet().forEach(room -> forgetDeadChat(old, room));
    List<ChatRoom> lost = year.roomsOf(old).stream().filter(room -> !room.isHosted).toList();
    lost.forEach(room -> room.members.clear());
    year.rooms.removeAll(lost);
    invitations.removeIf(one -> lost.contains(one.room));
    invitations.stream()
        .filter(one -> one.room.owner.equals(old.user))
        .forEach(one -> one.obstacles.add(SyncReason.INVITE_USED));
  }
}
