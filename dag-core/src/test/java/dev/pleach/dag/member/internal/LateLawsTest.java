package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.LateLinkHistories.Party;
import dev.pleach.dag.member.internal.LateLinkHistories.Phone;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests all small histories of a theft around a recovery link that was added later. The owner wins
 * if her device stays an owner, no device of the thief has a role, and the recovery key is hers or
 * absent. A removal is reported as final exactly if the owner wins every history.
 */
class LateLawsTest {
  /** The situations of a theft. */
  enum Setting {
    JUNIOR_WITHOUT_LINK(Phone.ACTIVE, false, Party.TABLET),
    JUNIOR(Phone.ACTIVE, true, Party.TABLET),
    FIRST_PHONE(Phone.ACTIVE, true, Party.PHONE),
    BACKUP(Phone.ACTIVE, true, Party.RESTORED),
    JUNIOR_WITHOUT_LINK_AFTER_SIGN_OUT(Phone.SIGNED_OUT, false, Party.TABLET),
    JUNIOR_AFTER_SIGN_OUT(Phone.SIGNED_OUT, true, Party.TABLET),
    FIRST_PHONE_AFTER_SIGN_OUT(Phone.SIGNED_OUT, true, Party.PHONE),
    BACKUP_AFTER_REMOVAL(Phone.REMOVED, true, Party.RESTORED);

    final Phone phone;
    final boolean hasLink;
    final Party stolen;

    Setting(Phone phone, boolean hasLink, Party stolen) {
      this.phone = phone;
      this.hasLink = hasLink;
      this.stolen = stolen;
    }
  }

  private static final String SENIOR_THIEF = "FIRST_PHONE.*|BACKUP_AFTER_REMOVAL";

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = SENIOR_THIEF)
  @Tag("long")
  void addition_threeStepsOfJuniorThief_ownerWins(Setting setting) {
    assertOwnerWins(setting, false, 3);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = SENIOR_THIEF)
  @Tag("extended")
  void addition_fourStepsOfJuniorThief_ownerWins(Setting setting) {
    assertOwnerWins(setting, false, 4);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = SENIOR_THIEF)
  @Tag("long")
  void addition_seniorThief_removalIsNotFinal(Setting setting) {
    LateLinkHistories histories = historiesOf(setting, false);

    assertThat(limitOfRemoval(histories, setting)).contains(FinalityLimit.LATE_RECOVERY_KEY);
    assertThat(findLosses(histories, setting, 2)).isNotEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*WITHOUT_LINK.*")
  @Tag("long")
  void signedAddition_threeStepsOfAnyThief_ownerWins(Setting setting) {
    assertOwnerWins(setting, true, 3);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*WITHOUT_LINK.*")
  @Tag("extended")
  void signedAddition_fourStepsOfAnyThief_ownerWins(Setting setting) {
    assertOwnerWins(setting, true, 4);
  }

  private static void assertOwnerWins(Setting setting, boolean isSigned, int stepsMax) {
    LateLinkHistories histories = historiesOf(setting, isSigned);

    // The removal of the phone covers its backup, but the phone could void an unsigned link.
    if (isSigned || setting.stolen != Party.RESTORED) {
      assertThat(limitOfRemoval(histories, setting)).isEmpty();
    }
    assertThat(findLosses(histories, setting, stepsMax)).isEmpty();
  }

  private static LateLinkHistories historiesOf(Setting setting, boolean isSigned) {
    return new LateLinkHistories(setting.phone, setting.hasLink, isSigned, setting.stolen);
  }

  private static Optional<FinalityLimit> limitOfRemoval(
      LateLinkHistories histories, Setting setting) {
    Party removed = setting.stolen == Party.RESTORED ? Party.PHONE : setting.stolen;
    return new Finality(histories.log, histories.honest.device()).ofDevice(removed.device());
  }

  /** Returns the first histories that the owner loses. */
  private static List<List<String>> findLosses(
      LateLinkHistories histories, Setting setting, int stepsMax) {
    Optional<List<Object>> expectedKey =
        setting.hasLink
            ? Optional.of(List.of(InviteKeys.of(LateLinkHistories.PAPER), 1L))
            : Optional.empty();
    List<List<String>> losses = new ArrayList<>();
    int[] longest = {0};
    histories.forEach(
        stepsMax,
        (steps, state) -> {
          longest[0] = Math.max(longest[0], steps.size());
          boolean wins =
              state.role(histories.honest.device()).equals(Optional.of(Role.OWNER))
                  && state.role(setting.stolen.device()).isEmpty()
                  && state.role(Party.ACCOMPLICE.device()).isEmpty()
                  && state
                      .recovery()
                      .map(one -> List.<Object>of(one.key().key(), one.generation()))
                      .equals(expectedKey);
          if (!wins && losses.size() < 10) {
            losses.add(steps);
          }
        });
    assertThat(longest[0]).isEqualTo(stepsMax);
    return losses;
  }
}
