package dev.pleach.test.year;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each application for some weeks, with twenty times the usual number of rare events. */
@Tag("long")
class YearTest {
  private static final int FACTOR = 20;

  /**
   * The club has a host if its seed is even. The field team's office closes if its seed is odd. The
   * diary has a recovery link if its seed is odd.
   */
  private static final List<Plan> PLANS =
      List.of(
          new Plan(Application.NOTES, 13, 42, FACTOR),
          new Plan(Application.NOTES, 14, 42, FACTOR),
          new Plan(Application.NOTES, 18, 42, FACTOR),
          new Plan(Application.PHONE_NOTES, 1, 21, FACTOR),
          new Plan(Application.FIELD, 1, 35, FACTOR),
          new Plan(Application.FARM, 1, 20, FACTOR),
          new Plan(Application.TILLS, 2, 35, FACTOR),
          new Plan(Application.CLUB, 9, 28, FACTOR),
          new Plan(Application.CLUB, 2, 14, FACTOR),
          new Plan(Application.DIARY, 1, 28, FACTOR),
          new Plan(Application.DIARY, 2, 28, FACTOR),
          new Plan(Application.CHAT, 2, 10, FACTOR));

  /** The plans do not meet these failures. The list of known faults names another run. */
  private static final EnumSet<KnownFailure> ONLY_IN_OTHER_RUNS =
      EnumSet.noneOf(KnownFailure.class);

  private static Report report;

  @BeforeAll
  static void runPlans() {
    report = new Report(PLANS.stream().map(Plan::run).toList());
    System.out.println(report.table());
  }

  @Test
  void applications_haveNoUnknownFailure() {
    assertThat(report.unknownFailures()).as("the runs with unknown failures").isEmpty();
  }

  @Test
  void knownFailures_stillOccur() {
    assertThat(report.knownFailures())
        .as(
            "the known failures; remove a fixed one from KnownFailure and from known-faults.md,"
                + " or else add a plan that meets the fault, which YearSoakTest can find")
        .containsAll(EnumSet.complementOf(ONLY_IN_OTHER_RUNS));
  }

  @Test
  void plans_includeEveryKindOfEvent() {
    assertThat(report.counts())
        .containsKeys(
            "absences",
            "borrowed tablets",
            "clock changes",
            "conversations",
            "crashes",
            "days with a device three versions behind",
            "days with blocked users",
            "departures",
            "evictions",
            "expired invites",
            "farm undos",
            "full disks",
            "host outages",
            "interrupted sessions",
            "joins with the host alone",
            "kills",
            "losses during an upload",
            "lost devices",
            "metered periods",
            "moves to another shard",
            "office closures",
            "opened photos",
            "quota changes",
            "recoveries from a folder",
            "recoveries of an only phone with a backup",
            "recoveries of an only phone with the link",
            "removals",
            "replaced devices",
            "restores",
            "revoked writes",
            "sign-outs",
            "staff changes",
            "upgrades",
            "upgrades to version 2",
            "upgrades to version 3",
            "upgrades to version 4");
  }
}
