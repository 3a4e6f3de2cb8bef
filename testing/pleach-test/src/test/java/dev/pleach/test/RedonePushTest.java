package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.WriteResult;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a write with an increment and a push counts once after concurrent redos. */
@Tag("long")
class RedonePushTest {
  private static final Filter ACCOUNT = Filter.eq("_id", "a");

  private final Team team = new Team(true);
  private final TestDevice bob = team.join("bob");
  private final TestDevice eve = team.join("eve");
  private final TestDevice joe = team.join("joe");

  @AfterEach
  void close() {
    team.close();
  }

  @ParameterizedTest
  @CsvSource({
    "$push, bob, 0",
    "$push, eve, 1",
    "$push, joe, 1",
    "$addToSet, bob, 0",
    "$addToSet, eve, 1"
  })
  void redoneWrite_revokedAndAccepted_keepsSumAndLogEqual(
      String operator, String revoked, int count) {
    team.collection(team.ann, "till")
        .insertOne(Document.parse("{\"_id\": \"a\", \"sum\": 0, \"log\": []}"));
    team.connect();
    team.network.disconnectAll();
    WriteResult write =
        team.collection(bob, "till")
            .updateOne(
                ACCOUNT,
                Document.of("$inc", Document.of("sum", 1)).with(operator, Document.of("log", "a")));
    team.network.meet(bob, eve);
    List<Cid> undo = team.database(eve).revert(write).commits();
    team.network.meet(eve, joe);
    team.database(eve).revert(undo);
    team.database(joe).revert(undo);

    team.database(team.ann).members().grant(revoked, Role.READ, List.of());
    assertCount(count, revoked);
    team.database(team.ann).members().acceptWrites(revoked);
    assertCount(1, revoked);
  }

  /** The revoked member's own device still shows the revoked writes. */
  private void assertCount(int countOnOthers, String revoked) {
    team.connect();
    for (TestDevice device : team.network.devices()) {
      int count = device.name().equals(revoked) ? 1 : countOnOthers;
      Document document = team.collection(device, "till").findOne(ACCOUNT).orElseThrow();
      assertThat(document.decimal("sum").orElseThrow().intValueExact()).isEqualTo(count);
      assertThat(document.list("log").orElseThrow()).hasSize(count);
    }
  }
}
