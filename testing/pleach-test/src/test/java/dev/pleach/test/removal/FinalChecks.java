package dev.pleach.test.removal;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.test.TestDevice;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Ends all faults of a history, and checks that removals complete and that nothing is lost. */
final class FinalChecks {
  /** Exceeds the longest interval at which Pleach repeats a request. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(40);

  private final Simulation simulation;

  private FinalChecks(Simulation simulation) {
    this.simulation = simulation;
  }

  static void check(Simulation simulation) {
    FinalChecks checks = new FinalChecks(simulation);
    Device last = checks.addLastDevice();
    checks.checkRemovals();
    checks.requestEverything();
    checks.checkReadable(last);
  }

  /** Adds a device of the owner that syncs all collections and has no limit. */
  private Device addLastDevice() {
    simulation.log("all faults end");
    simulation.cancelCrashes();
    simulation.network.heal();
    // A device that has left without a deletion may have the only copy of the member log.
    for (Device device : simulation.devices) {
      if (!device.isJoined() && !device.hasDeleted && pendingOn(device).isEmpty()) {
        SelectionActions.join(simulation, device, List.of());
      }
    }
    List<Device> owners = simulation.devices.stream().filter(one -> one.belongsToOwner).toList();
    Device inviter = owners.stream().filter(Device::isJoined).findFirst().orElse(owners.get(0));
    if (!inviter.isJoined()) {
      SelectionActions.join(simulation, inviter, List.of());
    }
    passUntil(inviter::isMember);
    TestDevice last = simulation.network.device("last");
    if (simulation.usesFolder) {
      last.pleach().syncThrough(Simulation.FOLDER);
    }
    return simulation.join(inviter, last, true, Simulation.EVERY_COLLECTION);
  }

  private void checkRemovals() {
    passUntil(() -> simulation.devices.stream().allMatch(device -> pendingOn(device).isEmpty()));
    simulation.network.pass(Duration.ofSeconds(5));
    for (Device device : simulation.devices) {
      List<PendingRemoval> pending = pendingOn(device);
      if (!pending.isEmpty()) {
        simulation.fail(Law.REMOVALS_COMPLETE, device + " still has " + pending);
      } else if (device.hasDeleted) {
        simulation.ledger.checkNothingRemains(device);
      }
    }
    simulation.log("all devices compact");
    simulation.devices.forEach(device -> device.pleach().compact());
    simulation.ledger.checkCopies();
  }

  private static List<PendingRemoval> pendingOn(Device device) {
    return device.pleach().pendingRemovals();
  }

  private void requestEverything() {
    simulation.log("all devices join, and request all documents");
    for (Device device : simulation.devices) {
      device.pleach().joinDatabase(simulation.databaseId);
    }
    passUntil(() -> simulation.devices.stream().allMatch(Device::isMember));
    simulation.network.pass(Duration.ofSeconds(5));
    for (Device device : simulation.devices) {
      Database database = device.database();
      for (String name : Simulation.COLLECTIONS) {
        device.createOrRestore(name);
        database.subscriptions(name).syncAll();
      }
    }
  }

  private void checkReadable(Device last) {
    List<Item.Write> writes = simulation.ledger.required(Item.Write.class);
    passUntil(() -> writes.stream().allMatch(write -> shows(last, write)));
    for (Item item : simulation.ledger.required(Item.class)) {
      boolean isReadable =
          item instanceof Item.Write write
              ? shows(last, write)
              : DataActions.canRead(last, (Item.Photo) item);
      if (!isReadable) {
        simulation.fail(Law.EVERYTHING_IS_READABLE, last + " cannot read " + item);
      }
    }
    simulation.ledger.checkCopies();
  }

  private static boolean shows(Device device, Item.Write write) {
    return device.localCollections().contains(write.collection())
        && device
            .database()
            .collection(write.collection())
            .findById(write.id())
            .filter(document -> document.fields().containsKey(write.field()))
            .isPresent();
  }

  /** Advances time until a condition holds, or until the longest wait has passed. */
  private void passUntil(BooleanSupplier condition) {
    Duration end = simulation.network.elapsed().plus(WAIT_MAX);
    Duration pause = Duration.ofSeconds(2);
    while (!condition.getAsBoolean() && simulation.network.elapsed().compareTo(end) < 0) {
      simulation.network.pass(pause);
      pause = pause.plus(pause.dividedBy(2));
    }
  }
}
