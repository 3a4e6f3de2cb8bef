package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.simulator.CrashPoint;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that a relay applies its member log after its disk was full. */
class RelayFullDiskTest extends MemberFixture {
  @Test
  void newCollection_relayCouldNotStoreItsJoin_isRelayedOnceTheDiskHasSpace() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice relay = add("relay", Role.RELAY);
    network.partition(bob);
    // The relay stores the log entry of the collection, and nothing else.
    relay.crashAtWrite(1, CrashPoint.AFTER_COMMIT);
    database(owner).createCollection("trips").insertOne(Document.of("_id", "lake"));
    network.pass(Duration.ofSeconds(3));
    relay.fillDisk();
    relay.start();
    network.pass(Duration.ofSeconds(30));

    relay.freeDisk();
    network.pass(Duration.ofMinutes(1));
    owner.stop();
    heal();

    assertThat(database(bob).collection("trips").findById("lake")).isPresent();
  }
}
