package dev.pleach.test.year;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.InviteTerms;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Installs, upgrades and replaces the devices of the farm. */
final class FarmStaff {
  private static final int SECONDS_TO_JOIN = 15;

  private final Year<FarmApp> year;
  private final World world;
  private final Devices<FarmApp> devices;
  private final Host host;
  private final Accounts<FarmApp> accounts;

  /** The days on which each user installs the versions 2 to 4. */
  private final Map<String, List<Integer>> upgradeDays = new HashMap<>();

  /** The rest of a replacement, which returns false if the office must try again. */
  private Optional<BooleanSupplier> task = Optional.empty();

  private Optional<Device<FarmApp>> inBackground = Optional.empty();
  private Device<FarmApp> office;
  private String recoveryLink = "";

  FarmStaff(Year<FarmApp> year, Host host) {
    this.year = year;
    this.host = host;
    world = year.world;
    devices = year.devices;
    accounts = new Accounts<>(year);
    planUpgrades(FarmApp.OFFICE, 0);
    office = install(FarmApp.OFFICE);
  }

  Device<FarmApp> office() {
    return office;
  }

  /** A version is released after each fifth of the run. */
  private void planUpgrades(String user, int delayDays) {
    int days = world.plan.days();
    upgradeDays.put(
        user, IntStream.of(1, 2, 3).mapToObj(i -> 1 + i * days / 5 + delayDays).toList());
  }

  private int versionOf(String user) {
    return 1 + (int) upgradeDays.get(user).stream().filter(day -> day <= world.day()).count();
  }

  private Device<FarmApp> install(String user) {
    return devices.install(
        user,
        user.equals(FarmApp.OFFICE) ? Rates.DESKTOP : Rates.PHONE,
        options -> {},
        pleach ->
            new FarmApp(
                pleach,
                user,
                versionOf(user),
                inBackground.filter(device -> device.user.equals(user)).isPresent()));
  }

  void createDatabase() {
    devices.connect(List.of(office), host.ifUp());
    office.app.create(link -> recoveryLink = link, host.address(), Host.TOKEN);
  }

  /** Adds the workers. The first worker stays on version 1 until version 4 is long in use. */
  void hire() {
    int days = world.plan.days();
    for (int i = 0; i < Rates.Farm.WORKERS; i++) {
      String name = "worker" + i;
      planUpgrades(name, world.between(0, i * days / 10));
      if (i == 0) {
        upgradeDays.put(name, Collections.nCopies(FarmVersions.LATEST - 1, 1 + days * 5 / 6));
      }
      join(name, office.members().invite(InviteTerms.of(Role.WRITE).withName(name)).link());
    }
  }

  private Device<FarmApp> join(String user, String link) {
    Device<FarmApp> device = install(user);
    device.app.join(link);
    year.status.checkBeforeFirstContact(device);
    boolean isOffice = user.equals(FarmApp.OFFICE);
    devices.connect(isOffice ? List.of(device) : List.of(office, device), host.ifUp());
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_JOIN));
    if (!accounts.checkJoined(device, isOffice ? "with the recovery link" : "in the office")) {
      throw new IllegalStateException(device + " cannot join");
    }
    return device;
  }

  /** Restarts the devices whose users install a new version today. */
  void upgrade() {
    for (Device<FarmApp> device : devices.all()) {
      if (upgradeDays.get(device.user).contains(world.day())) {
        world.findings.countEvent("upgrades to version " + versionOf(device.user), device);
        restart(device);
      }
    }
  }

  private void restart(Device<FarmApp> device) {
    devices.run(device, "close", device.simulated::stop);
    devices.startCrashed();
  }

  /** Starts an application without a status bar, and shows the status bar after an action. */
  void runInBackground(Device<FarmApp> device, Runnable action) {
    world.findings.count("background starts");
    inBackground = Optional.of(device);
    restart(device);
    action.run();
    inBackground = Optional.empty();
    if (device.simulated.isRunning()) {
      device.app.showStatusBar();
    }
  }

  void replace(Device<FarmApp> old, boolean isLost) {
    if (task.isPresent() || !host.isUp()) {
      return;
    }
    world.findings.countEvent(isLost ? "lost devices" : "replaced devices", old);
    if (isLost) {
      year.discard(old);
    }
    if (old.equals(office)) {
      office = join(FarmApp.OFFICE, recoveryLink);
      task = Optional.of(() -> accounts.removeDevice(office, old));
    } else {
      task = Optional.of(() -> replacePhone(old, isLost));
    }
  }

  private boolean replacePhone(Device<FarmApp> old, boolean isLost) {
    if (!(isLost ? accounts.removeDevice(office, old) : handIn(old))) {
      return false;
    }
    Optional<Duration> validity = Optional.of(Duration.ofDays(7));
    join(
        old.user,
        devices.callUntilDone(
            office,
            "inviteDevice",
            () -> office.members().inviteDevice(old.user, validity).link()));
    return true;
  }

  private boolean handIn(Device<FarmApp> phone) {
    if (phone.isAway(world.day())) {
      return false;
    }
    devices.connect(List.of(office, phone), host.ifUp());
    if (!accounts.signOut(phone)) {
      return false;
    }
    year.discard(phone);
    return true;
  }

  /** Continues a replacement if that is possible today. */
  void performTask() {
    if (task.isPresent() && host.isUp() && !devices.isAnyDiskFull() && devices.isReady(office)) {
      devices.connect(List.of(office), host.ifUp());
      task = task.filter(rest -> !rest.getAsBoolean());
    }
  }
}
