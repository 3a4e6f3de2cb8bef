package dev.pleach.test;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import java.util.List;

/** A database of the owner Ann, with the collections "till" and "bank" and one account in each. */
final class Team implements AutoCloseable {
  final TestNetwork network = TestNetwork.of(1);
  final TestDevice ann = network.device("ann");
  final DatabaseId id;

  Team(boolean isPrivate) {
    Database database =
        isPrivate ? ann.pleach().createPrivateDatabase("ann") : ann.pleach().createDatabase();
    id = database.id();
    database.createCollection("till").insertOne(Document.of("_id", "x", "sum", 100));
    database.createCollection("bank").insertOne(Document.of("_id", "x", "sum", 0));
  }

  /** Adds a device, syncs all devices, and then disconnects them. */
  TestDevice join(String name, Role role, String collections) {
    Invite invite =
        id.isPrivate()
            ? database(ann).members().invite(InviteTerms.of(role).withName(name))
            : database(ann).invite();
    TestDevice device = network.device(name);
    device.pleach().join(invite, name, List.of(collections));
    network.heal();
    network.settle();
    network.disconnectAll();
    return device;
  }

  TestDevice join(String name) {
    return join(name, Role.WRITE, "*");
  }

  Database database(TestDevice device) {
    return device.pleach().database(id);
  }

  Collection collection(TestDevice device, String name) {
    return database(device).collection(name);
  }

  long sum(TestDevice device, String collection) {
    return collection(device, collection).findById("x").orElseThrow().int64("sum").orElseThrow();
  }

  /** Moves 40 from the till to the bank in one transaction. */
  void transfer(TestDevice device) {
    database(device)
        .runInTransaction(
            tx -> {
              tx.collection("till").updateOne(Filter.eq("_id", "x"), Update.inc("sum", -40));
              tx.collection("bank").updateOne(Filter.eq("_id", "x"), Update.inc("sum", 40));
            });
  }

  @Override
  public void close() {
    network.close();
  }
}
