package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** A database of the owner Ann, with the collections "till" and "bank" and one account in each. */
final class Team implements AutoCloseable {
  final TestNetwork network = TestNetwork.of(1);
  final TestDevice ann = network.device("ann");
  final DatabaseId id;

  Team(boolean isPrivate) {
    this(
        pleach ->
            isPrivate
                ? ApiBridge.createPrivateDatabase(pleach, "ann")
                : ApiBridge.createDatabase(pleach));
  }

  /** Creates a team whose work a host can save, although Ann has the only device. */
  static Team withRecoveryLink(boolean isPrivate) {
    return isPrivate
        ? new Team(pleach -> ApiBridge.createRecoverableDatabase(pleach, "ann").database())
        : new Team(false);
  }

  private Team(Function<Pleach, Database> factory) {
    Database database = factory.apply(ann.pleach());
    id = database.id();
    database.createCollection("till").insertOne(Document.of("_id", "x", "sum", 100));
    database.createCollection("bank").insertOne(Document.of("_id", "x", "sum", 0));
  }

  /** Adds a device, syncs all devices, and then disconnects them. */
  TestDevice join(String name, Role role, String collections) {
    Invite invite = invite(name, role);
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

  Invite invite(String name, Role role) {
    return id.isPrivate()
        ? database(ann).members().invite(InviteTerms.of(role).withName(name))
        : database(ann).invite();
  }

  /** Adds a device that prefetches attachments, syncs all devices, and then disconnects them. */
  TestDevice joinServer() {
    TestDevice server = network.device("server", options -> options.keepsAttachments(true));
    server.pleach().join(invite("server", Role.ADMIN));
    connect();
    network.disconnectAll();
    return server;
  }

  /** Connects and syncs all devices. */
  void connect() {
    network.heal();
    network.settle();
  }

  /** Inserts a document with a new attachment into the till. */
  Attachment addPhoto(TestDevice device) throws IOException {
    Attachment photo =
        device.pleach().attachments().put(new ByteArrayInputStream(new byte[600_000]), "image/png");
    collection(device, "till").insertOne(Document.of("_id", "receipt", "photo", photo));
    return photo;
  }

  /** Lets two devices meet for longer and longer, until a document waits on the receiver. */
  void meetUntilWaiting(TestDevice sender, TestDevice receiver) {
    for (int frames = 1;
        network.await(receiver.pleach().replica().documentsAwaitingTransactions()).isEmpty();
        frames++) {
      assertThat(frames).isLessThan(100);
      network.meet(sender, receiver, frames);
    }
  }
}
