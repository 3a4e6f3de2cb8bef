package dev.pleach.benchmark;

import dev.pleach.benchmark.GrowthMeter.Growth;
import dev.pleach.dag.member.Role;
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
final class GrowingNode {
  private GrowingNode() {}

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
      Database there = peer.pleach().database(database.id());
      awaitAll(there, database);
      meter.measure(
          "create one, until a peer has it",
          Growth.NONE,
          () -> {
            String name = "c" + meter.next();
            database.createCollection(name);
            there.awaitCollection(name, Device.PATIENCE);
          });
      insertIntoOne(database, meter);
      Invite invite = database.invite();
      meter.measureNew(
          "a new peer gets all",
          Growth.WITH_SIZE,
          meter::newDevice,
          other -> {
            GrowingData.join(other, invite);
            awaitAll(other.pleach().database(database.id()), database);
          });
      restart(device, meter);
    }
  }

  private static void awaitAll(Database there, Database database) throws InterruptedException {
    int count = database.collectionNames().size();
    Device.await(() -> there.collectionNames().size() == count);
  }

  private static void insertIntoOne(Database database, GrowthMeter meter) throws Exception {
    Collection notes = database.collection(GrowingData.NOTES);
    meter.measure("insert into one", Growth.NONE, () -> GrowingData.insert(notes, meter.next(), 1));
  }

  private static void restart(Device device, GrowthMeter meter) throws Exception {
    meter.measure(
        "restart",
        Growth.WITH_SIZE,
        () -> {
          meter.aside(device::close);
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
      insertIntoOne(database, meter);
      restart(device, meter);
    }
  }

  /** Creates a database with a notes collection, and waits until the peer knows the collection. */
  private static Database share(Device device, Device peer) {
    Database database = device.pleach().createDatabase();
    database.createCollection(GrowingData.NOTES);
    GrowingData.join(peer, database.invite());
    return database;
  }

  static void peers(int size, GrowthMeter meter) throws Exception {
    List<Device> others = new ArrayList<>();
    try (Device device = meter.newDevice()) {
      Database database = device.pleach().createDatabase();
      Collection notes = database.createCollection(GrowingData.NOTES);
      Invite invite = database.invite();
      List<Collection> all = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        others.add(meter.newDevice());
        all.add(GrowingData.join(others.get(i), invite));
      }
      meter.measure(
          "insert one, until all have it",
          Growth.WITH_SIZE,
          () -> {
            int number = meter.next();
            GrowingData.insert(notes, number, 1);
            for (Collection one : all) {
              Device.await(() -> one.findById(number).isPresent());
            }
          });
    } finally {
      others.forEach(Device::close);
    }
  }

  static void members(int size, GrowthMeter meter) throws Exception {
    try (Device device = meter.newDevice()) {
      Database database = device.pleach().createClosedDatabase("Alice");
      database.createCollection(GrowingData.NOTES);
      for (int i = 1; i < size; i++) {
        Invite invite = invite(database, meter);
        meter.useNew(meter::newDevice, other -> GrowingData.join(other, invite));
      }
      meter.measure("invite one", Growth.NONE, () -> invite(database, meter));
      insertIntoOne(database, meter);
      meter.measureNew(
          "a new device joins",
          Growth.WITH_SIZE,
          meter::newDevice,
          other -> GrowingData.join(other, invite(database, meter)));
      restart(device, meter);
    }
  }

  private static Invite invite(Database database, GrowthMeter meter) {
    return database.members().invite(InviteTerms.of(Role.WRITE).withName("member " + meter.next()));
  }
}
