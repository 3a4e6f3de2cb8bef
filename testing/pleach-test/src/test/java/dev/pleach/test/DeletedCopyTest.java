package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UnsentChanges;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that writes count as saved exactly while the only peer has its copy. */
@Tag("long")
class DeletedCopyTest extends HostFixture {
  private enum Removal {
    EVICT,
    LEAVE,
    DELETE
  }

  private enum Link {
    CONNECTED,
    OFFLINE,
    LOSES_THE_NOTICE
  }

  private final DatabaseId id = created.database().id();

  static Stream<Arguments> cases() {
    return Stream.of(Removal.values())
        .flatMap(
            removal ->
                Stream.of(false, true)
                    .flatMap(
                        isByOwner ->
                            Stream.concat(
                                Stream.of(
                                    Arguments.of(
                                        removal, isByOwner, Link.CONNECTED, UnsentChanges.KEEP)),
                                Stream.of(Link.values())
                                    .map(
                                        link ->
                                            Arguments.of(
                                                removal,
                                                isByOwner,
                                                link,
                                                UnsentChanges.DISCARD)))));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void syncState_peerRemovesItsCopyAndSyncsAgain_isUnsavedInBetween(
      Removal removal, boolean isByOwner, Link link, UnsentChanges unsent) {
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice peer = isByOwner ? owner : bob;
    TestDevice writer = isByOwner ? bob : owner;
    bob.pleach().join(owner.pleach().publicDatabase("keeps the connection").invite());
    insert(writer, "note");
    network.settle();
    assertThat(database(writer).syncState().isSaved()).isTrue();

    if (link == Link.OFFLINE) {
      network.disconnectAll();
    }
    network.setFrameLoss(link == Link.LOSES_THE_NOTICE ? 0.99 : 0);
    switch (removal) {
      case EVICT -> database(peer).evictCollection("notes", unsent);
      case LEAVE -> peer.pleach().leaveDatabase(id, unsent);
      case DELETE -> peer.pleach().deleteDatabase(id, unsent);
    }
    network.setFrameLoss(0);
    network.heal();
    network.pass(TIMEOUT.multipliedBy(2));

    assertThat(database(writer).syncState().isSaved()).isFalse();
    assertThat(database(writer).syncState().reason()).isPresent();
    assertThat(writer.pleach().sync(TIMEOUT).isComplete()).isFalse();
    long sent = network.bytesSent();
    network.pass(TIMEOUT.multipliedBy(10));
    assertThat(network.bytesSent() - sent).as("the idle traffic").isLessThan(30_000);

    peer.pleach().join(database(writer).invite()).setName("db").createCollection("notes");
    network.pass(TIMEOUT.multipliedBy(2));
    assertThat(notes(peer).findById("note")).isPresent();
    assertThat(database(writer).syncState().isSaved()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void syncState_peerOfAnOwnReplicatorDeletesItsOnlyDatabase_isUnsaved(boolean isByOwner) {
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice peer = isByOwner ? owner : bob;
    TestDevice writer = isByOwner ? bob : owner;
    var _ = bob.pleach().replica().addReplicator(database(owner).invite().peers().get(0));
    insert(writer, "note");
    network.settle();
    assertThat(database(writer).syncState().isSaved()).isTrue();

    network.disconnectAll();
    peer.pleach().deleteDatabase(id, UnsentChanges.DISCARD);
    network.heal();
    network.pass(TIMEOUT.multipliedBy(2));

    assertThat(database(writer).syncState().isSaved()).isFalse();
  }

  @Test
  void idleTraffic_peerEvictsAndSubscribes_equalsThatOfANewConnection() {
    TestDevice bob = add("bob", Role.WRITE);
    insert(owner, "note");
    network.settle();
    database(bob).evictCollection("notes", UnsentChanges.DISCARD);
    network.pass(TIMEOUT);
    database(bob).subscriptions("notes").subscribe("one", Filter.eq("_id", "note"));
    long afterEviction = bytesOfAnIdleHour();
    bob.restart();

    assertThat(afterEviction).isLessThan(bytesOfAnIdleHour() * 5 / 4);
  }

  private long bytesOfAnIdleHour() {
    network.pass(TIMEOUT.multipliedBy(5));
    long before = network.bytesSent();
    network.pass(Duration.ofHours(1));
    return network.bytesSent() - before;
  }
}
