package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Filter;
import dev.pleach.test.NetworkInspector;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs short scenarios, which together contain every feature. The default build runs the scenarios
 * of the most common features.
 */
class ShortScenariosTest {
  private static final int OPERATIONS = 20;

  static List<Scenario> commonScenarios() {
    return List.of(
        draw(2, "SEQUENTIAL+OPERATORS+DECIMALS+EXPRESSIONS+REPLACEMENTS+UPSERTS+MISSING_COUNTER"),
        draw(2, "DELETE+TEXTS+TREES+MARKS+UNDO+REVERT"),
        draw(3, "TRANSACTIONS+CRASHES+IN_DOUBT_COMMITS+LIVE_QUERIES+INDEXES+SCHEMAS"));
  }

  static List<Scenario> otherScenarios() {
    return List.of(
        draw(38, "MEMBERS+ADMINS+OWN_DEVICES+RELAY+WRITE_RULES+STORED_RULES"),
        draw(8, "ATTACHMENTS+FOLDER+LATE_JOINERS+COPIED_STORES"),
        draw(1, "ERASE+PURGE+FOLDER"),
        draw(14, "ERASE+BLIND_ERASE+ERASE_COLLECTION+SNAPSHOTS+BACKUPS"),
        draw(6, "PURGE+RETENTION+OLD_FORMAT+CONFLICT_HANDLER"),
        draw(41, "SUBSCRIPTIONS+PARTIAL_DEVICE+DROP_COLLECTION+DROP_EVERYWHERE+DELETE_DATABASE"),
        draw(5, "ONLINE+HOSTING+FRAME_LOSS+BANDWIDTH+WAITS"),
        draw(11, "LARGE_CALLS+FULL_DISK+CLOCKS+REPLICATORS"),
        draw(2, "ADDED_DEVICES+SIGN_OUTS+DEVICE_REMOVALS+LEAVING+RECOVERY+PRIVATE_HOST"),
        draw(1, "RECOVERY+LATE_LINK"),
        draw(3, "PRIVATE_HOST+HOST_LOSS+ATTACHMENTS"),
        draw(3, "LONG_PAUSES+DELAYED_JOINS+FOLDER_JOINS"),
        draw(1, "ATTACHMENTS+STORAGE_LIMITS+SELECTIONS"),
        draw(2, "THEFT+PRIVATE_HOST"),
        draw(1, "HOST_SCANS+SUBSCRIPTIONS+PRIVATE_HOST+MEMBERS"),
        draw(Scenario.FIRST_SEED_WITH_STATUS_BARS, "ONLINE+MEMBERS+ATTACHMENTS"));
  }

  private static Scenario draw(long seed, String features) {
    return Scenario.draw(seed, Feature.parse(features))
        .withoutOperations(OPERATIONS, Integer.MAX_VALUE);
  }

  @Test
  void scenarios_containEveryFeature() {
    assertThat(Stream.concat(commonScenarios().stream(), otherScenarios().stream()))
        .flatMap(Scenario::features)
        .contains(Feature.values());
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void subscriber_memberReturnsPartsOfAnEvictedTransaction_finishesTheScan() {
    Scenario scenario =
        draw(
            41081967,
            "TEXTS+TRANSACTIONS+SUBSCRIPTIONS+INDEXES+ATTACHMENTS+COPIED_STORES+CLOCKS+LARGE_CALLS"
                + "+ADDED_DEVICES+SIGN_OUTS+DEVICE_REMOVALS+LEAVING+PRIVATE_HOST+HOST_LOSS"
                + "+DELAYED_JOINS+FOLDER_JOINS+HOST_SCANS");

    assertThat(Run.execute(scenario).violations()).isEmpty();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void subscriber_fullHostRefusesTheScanBesideAMember_claimsNoCompleteCoverage() {
    Outcome outcome =
        Script.execute(
            Feature.parse("SUBSCRIPTIONS+HOSTING+PRIVATE_HOST+HOST_SCANS"),
            script -> {
              Run run = script.run;
              Peer subscriber = script.writer;
              subscriber
                  .database()
                  .subscriptions(DocumentLocation.JOBS)
                  .subscribe("a", Filter.eq("rank", 0));
              script.write(script.admin);
              script.meet(script.admin, subscriber);
              NetworkInspector.connect(run.network, subscriber.device, script.admin.device);
              NetworkInspector.connect(run.network, subscriber.device, run.host());
              HostScanActions.checkQuietConnection(run, subscriber, true);
            });

    assertThat(outcome.violations()).isEmpty();
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("commonScenarios")
  void scenario_hasNoUnknownFailure(Scenario scenario) {
    assertThat(ModelTester.findUnknownFailure(scenario)).isEmpty();
  }

  @Tag("long")
  @ParameterizedTest(name = "{index}")
  @MethodSource("otherScenarios")
  void scenario_ofOtherFeatures_hasNoUnknownFailure(Scenario scenario) {
    scenario_hasNoUnknownFailure(scenario);
  }
}
