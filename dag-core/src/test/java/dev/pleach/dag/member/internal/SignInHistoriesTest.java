package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.SignInHistories.Action;
import dev.pleach.dag.member.internal.SignInHistories.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests all small histories of sign-ins, sign-outs and concurrent decisions.
 *
 * <p>The roles decide which entries and blocks are valid, so peers of earlier releases depend on
 * them. The golden file has the number of valid histories, and a hash of the roles that commit
 * 63308449c gives each history. Never update that file to make this test pass.
 */
class SignInHistoriesTest {
  private static final Path GOLDEN = Path.of("src/test/resources/golden/sign-in-roles.txt");
  private static final ScopeId BOOK = TestDevice.scope("book");

  /** Lists no block, so a write has effect only if its author is not restricted at all. */
  private static final ReceivedBlocks NOTHING =
      new ReceivedBlocks(Map.of(BOOK, List.of()), Optional.of(Set.of()));

  private final TestDevice owner = TestDevice.founder("owner");
  private final TestDevice admin = owner.invite("admin", Role.ADMIN);
  private final TestDevice bob = owner.invite("bob", Role.WRITE);
  private final Cid bobId = bob.member().id();
  private final List<TestDevice> devices = new ArrayList<>(List.of(owner, admin, bob));
  private final List<Action> actions = new ArrayList<>();

  @Test
  void sharedTablet_threeEntries_keepsTheRecordedRoles() throws IOException {
    assertRecordedRoles("shared tablet", sharedTablet(), 3);
  }

  @Test
  @Tag("long")
  void sharedTablet_fiveEntries_keepsTheRecordedRoles() throws IOException {
    assertRecordedRoles("shared tablet", sharedTablet(), 5);
  }

  @Test
  void stolenPhone_threeEntries_keepsTheRecordedRoles() throws IOException {
    assertRecordedRoles("stolen phone", stolenPhone(), 3);
  }

  @Test
  @Tag("long")
  void stolenPhone_fiveEntries_keepsTheRecordedRoles() throws IOException {
    assertRecordedRoles("stolen phone", stolenPhone(), 5);
  }

  @Test
  @Tag("long")
  void stolenPhone_withASignOut_givesNoWriteEffect() {
    SignInHistories histories = stolenPhone();
    AuthorId second = AuthorId.of(TestDevice.key("author second").publicKey());
    int[] revoked = {0};
    histories.forEach(
        5,
        steps -> {
          List<Step> without =
              steps.stream()
                  .filter(
                      step -> !step.action.actor().equals("second") || step.is("second", "joins"))
                  .toList();
          if (without.size() < steps.size()
              && !isAddedAgainAfterAVoidJoin(steps)
              && without.stream().allMatch(step -> without.containsAll(step.seen))
              && !histories.stateOf(without).counting(second, BOOK).isAll()) {
            revoked[0]++;
            assertThat(histories.stateOf(steps).counting(second, BOOK).isAll())
                .as(SignInHistories.describe(steps))
                .isFalse();
          }
        });

    assertThat(revoked[0]).isPositive();
  }

  /** A new invite gives effect to the writes of a join that was void from the start. */
  private boolean isAddedAgainAfterAVoidJoin(List<Step> steps) {
    return steps.stream().anyMatch(step -> step.is("second", "joins as Cat"))
        && steps.stream()
            .takeWhile(step -> !step.is("second", "joins"))
            .anyMatch(step -> step.action.name().startsWith("removes"));
  }

  private void assertRecordedRoles(String story, SignInHistories histories, int entriesMax)
      throws IOException {
    Hasher roles = Hashing.sha256().newHasher();
    int[] count = {0};
    histories.forEach(
        entriesMax,
        steps -> {
          count[0]++;
          MemberState state = histories.stateOf(steps);
          steps.forEach(step -> roles.putBytes(step.block.cid().digest().bytes()));
          for (TestDevice device : devices) {
            roles.putUnencodedChars(state.role(device.author).map(Role::word).orElse("none"));
            roles.putBoolean(state.mayWrite(device.author, BOOK));
          }
        });

    assertThat(Files.readAllLines(GOLDEN))
        .contains(story + ", " + entriesMax + " entries: " + count[0] + " " + roles.hash());
  }

  /** Bob's tablet signs out or asks for its removal, and joins as Cat, while admins decide. */
  private SignInHistories sharedTablet() {
    TestDevice cat = nextUserOf(bob);
    addSignOut("tablet", bob);
    addJoinAsCat("tablet", bob, cat);
    byte[] request = bob.entries.author();
    add(
        "tablet",
        "asks",
        bob,
        state ->
            new Accounts(state).belongsToRemovedMember(bob.peerKey.publicKey())
                && new Accounts(state).removalRequests().isEmpty(),
        state -> request);
    for (TestDevice one : List.of(owner, admin)) {
      addAssignment(one, Optional.empty());
      addAssignment(one, Optional.of(Role.READ));
      addAssignment(one, Optional.of(Role.WRITE));
      addRemovalOfBobsDevice(one);
      add(
          one.name,
          "answers",
          one,
          state -> new Accounts(state).removalRequests().contains(bob.peerKey.publicKey()),
          state -> decisions(one, state).removeDeviceVoluntarily(bob.peerKey.publicKey()).get(0));
    }
    return new SignInHistories(owner, actions);
  }

  /** A second device joins with an open invite of Bob's phone, while admins remove the phone. */
  private SignInHistories stolenPhone() {
    bob.write(bob.entries.inviteOwnDevice(bob.state(), OptionalLong.empty(), digest("second")));
    owner.receiveFrom(bob);
    TestDevice second = owner.newNonMember("second");
    devices.add(second);
    byte[] join = second.entries.join(second.log, digest("second"), "");
    add("second", "joins", second, state -> state.role(second.author).isEmpty(), state -> join);
    addSignOut("second", second);
    addJoinAsCat("second", second, nextUserOf(second));
    addSignOut("phone", bob);
    byte[] otherEntry = owner.entries.author();
    add("owner", "writes any entry", owner, state -> true, state -> otherEntry);
    for (TestDevice one : List.of(owner, admin)) {
      addRemovalOfBobsDevice(one);
      addAssignment(one, Optional.empty());
    }
    return new SignInHistories(owner, actions);
  }

  /** Invites Cat, and returns a device with a new author key. */
  private TestDevice nextUserOf(TestDevice device) {
    owner.write(
        owner.entries.invite(
            owner.state(), Role.WRITE, Set.of(), OptionalLong.empty(), "cat", digest("cat")));
    TestDevice cat = owner.newAuthorOf(device.name, "cat");
    devices.add(cat);
    return cat;
  }

  private void addJoinAsCat(String actor, TestDevice former, TestDevice cat) {
    if (cat.role(former).isPresent()) {
      TestDevice signedOut = cat.newAuthorOf(former.name, former.name);
      signedOut.write(signOut(former, signedOut.state()));
      cat.receiveFrom(signedOut);
    }
    byte[] join = cat.entries.join(cat.log, digest("cat"), "");
    actions.add(
        new Action(
            actor,
            "joins as Cat",
            cat,
            state ->
                Optional.of(join)
                    .filter(any -> state.memberId(former.author).isPresent())
                    .filter(any -> state.role(former.author).isEmpty()),
            true));
  }

  private void addSignOut(String actor, TestDevice device) {
    add(actor, "signs out", device, state -> true, state -> signOut(device, state));
  }

  private static byte[] signOut(TestDevice device, MemberState state) {
    return decisions(device, state).removeDeviceVoluntarily(device.peerKey.publicKey()).get(0);
  }

  private void addAssignment(TestDevice one, Optional<Role> role) {
    add(
        one.name,
        role.map(given -> "gives Bob " + given.word()).orElse("removes Bob"),
        one,
        state -> !state.member(bobId).orElseThrow().role().equals(role),
        state -> decisions(one, state).assign(bobId, role, Set.of(), () -> NOTHING).get(0));
  }

  private void addRemovalOfBobsDevice(TestDevice one) {
    add(
        one.name,
        "removes Bob's device",
        one,
        state -> true,
        state -> decisions(one, state).removeDevice(bob.peerKey.publicKey(), NOTHING).get(0));
  }

  private static RevocationEntries decisions(TestDevice device, MemberState state) {
    return device.entries.revocations(state);
  }

  private void add(
      String actor,
      String name,
      TestDevice device,
      Predicate<MemberState> isPossible,
      Function<MemberState, byte[]> entry) {
    actions.add(
        new Action(
            actor, name, device, state -> Optional.of(state).filter(isPossible).map(entry), false));
  }
}
