package dev.pleach.test.removal;

import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.simulator.SeededRandom;
import java.util.List;
import java.util.Optional;

/** Performs the actions that change which part of the database a device stores and syncs. */
final class SelectionActions {
  private SelectionActions() {}

  /** Evicts a collection, which the device may store without syncing the collection. */
  static void evict(Simulation simulation, SeededRandom random) {
    String name = drawCollection(random);
    simulation
        .drawDevice(random, one -> one.isJoined() && isListed(one, name))
        .ifPresent(
            device -> {
              simulation.log(device + " evicts " + name);
              boolean isDeleted = device.database().evictCollection(name, UnsentChanges.KEEP);
              simulation.logResult(isDeleted ? "deleted" : "pending");
            });
  }

  /** Requests a collection, or creates the collection again after an eviction or a drop. */
  static void request(Simulation simulation, SeededRandom random) {
    String name = drawCollection(random);
    simulation
        .drawDevice(random, one -> one.isMember() && !one.localCollections().contains(name))
        .ifPresent(
            device -> {
              if (isListed(device, name)) {
                simulation.log(device + " requests " + name);
                device.database().collection(name);
              } else {
                simulation.log(device + " creates " + name + " again");
                device.createOrRestore(name);
              }
            });
  }

  static void select(Simulation simulation, SeededRandom random) {
    List<String> patterns = Simulation.drawPatterns(random, 0.4);
    simulation
        .drawDevice(random, Device::isJoined)
        .ifPresent(
            device -> {
              simulation.log(device + " selects " + patterns);
              device.database().setSyncedCollections(patterns);
            });
  }

  static void subscribe(Simulation simulation, SeededRandom random) {
    String name = drawCollection(random);
    Optional<Device> found =
        simulation.drawDevice(random, one -> one.isJoined() && isListed(one, name));
    if (found.isEmpty()) {
      return;
    }
    Device device = found.orElseThrow();
    Subscriptions subscriptions = device.database().subscriptions(name);
    if (!subscriptions.list().isEmpty() && random.chance(0.5)) {
      simulation.log(device + " syncs all documents of " + name);
      subscriptions.syncAll();
    } else {
      int group = random.nextInt(2);
      simulation.log(device + " subscribes to group " + group + " of " + name);
      subscriptions.setCacheSize(0);
      subscriptions.subscribe("group", Filter.eq(DataActions.GROUP, group));
    }
  }

  static void drop(Simulation simulation, SeededRandom random) {
    String name = random.pick(Simulation.COLLECTIONS);
    DataActions.drawHolder(simulation, random, name)
        .ifPresent(
            device -> {
              simulation.log(device + " drops " + name + " everywhere");
              device.database().dropCollectionEverywhere(name);
            });
  }

  /** Deletes the database, which the device may have left before. */
  static void delete(Simulation simulation, SeededRandom random) {
    simulation
        .drawDevice(random, one -> !one.hasDeleted)
        .ifPresent(
            device -> {
              simulation.log(device + " deletes the database");
              boolean isDeleted =
                  device.pleach().deleteDatabase(simulation.databaseId, UnsentChanges.KEEP);
              device.hasDeleted = true;
              simulation.logResult(isDeleted ? "deleted" : "pending");
              if (isDeleted) {
                simulation.ledger.checkNothingRemains(device);
              }
            });
  }

  /** Leaves the database. The documents stay in the store, even with {@code DISCARD}. */
  static void leave(Simulation simulation, SeededRandom random) {
    UnsentChanges unsent = random.pick(List.of(UnsentChanges.values()));
    Optional<Device> found = simulation.drawDevice(random, Device::isJoined);
    if (found.isPresent()) {
      Device device = found.orElseThrow();
      simulation.log(device + " leaves with " + unsent);
      boolean hasLeft = device.pleach().leaveDatabase(simulation.databaseId, unsent);
      simulation.logResult(hasLeft ? "left" : "pending");
      if (random.chance(0.5)) {
        join(simulation, device, Simulation.drawPatterns(random, 0.2));
      }
    }
  }

  static void join(Simulation simulation, SeededRandom random) {
    List<String> patterns = Simulation.drawPatterns(random, 0.5);
    simulation
        .drawDevice(random, one -> !one.isJoined())
        .ifPresent(device -> join(simulation, device, patterns));
  }

  static void join(Simulation simulation, Device device, List<String> patterns) {
    simulation.log(device + " joins again for " + patterns);
    device.hasDeleted = false;
    Invite invite =
        new Invite(
            simulation.databaseId, simulation.host.stream().map(one -> one.address()).toList());
    device.pleach().join(invite, device.toString(), patterns);
  }

  private static String drawCollection(SeededRandom random) {
    return random.chance(0.7) ? "album" : "notes";
  }

  private static boolean isListed(Device device, String name) {
    return device.database().collectionNames().contains(name);
  }
}
