package dev.pleach.test.removal;

import dev.pleach.docdb.BackupResult;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.TestDevice;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Performs the actions that replace, restore, restart and disconnect devices. */
final class DeviceActions {
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(20);

  private DeviceActions() {}

  /**
   * Wipes a device that reports {@code isSaved} after a sync, and adds a new device.
   *
   * <p>The status covers only the device's own work, and describes the last contact. The reset is
   * therefore omitted if the device has the last copy of another device's work, or of work whose
   * second copy was on a device that a user has wiped. A copy on a device with a pending removal
   * does not count.
   */
  static void reset(Simulation simulation, SeededRandom random) {
    Optional<Device> found = simulation.drawDevice(random, Device::isMember);
    if (found.isEmpty()) {
      return;
    }
    Device old = found.orElseThrow();
    simulation.cancelCrashes();
    simulation.log(old + " syncs");
    simulation.logResult(old.pleach().sync(SYNC_TIMEOUT).outcome().name());
    Optional<Device> inviter =
        simulation.drawDevice(
            random, one -> !one.equals(old) && one.belongsToOwner && one.isMember());
    boolean isSaved = old.database().syncState().isSaved();
    simulation.logResult(isSaved ? "saved" : "not saved");
    if (!isSaved) {
      return;
    }
    List<Item> unsaved =
        simulation.ledger.lastCopiesOn(old).stream()
            .filter(item -> item.author().equals(old) && !simulation.ledger.wasOnWipedDevice(item))
            .toList();
    if (!unsaved.isEmpty()) {
      simulation.fail(Law.SAVED_WORK_SURVIVES, "the reset of " + old + " would lose " + unsaved);
    }
    if (inviter.isPresent() && simulation.ledger.lastKeptCopiesOn(old).isEmpty()) {
      simulation.wipe(old);
      addReplacement(simulation, inviter.orElseThrow(), old.belongsToOwner, random);
    }
  }

  /** Adds a device next to its inviter, so that no later step finds the invite unused. */
  private static void addReplacement(
      Simulation simulation, Device inviter, boolean belongsToOwner, SeededRandom random) {
    inviter.isPartitioned = false;
    simulation.log(inviter + " is connected, and invites a device");
    TestDevice next = simulation.start(random, options -> {});
    simulation.join(inviter, next, belongsToOwner, Simulation.drawPatterns(random, 0.7));
    simulation.resetLinks();
    simulation.network.pass(Duration.ofSeconds(5));
  }

  /** Restores a backup on another device of the same member, which first changes its patterns. */
  static void restoreElsewhere(Simulation simulation, SeededRandom random) throws IOException {
    Optional<Device> source =
        simulation.drawDevice(random, one -> one.belongsToOwner && one.isMember());
    Optional<Device> target =
        simulation.drawDevice(
            random, one -> one.belongsToOwner && !source.equals(Optional.of(one)));
    if (source.isPresent() && target.isPresent()) {
      ByteArrayOutputStream archive = new ByteArrayOutputStream();
      backUp(simulation, source.orElseThrow(), archive);
      Device device = target.orElseThrow();
      SelectionActions.join(simulation, device, Simulation.drawPatterns(random, 0));
      simulation.log(device + " restores the backup");
      device.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
    }
  }

  /** Restores a backup on a new device that selects one collection, and wipes the old device. */
  static void moveByBackup(Simulation simulation, SeededRandom random) throws IOException {
    Optional<Device> found = simulation.drawDevice(random, Device::isMember);
    if (found.isEmpty()) {
      return;
    }
    Device old = found.orElseThrow();
    simulation.cancelCrashes();
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    if (!backUp(simulation, old, archive).warnings().isEmpty()) {
      return;
    }
    List<Item> lastCopies = simulation.ledger.lastKeptCopiesOn(old);
    simulation.wipe(old);
    String selected = random.pick(Simulation.COLLECTIONS);
    TestDevice next = simulation.start(random, options -> options.keeps(selected::equals));
    simulation.log(next + " selects only " + selected + ", and restores the backup");
    Device device = simulation.add(next, old.belongsToOwner);
    device.isPartitioned = old.isPartitioned;
    simulation.resetLinks();
    next.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
    for (Item item : lastCopies) {
      if (!simulation.ledger.isOn(next, item)) {
        simulation.ledger.release(item);
        simulation.fail(Law.BACKUP_IS_COMPLETE, "the backup of " + old + " lacks " + item);
      }
    }
  }

  private static BackupResult backUp(
      Simulation simulation, Device device, ByteArrayOutputStream archive) throws IOException {
    simulation.log(device + " makes a backup");
    BackupResult result = device.database().backup(archive);
    simulation.logResult(result.warnings().size() + " warnings");
    return result;
  }

  static void restart(Simulation simulation, SeededRandom random) {
    Device device = random.pick(simulation.devices);
    boolean crashes = random.chance(0.5);
    simulation.log(device + (crashes ? " loses power and starts" : " restarts"));
    if (crashes) {
      device.simulated.crash();
    }
    device.simulated.restart();
  }

  static void scheduleCrash(Simulation simulation, SeededRandom random) {
    Device device = random.pick(simulation.devices);
    int writes = random.between(1, 12);
    CrashPoint point = random.pick(List.of(CrashPoint.values()));
    simulation.log(device + " will crash at write " + writes + " from now, " + point);
    device.simulated.crashAtWrite(writes, point);
  }

  static void compact(Simulation simulation, SeededRandom random) {
    simulation.log("all devices compact");
    simulation.devices.forEach(device -> device.pleach().compact());
  }

  static void partition(Simulation simulation, SeededRandom random) {
    Device device = random.pick(simulation.devices);
    simulation.log(device + " is disconnected");
    device.isPartitioned = true;
    simulation.network.partition(device.simulated);
  }

  static void heal(Simulation simulation, SeededRandom random) {
    simulation.log("all devices are connected");
    simulation.devices.forEach(device -> device.isPartitioned = false);
    simulation.network.heal();
  }

  /** Outlasts the grace period of attachments. Idle connections would only take processor time. */
  static void passADay(Simulation simulation, SeededRandom random) {
    simulation.log("26 hours pass without connections");
    simulation.network.disconnectAll();
    simulation.network.pass(Duration.ofHours(26));
    simulation.resetLinks();
  }
}
