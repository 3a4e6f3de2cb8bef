package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an erasure that depends on an entry of the member log which a full disk has refused. */
class ErasureAfterFullDiskTest {
  @ParameterizedTest
  @ValueSource(longs = {10, 16, 27, 30})
  void erasure_thatArrivesBeforeItsMemberEntry_isApplied(long seed) {
    TestNetwork.run(
        seed,
        network -> {
          Database owner = ApiBridge.createPrivateDatabase(network.device("ann").pleach(), "ann");
          owner.createCollection("till").insertOne(Document.of("_id", "x"));
          TestDevice bob = network.device("bob");
          Database member =
              bob.pleach().join(owner.members().invite(InviteTerms.of(Role.WRITE).withName("bob")));
          network.settle();

          bob.fillDisk();
          owner.members().grant("bob", Role.ADMIN, List.of());
          owner.collection("till").eraseById("x");
          network.pass(Duration.ofSeconds(seed));
          bob.freeDisk();
          network.settle();

          assertThat(member.collection("till").findById("x")).isEmpty();
        });
  }
}
