package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** Provides devices that share the private database "db" with the collection "notes". */
abstract class MemberFixture {
  final TestNetwork network = TestNetwork.of(1);
  final TestDevice owner = network.device("owner");

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  static void fill(Database database) {
    database.setName("db");
    database.createCollection("notes").insertOne(Document.of("_id", "first"));
  }

  Invite invite(String name, Role role, String... collections) {
    return members(owner)
        .invite(InviteTerms.of(role).withName(name).withCollections(List.of(collections)));
  }

  TestDevice add(String name, Role role, String... collections) {
    return join(network.device(name), invite(name, role, collections));
  }

  TestDevice join(TestDevice device, Invite invite) {
    device.pleach().join(Invite.parse(invite.link()), device.name()).setName("db");
    network.settle();
    return device;
  }

  void heal() {
    network.heal();
    network.settle();
  }

  static Database database(TestDevice device) {
    return device.pleach().findDatabase("db").orElseThrow();
  }

  static Members members(TestDevice device) {
    return database(device).members();
  }

  static Member self(TestDevice device) {
    return members(device).self().orElseThrow();
  }

  static Collection notes(TestDevice device) {
    return database(device).collection("notes");
  }

  static void insert(TestDevice device, String id) {
    notes(device).insertOne(Document.of("_id", id));
  }

  static void assertNotes(TestDevice device, String... ids) {
    assertThat(ids).allMatch(id -> notes(device).findById(id).isPresent());
    assertThat(notes(device).countDocuments()).as(device.name()).isEqualTo(ids.length);
  }

  /** Returns the names of the devices that have a role. */
  static List<String> activeDevices(TestDevice device) {
    return members(device).list().stream()
        .filter(member -> member.role().isPresent())
        .flatMap(member -> member.devices().stream())
        .filter(one -> !one.isOut())
        .map(Member.Device::name)
        .toList();
  }
}
