package dev.pleach.test.year;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Hires and removes the technicians of the field team, and replaces lost and old devices. */
final class FieldStaff {
  private static final int SECONDS_TO_JOIN = 15;
  private static final int DAYS_UNTIL_PHONE_IS_RETURNED = 7;

  private final FieldYear year;
  private final World world;
  private final Devices<FieldApp> devices;
  private final Host host;
  private final Accounts<FieldApp> accounts;

  /** The office's tasks. A task returns false if the office must try again on the next day. */
  private final List<BooleanSupplier> tasks = new ArrayList<>();

  /** The devices for which a task exists. */
  private final Set<Device<FieldApp>> leaving = new HashSet<>();

  private Device<FieldApp> office;
  private String recoveryLink = "";

  FieldStaff(FieldYear year, Host host) {
    this.year = year;
    this.host = host;
    world = year.world;
    devices = year.devices;
    accounts = new Accounts<>(year);
    office = install(FieldApp.OFFICE, Rates.DESKTOP);
  }

  Device<FieldApp> office() {
    return office;
  }

  List<Device<FieldApp>> phones() {
    return devices.all().stream().filter(device -> !device.equals(office)).toList();
  }

  /** Returns the names of the technicians who have a phone, and are at work. */
  List<String> available() {
    return phones().stream()
        .filter(phone -> !phone.hasLostAccess && !phone.isAway(world.day()))
        .map(phone -> phone.user)
        .toList();
  }

  private Device<FieldApp> install(String user, Rates.OfDevice rates) {
    return devices.install(user, rates, options -> {}, pleach -> new FieldApp(pleach, user));
  }

  void createDatabase() {
    devices.connect(List.of(office), host.ifUp());
    office.app.create(link -> recoveryLink = link, host.address(), Host.TOKEN);
  }

  boolean hire() {
    String name = "technician" + world.nextSerial();
    join(
        name,
        Rates.PHONE,
        devices.callUntilDone(office, "invite", () -> office.app.inviteTechnician(name)));
    return true;
  }

  private Device<FieldApp> join(String user, Rates.OfDevice rates, String link) {
    boolean isOffice = user.equals(FieldApp.OFFICE);
    boolean isAtHost =
        !isOffice && year.hasClosures() && world.chance(Rates.Field.JOIN_AT_HOST_PROBABILITY);
    if (isAtHost) {
      // The host must have the invite.
      devices.connect(List.of(office), host.ifUp());
      devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_JOIN));
    }
    Device<FieldApp> device = install(user, rates);
    device.app.join(link);
    year.status.checkBeforeFirstContact(device);
    devices.connect(isOffice || isAtHost ? List.of(device) : List.of(office, device), host.ifUp());
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_JOIN));
    String place = isAtHost ? "with the host alone" : "in the office";
    if (!accounts.checkJoined(device, isOffice ? "with the recovery link" : place)) {
      throw new IllegalStateException(device + " cannot join");
    }
    if (isAtHost) {
      world.findings.countEvent("joins with the host alone", device);
      year.syncWithHost(List.of(device));
    } else {
      devices.passSeconds(5);
    }
    return device;
  }

  /** Performs the tasks that are possible today. */
  void performTasks() {
    for (BooleanSupplier task : List.copyOf(tasks)) {
      if (host.isUp() && !devices.isAnyDiskFull() && devices.isReady(office)) {
        devices.connect(List.of(office), host.ifUp());
        if (task.getAsBoolean()) {
          tasks.remove(task);
        }
      }
    }
  }

  void replace(Device<FieldApp> old, boolean isLost) {
    if (old.equals(office) ? !host.isUp() || !tasks.isEmpty() : !leaving.add(old)) {
      return;
    }
    world.findings.countEvent(isLost ? "lost devices" : "replaced devices", old);
    if (isLost) {
      year.discard(old);
    }
    if (old.equals(office)) {
      office = join(FieldApp.OFFICE, Rates.DESKTOP, recoveryLink);
      tasks.add(() -> accounts.removeDevice(office, old));
      return;
    }
    tasks.add(
        () -> {
          if (!(isLost ? accounts.removeDevice(office, old) : handIn(old, false))) {
            return false;
          }
          String link =
              devices.callUntilDone(office, "inviteDevice", () -> office.app.invitePhone(old.user));
          join(old.user, Rates.PHONE, link);
          return true;
        });
  }

  /** Lets a technician sign out or leave in the office, and resets the phone. */
  private boolean handIn(Device<FieldApp> phone, boolean leavesTeam) {
    if (phone.isAway(world.day())) {
      return false;
    }
    devices.connect(List.of(office, phone), host.ifUp());
    if (!(leavesTeam ? accounts.leave(phone) : accounts.signOut(phone))) {
      return false;
    }
    year.discard(phone);
    return true;
  }

  /** Lets a technician leave, or removes a technician who keeps using the phone for a week. */
  void changeStaff() {
    List<Device<FieldApp>> candidates =
        phones().stream().filter(phone -> !leaving.contains(phone)).toList();
    if (candidates.isEmpty()) {
      return;
    }
    Device<FieldApp> phone = world.pick(candidates);
    leaving.add(phone);
    world.findings.countEvent("staff changes", phone);
    if (world.chance(0.5)) {
      tasks.add(() -> handIn(phone, true) && hire());
    } else {
      tasks.add(() -> dismiss(phone) && hire());
    }
  }

  private boolean dismiss(Device<FieldApp> phone) {
    if (!accounts.removeMember(office, phone)) {
      return false;
    }
    int returnDay = world.day() + DAYS_UNTIL_PHONE_IS_RETURNED;
    tasks.add(
        () -> {
          if (world.day() >= returnDay) {
            devices.discard(phone);
          }
          return world.day() >= returnDay;
        });
    return true;
  }
}
