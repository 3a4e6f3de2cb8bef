package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a conflict handler on a device that lacks the key of one conflicting write. */
@Tag("long")
class ConflictHandlerKeyTest extends MemberFixture {
  private static void setRank(TestDevice device, int rank) {
    notes(device).updateOne(Filter.eq("_id", "first"), Update.set("rank", rank));
  }

  @Test
  void resolveConflicts_writeIsNotDecryptedYet_waitsForItsKey() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    add("bob", Role.WRITE).stop();
    TestDevice admin = add("admin", Role.ADMIN);
    TestDevice relay = add("relay", Role.RELAY);
    // The writer joins while the admin replaces the key, and the relay cannot share the new key.
    network.await(relay.pleach().replica().addReplicator(admin.address()));
    network.partition(admin, relay);
    members(admin).revoke("bob");
    setRank(admin, 3);
    TestDevice writer = add("writer", Role.WRITE);
    setRank(owner, 1);
    setRank(writer, 2);
    network.settle();
    owner.stop();
    admin.stop();
    network.await(writer.pleach().replica().addReplicator(relay.address()));
    heal();
    assertThat(notes(writer).heads("first")).hasSize(3);

    database(writer)
        .resolveConflicts(
            "notes",
            "rank",
            List.of(1, 2, 3),
            (base, ours, theirs) -> Collections.max(List.of(ours, theirs), Sort.ofValues()));
    network.settle();
    owner.start();
    network.settle();

    assertThat(notes(writer).findById("first").orElseThrow().int64("rank")).hasValue(3);
    assertThat(notes(writer).heads("first")).hasSize(1);
  }
}
