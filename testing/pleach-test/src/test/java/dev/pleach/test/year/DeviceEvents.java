package dev.pleach.test.year;

import dev.pleach.simulator.CrashPoint;
import dev.pleach.test.DeviceSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Draws the events that can happen to any device, such as crashes, restores and full disks. */
final class DeviceEvents<A extends App> {
  private static final int ABSENCE_FACTOR_MAX = 2;
  private static final int WRITES_BEFORE_CRASH_MAX = 20;

  private record Backup(DeviceSnapshot snapshot, Copy copy, int restoreDay) {}

  private final World world;
  private final Year<A> year;
  private final Devices<A> devices;
  private final Map<Device<A>, Backup> backups = new HashMap<>();

  DeviceEvents(World world, Year<A> year, Devices<A> devices) {
    this.world = world;
    this.year = year;
    this.devices = devices;
  }

  /** Draws the events of one device for the current day. */
  void draw(Device<A> device) {
    if (device.hasLostAccess) {
      return;
    }
    drawInterruptions(device);
    if (!device.simulated.isRunning()) {
      return;
    }
    drawRestore(device);
    if (happens(device, "full disks", device.rates.fullDisks())) {
      device.hasFullDisk = true;
      device.lastDayWithFullDisk = world.day();
      device.simulated.fillDisk();
    }
    // A restore after a loss would bring back a device that the owner has already replaced.
    if (device.hasSynced && !backups.containsKey(device)) {
      if (world.happensToday(device.rates.losses())) {
        year.replace(device, true);
      } else if (world.happensToday(device.rates.replacements())) {
        year.replace(device, false);
      }
    }
  }

  private void drawInterruptions(Device<A> device) {
    Rates.OfDevice rates = device.rates;
    if (!device.isAway(world.day()) && world.happensToday(rates.absences(), ABSENCE_FACTOR_MAX)) {
      device.lastDayAway = world.day() + world.between(7, 21);
      world.findings.countEvent("absences", device);
    }
    if (happens(device, "clock changes", Rates.CLOCK_CHANGES_PER_YEAR)) {
      devices.changeClock(device);
    }
    if (world.happensToday(rates.kills(), 1)) {
      world.findings.countEvent("kills", device);
      device.simulated.crash();
    }
    devices.startCrashed();
    if (happens(device, "crashes", rates.crashes())) {
      CrashPoint point = world.pick(List.of(CrashPoint.values()));
      devices.crashes.schedule(device.simulated, world.between(1, WRITES_BEFORE_CRASH_MAX), point);
    }
  }

  private void drawRestore(Device<A> device) {
    Backup backup = backups.get(device);
    if (backup == null) {
      if (device.hasSynced && world.happensToday(device.rates.restores())) {
        int restoreDay = world.day() + world.between(1, 7);
        backups.put(
            device, new Backup(device.simulated.snapshot(), device.copy.backUp(), restoreDay));
        world.findings.countEvent("backups", device);
      }
    } else if (world.day() >= backup.restoreDay()) {
      backups.remove(device);
      world.findings.countEvent("restores", device);
      year.beforeDataLoss(device);
      world.ledger.restore(device.copy, backup.copy());
      device.simulated.restore(backup.snapshot());
    }
  }

  /** Frees a full disk. A disk stays full for one day. */
  void freeDisk(Device<A> device) {
    if (device.hasFullDisk) {
      device.hasFullDisk = false;
      device.simulated.freeDisk();
    }
  }

  private boolean happens(Device<A> device, String name, double perYear) {
    boolean happens = world.happensToday(perYear);
    if (happens) {
      world.findings.countEvent(name, device);
    }
    return happens;
  }
}
