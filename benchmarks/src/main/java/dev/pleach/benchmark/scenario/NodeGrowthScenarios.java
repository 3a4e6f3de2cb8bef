package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.scenario.GrowthMeter.Growth;
import dev.pleach.benchmark.support.Device;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures how operations scale with the number of collections, databases, connected peers and
 * members.
 */
final class NodeGrowthScenarios {
  private NodeGrowthScenarios() {}

  static void collections(int size, GrowthMeter meter) throws Exception {
    try (Device device = meter.newDevice();
        Device peer = meter.newDevice()) {
      Database database = share(device, peer);
      meter.measureOnce(
          "create all",
          Growth.WITH_SIZE,
          () -> {
            for (int i = 1; i < size; i++) {
              database.createCollection("c" + meter.next());
            }
          });
      Database peerDatabase = peer.pleach().database(database.id());
      awaitAll(peerDatabase, database);
      meter.measure(
          "create one, until a peer has it",
          Growth.NONE,
          () -> {
            String name = "c" + meter.next();
            database.createCollection(name);
            peerDatabase.awaitCollection(name, Device.TIMEOUT);
          });
      measureInsert(database, meter);
      Invite invite = database.invite();
      meter.measureOnNewDevice(
          "a new peer gets all",
          Growth.WITH_SIZE,
          meter::newDevice,
          other -> {
            DataGrowthScenarios.join(other, invite);
            awaitAll(other.pleach().database(database.id()), database);
          });
      measureRestart(device, meter);
    }
  }

  private static void awaitAll(Database peerDatabase, Database database)
      throws InterruptedException {
    int count = database.collectionNames().size();
    Device.await(() -> peerDatabase.collectionNames().size() == count);
  }

  private static void measureInsert(Database database, GrowthMeter meter) throws Exception {
    Collection notes = database.collection(DataGrowthScenarios.NOTES);
    meter.measure(
        "insert into one", Growth.NONE, () -> DataGrowthScenarios.insert(notes, meter.next(), 1));
  }

  private static void measureRestart(Device device, GrowthMeter meter) throws Exception {
    meter.measure(
        "restart",
        Growth.WITH_SIZE,
        () -> {
          meter.untimed(device::close);
          device.start();
        });
  }

  static void databases(int size, GrowthMeter meter) throws Exception {
    try (Device device = meter.newDevice();
        Device peer = meter.newDevice()) {
      Database database = share(device, peer);
      meter.measureOnce(
          "create all, until a peer has them",
          Growth.WITH_SIZE,
          () -> {
            for (int i = 1; i < size; i++) {
              share(device, peer);
            }
          });
      meter.measure("create one, until a peer has it", Growth.NONE, () -> share(device, peer));
      measureInsert(database, meter);
      measureRestart(device, meter);
    }
  }

  /** Creates a database with a notes collection, and waits until the peer knows the collection. */
  private static Database share(Device device, Device peer) {
    Database database = ApiBridge.createDatabase(device.pleach());
    database.createCollection(DataGrowthScenarios.NOTES);
    DataGrowthScenarios.join(peer, database.invite());
    return database;
  }

  static void peers(int size, GrowthMeter meter) throws Exception {
    measureDelivery(size, false, meter);
    measureDelivery(size, true, meter);
  }

  /** Without discovery, each peer is connected only to the device that writes. */
  private static void measureDelivery(int size, boolean findsPeers, GrowthMeter meter)
      throws Exception {
    List<Device> others = new ArrayList<>();
    try (Device device = meter.newDevice(findsPeers)) {
      Database database = ApiBridge.createDatabase(device.pleach());
      Collection notes = database.createCollection(DataGrowthScenarios.NOTES);
      Invite invite = database.invite();
      List<Collection> peerCollections = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        others.add(meter.newDevice(findsPeers));
        peerCollections.add(DataGrowthScenarios.join(others.get(i), invite));
      }
      meter.measure(
          "insert one, until all have it, " + (findsPeers ? "with discovery" : "without discovery"),
          Growth.WITH_SIZE,
          () -> {
            int number = meter.next();
            DataGrowthScenarios.insert(notes, number, 1);
            for (Collection peerNotes : peerCollections) {
              Device.await(() -> peerNotes.findById(number).isPresent());
            }
          });
    } finally {
      others.forEach(Device::close);
    }
  }

  static void members(int size, GrowthMeter meter) throws Exception {
    try (Device device = meter.newDevice()) {
      Database database = ApiBridge.createPrivateDatabase(device.pleach(), "Alice");
      database.createCollection(DataGrowthScenarios.NOTES);
      for (int i = 1; i < size; i++) {
        Invite invite = invite(database, meter);
        meter.runOnNewDevice(meter::newDevice, other -> DataGrowthScenarios.join(other, invite));
      }
      meter.measure("invite one", Growth.NONE, () -> invite(database, meter));
      measureInsert(database, meter);
      meter.measureOnNewDevice(
          "a new device joins",
          Growth.WITH_SIZE,
          meter::newDevice,
          other -> DataGrowthScenarios.join(other, invite(database, meter)));
      measureRestart(device, meter);
    }
  }

  private static Invite invite(Database database, GrowthMeter meter) {
    return database.members().invite(InviteTerms.of(Role.WRITE).withName("member " + meter.next()));
  }
}
