package dev.pleach.test.theft;

import static dev.pleach.test.theft.Theft.members;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.test.theft.Theft.Lost;
import dev.pleach.test.theft.Theft.Misuse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the founder's removal of a phone is final, whatever its member has done before. */
@Tag("long")
class FinalRemovalTest {
  /** This step is coprime to the number of cases, so the sample has every value of each factor. */
  private static final int SAMPLE_STEP = 13;

  enum Order {
    ADMIN_ONLY,
    ADMIN_FIRST,
    CONCURRENT,
    MEMBER_FIRST,
    /** The admin has written an entry after the member's removal. */
    MEMBER_FIRST_BUSY_ADMIN,
    SIGNED_OUT
  }

  record Case(int seed, Order order, Role role, Lost which, Misuse misuse) {}

  static List<Case> allCases() {
    List<Case> cases = new ArrayList<>();
    for (Order order : Order.values()) {
      for (Role role : List.of(Role.WRITE, Role.ADMIN, Role.OWNER)) {
        for (Lost which : Lost.values()) {
          for (Misuse misuse : Misuse.values()) {
            cases.add(new Case(cases.size() + 1, order, role, which, misuse));
          }
        }
      }
    }
    return cases;
  }

  static Stream<Case> sample() {
    return allCases().stream().filter(one -> one.seed() % SAMPLE_STEP == 0);
  }

  @ParameterizedTest
  @MethodSource("sample")
  void removeDevice_keyPerCollection_isFinal(Case one) {
    play(one, true);
  }

  @ParameterizedTest
  @MethodSource("allCases")
  @Tag("extended")
  void removeDevice_anyOrderRoleAndPhone_isFinal(Case one) {
    play(one, false);
  }

  private static void play(Case one, boolean hasKeyPerCollection) {
    try (Theft theft = new Theft(one.seed(), one.role(), one.which(), hasKeyPerCollection)) {
      switch (one.order()) {
        case SIGNED_OUT -> theft.signOutAndRollBack(theft.lost);
        case ADMIN_ONLY, ADMIN_FIRST -> {}
        default -> theft.remove(theft.bob, theft.lost);
      }
      if (one.order() != Order.CONCURRENT) {
        theft.sync(theft.ann);
      }
      if (one.order() == Order.MEMBER_FIRST_BUSY_ADMIN) {
        members(theft.ann).invite(InviteTerms.of(Role.READ).withName("dora"));
      }

      RevocationResult result = members(theft.ann).removeDevice(theft.lost.peerId(), Duration.ZERO);
      theft.sync(theft.ann);
      if (one.order() == Order.ADMIN_FIRST) {
        assertThat(theft.remove(theft.bob, theft.lost).isFinal()).isTrue();
      }

      assertThat(result).isEqualTo(new RevocationResult(false, true, List.of()));
      theft.assertFinalAgainst(one.misuse(), theft.ann);
    }
  }
}
