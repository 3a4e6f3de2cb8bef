package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recovery links that are added to a database of an earlier release. */
@Tag("long")
class AddedRecoveryLinkTest extends MemberFixture {
  private String shownLink = "";

  private TestDevice createWithWriter(boolean hasKeyPerCollection) {
    fill(EarlierDatabases.create(network, owner, "owner", hasKeyPerCollection));
    return add("writer", Role.WRITE);
  }

  private void addAndSync(Database database) {
    database.members().addRecoveryLink(this::showUntilSaved);
    database.sync(Duration.ofMinutes(1)); // The link works once a member or a host has the change.
  }

  private void showUntilSaved(String link) {
    shownLink = link;
  }

  private Invite addLink(TestDevice device) {
    members(device).addRecoveryLink(this::showUntilSaved);
    return Invite.parse(shownLink);
  }

  private TestDevice addLaptop() {
    return join(network.device("laptop"), members(owner).inviteOwnDevice(Optional.empty()));
  }

  private static List<String> watchVoidLinks(TestDevice device) {
    List<String> messages = new ArrayList<>();
    device
        .pleach()
        .watchProblems(
            problem -> {
              if (problem.kind() == Problem.Kind.ADMIN_CHANGE_VOIDED
                  && problem.toString().contains("recovery link")) {
                messages.add(problem.toString());
              }
            });
    return messages;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void addRecoveryLink_keysChangeBeforeAndAfter_opensAllDocuments(boolean hasKeyPerCollection) {
    TestDevice writer = createWithWriter(hasKeyPerCollection);
    rotateKeyAndInsert("before");
    addAndSync(database(owner));
    rotateKeyAndInsert("after");
    owner.stop();

    TestDevice replacement = join(network.device("replacement"), Invite.parse(shownLink));
    insert(replacement, "recovered");
    network.settle();

    assertThat(members(writer).isRecoverable()).isTrue();
    assertNotes(replacement, "first", "before", "after", "recovered");
    assertNotes(writer, "first", "before", "after", "recovered");
  }

  private void rotateKeyAndInsert(String id) {
    add(id, Role.READ).stop();
    members(owner).revoke(id);
    insert(owner, id);
    network.settle();
  }

  @Test
  void addRecoveryLink_handlerThrows_storesNoLink() {
    createWithWriter(false);

    assertThatThrownBy(
            () ->
                members(owner)
                    .addRecoveryLink(
                        _ -> {
                          throw new IllegalStateException("cancelled");
                        }))
        .hasMessage("cancelled");

    assertThat(members(owner).isRecoverable()).isFalse();
  }

  @Test
  void addRecoveryLink_notAllowed_showsNoLink() {
    TestDevice writer = createWithWriter(false);
    TestDevice laptop = addLaptop();

    assertRefused(writer, "requires 'owner'");
    assertRefused(laptop, "most senior owner device");
    addLink(owner);
    shownLink = "";
    assertRefused(owner, "already has a recovery link");
  }

  private void assertRefused(TestDevice device, String reason) {
    assertThatThrownBy(() -> addLink(device))
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining(reason);
    assertThat(shownLink).isEmpty();
  }

  @Test
  void join_additionHasNotArrived_waitsForTheAddition() {
    createWithWriter(false);
    TestDevice laptop = addLaptop();
    network.partition(owner);

    join(laptop, addLink(owner));
    assertThat(members(laptop).joinFailure().orElseThrow()).contains("has no recovery link");
    heal();

    assertThat(members(laptop).joinFailure()).isEmpty();
    assertThatThrownBy(() -> members(owner).removeDevice(laptop.peerId()))
        .hasMessageContaining("outranks");
  }

  @Test
  void removeDevice_afterRecovery_isFinalOnlyForJuniorDevices() {
    createWithWriter(false);
    TestDevice laptop = addLaptop();
    TestDevice replacement = join(network.device("replacement"), addLink(owner));

    RevocationResult junior = members(replacement).removeDevice(laptop.peerId(), Duration.ZERO);
    RevocationResult author = members(replacement).removeDevice(owner.peerId(), Duration.ZERO);

    assertThat(junior.isFinal()).isTrue();
    assertThat(author.isFinal()).isFalse();
    assertThat(author.warnings()).anyMatch(warning -> warning.contains("void the link"));
  }

  @Test
  void addRecoveryLink_seniorDeviceAddsAnotherLink_reportsTheVoidLinkUntilRecovery() {
    createWithWriter(false);
    TestDevice laptop = addLaptop();
    List<String> onLaptop = watchVoidLinks(laptop);
    List<String> onPhone = watchVoidLinks(owner);
    network.partition(owner);
    members(laptop).removeDevice(owner.peerId(), Duration.ZERO);
    addLink(laptop);
    Invite valid = addLink(owner);
    heal();

    assertThat(onLaptop).singleElement().asString().contains("discard that link");
    assertThat(onPhone).isEmpty();

    join(laptop, valid);
    List<String> later = watchVoidLinks(laptop);
    network.settle();
    assertThat(later).isEmpty();
  }

  @Test
  void addRecoveryLink_juniorThiefRecovers_losesAgainstTheRemoval() {
    TestDevice writer = createWithWriter(false);
    TestDevice laptop = addLaptop();
    List<String> onPhone = watchVoidLinks(owner);
    network.partition(owner);
    members(owner).removeDevice(laptop.peerId(), Duration.ZERO);
    members(laptop).removeDevice(owner.peerId(), Duration.ZERO);
    join(laptop, addLink(laptop));
    heal();
    insert(writer, "later");
    network.settle();

    assertThat(activeDevices(writer)).hasSize(2).doesNotContain("laptop");
    assertNotes(owner, "first", "later");
    assertNotes(laptop, "first");
    assertThat(members(owner).isRecoverable()).isFalse();
    assertThat(onPhone).singleElement().asString().contains("call addRecoveryLink");
  }
}
