package dev.pleach.test.year;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Signs the devices of the club in and out, and replaces lost and old devices. */
final class ClubMembers {
  private static final List<String> NAMES = List.of("auditor1", "auditor2", "coach", "player");
  private static final Rates.OfDevice TABLET = new Rates.OfDevice(0, 0, 0, 0, 0, 0, 0);

  private final ClubYear year;
  private final World world;
  private final Devices<ClubApp> devices;
  private final ClubWork work;
  private final Optional<Host> host;
  private final Accounts<ClubApp> accounts;
  private Device<ClubApp> treasurer;
  private String recoveryLink = "";

  /** The replacement in progress, which returns false if it must continue on another day. */
  private Optional<BooleanSupplier> replacement = Optional.empty();

  ClubMembers(ClubYear year, ClubWork work, Optional<Host> host) {
    this.year = year;
    this.work = work;
    this.host = host;
    world = year.world;
    devices = year.devices;
    accounts = new Accounts<>(year);
    treasurer = install(ClubApp.TREASURER, Rates.DESKTOP);
  }

  static boolean isAuditor(Device<ClubApp> device) {
    return device.user.startsWith("auditor");
  }

  static long receiptsMax(String user) {
    return user.equals(ClubApp.TREASURER)
        ? Rates.Club.TREASURER_RECEIPTS_MAX
        : Rates.Club.MEMBER_RECEIPTS_MAX;
  }

  Device<ClubApp> treasurer() {
    return treasurer;
  }

  boolean hasTreasurer() {
    return devices.all().contains(treasurer);
  }

  private Device<ClubApp> install(String user, Rates.OfDevice rates) {
    boolean isTreasurer = user.equals(ClubApp.TREASURER);
    return devices.install(
        user,
        rates,
        options ->
            options
                .roomBytesMax(receiptsMax(user) * Rates.PHOTO_BYTES)
                .keepsAttachments(isTreasurer && host.isEmpty()),
        ClubApp::new);
  }

  void createDatabase() {
    treasurer.app.create(link -> recoveryLink = link);
    year.connect(List.of(treasurer));
    host.ifPresent(one -> treasurer.app.database().hostAt(one.address(), Host.TOKEN));
  }

  void inviteAll() {
    NAMES.forEach(name -> join(name, Rates.PHONE, treasurer.app.inviteMember(name)));
  }

  /** Lets a new device join while all members are present. */
  private Device<ClubApp> join(String user, Rates.OfDevice rates, String link) {
    Device<ClubApp> device = install(user, rates);
    device.app.join(link, device.toString());
    year.status.checkBeforeFirstContact(device);
    year.connect(devices.all());
    if (!accounts.checkJoined(device, "at a meeting")) {
      throw new IllegalStateException(device + " cannot join");
    }
    year.meet(devices.all());
    return device;
  }

  private Device<ClubApp> signIn(String user, Rates.OfDevice rates) {
    return join(
        user,
        rates,
        devices.callUntilDone(treasurer, "inviteDevice", () -> treasurer.app.inviteDevice(user)));
  }

  /** Begins a replacement, unless another one is in progress. */
  void replace(Device<ClubApp> old, boolean isLost) {
    if (replacement.isPresent()) {
      return;
    }
    world.findings.countEvent(isLost ? "lost devices" : "replaced devices", old);
    if (isLost) {
      year.discard(old);
    }
    replacement =
        Optional.of(
            () -> {
              if (!hasTreasurer()) {
                treasurer = join(ClubApp.TREASURER, Rates.DESKTOP, recoveryLink);
              }
              if (!(isLost ? accounts.removeDevice(treasurer, old) : signOut(old))) {
                return false;
              }
              if (!old.user.equals(ClubApp.TREASURER)) {
                signIn(old.user, Rates.PHONE);
              }
              return true;
            });
  }

  /** Changes devices only when everybody is present, because the guides ask for a sync first. */
  void performTasks() {
    if (!devices.areAllAvailable() || !host.stream().allMatch(Host::isUp)) {
      return;
    }
    if (replacement.isEmpty() && world.happensToday(Rates.Club.BORROWED_TABLETS_PER_YEAR)) {
      useBorrowedTablet();
    }
    if (replacement.isPresent()) {
      year.meet(devices.all());
      replacement = replacement.filter(task -> !task.getAsBoolean());
    }
  }

  /** Lets a member sign in on a tablet, with its own data directory, to record one expense. */
  private void useBorrowedTablet() {
    Device<ClubApp> tablet = signIn(world.pick(NAMES.subList(2, 4)), TABLET);
    world.findings.countEvent("borrowed tablets", tablet);
    work.addExpense(tablet);
    replacement = Optional.of(() -> signOut(tablet));
  }

  /** Signs a device out, deletes its data, and resets the device. */
  private boolean signOut(Device<ClubApp> device) {
    if (!accounts.signOut(device)) {
      return false;
    }
    year.meet(devices.all());
    if (devices.run(device, "deleteDatabase", () -> device.app.deleteLocalData())) {
      year.reportUnlessLate(
          () ->
              device.app.pleach.pendingRemovals().stream()
                  .map(pending -> "after a sign-out: " + pending)
                  .map(detail -> new Finding(Symptom.REMOVAL_PENDING, device.toString(), detail))
                  .toList());
    }
    year.discard(device);
    return true;
  }
}
