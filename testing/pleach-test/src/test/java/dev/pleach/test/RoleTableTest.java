package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.replica.NotAllowedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks each cell of the role table in docs/explanation/security.md. */
@Tag("long")
class RoleTableTest extends MemberFixture {
  private static List<List<String>> table() throws IOException {
    Path page = Path.of(System.getProperty("pleach.root", "../.."), "docs/explanation/security.md");
    return Files.readAllLines(page).stream()
        .dropWhile(line -> !line.startsWith("| operation |"))
        .takeWhile(line -> line.startsWith("|"))
        .filter(line -> !line.startsWith("|-"))
        .map(line -> Arrays.stream(line.substring(1).split("\\|")).map(String::strip).toList())
        .toList();
  }

  static Stream<String> parties() throws IOException {
    return table().get(0).stream().skip(1);
  }

  @ParameterizedTest
  @MethodSource("parties")
  void operations_ofParty_matchTheTable(String party) throws IOException {
    fill(ApiBridge.createRecoverableDatabase(owner.pleach(), "founder", true).database());
    database(owner).createCollection("granted").insertOne(Document.of("_id", "first"));
    database(owner).createCollection("dropped");
    invite("guest", Role.READ);
    TestDevice device = joinAs(party);
    insert(owner, "new");
    database(owner).collection("granted").insertOne(Document.of("_id", "new"));
    network.settle();

    List<List<String>> table = table();
    int column = table.get(0).indexOf(party);
    for (List<String> row : table.subList(1, table.size())) {
      assertThat(isAllowed(device, row.get(0)) ? "yes" : "no")
          .as(row.get(0))
          .isEqualTo(row.get(column));
    }
  }

  private TestDevice joinAs(String party) {
    return switch (party) {
      case "address only" -> join(network.device("device"), database(owner).invite());
      case "removed" -> {
        TestDevice device = add("device", Role.ADMIN);
        members(owner).revoke("device");
        yield device;
      }
      case "limited reader" -> add("device", Role.READ, "granted");
      case "limited writer" -> add("device", Role.WRITE, "granted");
      case "reader" -> add("device", Role.READ);
      case "writer" -> add("device", Role.WRITE);
      default -> add("device", Role.valueOf(party.toUpperCase(Locale.ROOT)));
    };
  }

  private boolean isAllowed(TestDevice device, String operation) {
    try {
      return switch (operation) {
        case "see the peer ids and roles of members" ->
            members(device).list().get(0).role().isPresent();
        case "read the founder's name" -> members(device).list().get(0).name().equals("founder");
        case "read new writes in a granted collection" ->
            database(device).collection("granted").findById("new").isPresent();
        case "read new writes in any collection" -> notes(device).findById("new").isPresent();
        case "publish on a database topic" -> canPublish(device);
        default -> {
          change(device, operation);
          yield true;
        }
      };
    } catch (NotAllowedException | NotAMemberException | UnknownCollectionException e) {
      return false;
    }
  }

  private boolean canPublish(TestDevice device) {
    List<byte[]> received = new ArrayList<>();
    database(owner).topic("chat").subscribe((from, message) -> received.add(message));
    database(device).topic("chat").subscribe((from, message) -> {});
    network.settle();
    database(device).topic("chat").publish("hello");
    network.settle();
    return !received.isEmpty();
  }

  private void change(TestDevice device, String operation) {
    Database database = database(device);
    Members members = database.members();
    String founder = self(owner).id();
    String guest = members(owner).list().get(1).id();
    switch (operation) {
      case "add an own device" -> members.inviteOwnDevice(Optional.empty());
      case "write in a granted collection" ->
          database.collection("granted").insertOne(Document.of("_id", "own"));
      case "write in any collection" -> insert(device, "own");
      case "create a collection" -> database.createCollection("created");
      case "drop a collection everywhere" -> database.dropCollectionEverywhere("dropped");
      case "purge history" -> notes(device).purgeHistory(Filter.all());
      case "erase a document" -> notes(device).eraseById("first");
      case "invite an admin" -> members.invite(InviteTerms.of(Role.ADMIN));
      case "add a device to a reader" -> members.inviteDevice(guest, Optional.empty());
      case "make a reader an admin" -> members.grant(guest, Role.ADMIN, List.of());
      case "remove another member" -> members.revoke(guest);
      case "invite an owner" -> members.invite(InviteTerms.of(Role.OWNER));
      case "add a device to an owner" -> members.inviteDevice(founder, Optional.empty());
      case "remove an owner's device" -> members.removeDevice(owner.peerId());
      case "remove an owner" -> members.revoke(founder);
      default -> throw new AssertionError("the table has an unknown operation: " + operation);
    }
  }
}
