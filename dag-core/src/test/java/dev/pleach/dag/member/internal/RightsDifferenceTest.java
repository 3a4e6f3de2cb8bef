package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares member states in which a shared tablet signs in and out. */
class RightsDifferenceTest {
  private static final ScopeId NOTES = TestDevice.scope("notes");

  private final TestDevice owner = TestDevice.founder("owner");
  private final Cid bob = owner.invite("bob", Role.ADMIN).member().id();
  private final List<AuthorId> authors = new ArrayList<>();
  private TestDevice tablet = owner.newNonMember("tablet");
  private final PublicKey tabletKey = tablet.peerKey.publicKey();
  private int inviteCount;

  private void signIn() {
    byte[] seed = TestDevice.digest("shift " + inviteCount++);
    owner.write(owner.entries.inviteToAccount(owner.state(), bob, OptionalLong.empty(), seed));
    TestDevice next = owner.newAuthorOf("tablet", "shift " + inviteCount);
    next.receiveFrom(tablet);
    next.write(next.entries.join(next.log, seed, "tablet"));
    tablet = next;
    authors.add(tablet.author);
    owner.receiveFrom(tablet);
  }

  private void signOut() {
    tablet
        .entries
        .revocations(tablet.state())
        .removeDeviceVoluntarily(tabletKey)
        .forEach(tablet::write);
  }

  @Test
  void findAuthors_laterShift_returnsOnlyLatestAuthors() {
    MemberState before = owner.state();
    for (int shift = 0; shift < 5; shift++) {
      before = owner.state();
      signIn();
      signOut();
      owner.receiveFrom(tablet);
    }

    assertThat(RightsDifference.findAuthors(before, owner.state()))
        .containsExactlyInAnyOrderElementsOf(authors.subList(3, 5));
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("extended")
  void findAuthors_randomHistory_containsEveryAuthorWithOtherRights(long seed) {
    Random random = new Random(seed);
    List<MemberState> states = new ArrayList<>();
    signIn();
    for (int step = 0; step < 40; step++) {
      try {
        change(random);
      } catch (IllegalStateException notAllowed) {
        owner.syncWith(tablet);
      }
      MemberState now = owner.state();
      for (MemberState before : states) {
        Set<AuthorId> found = RightsDifference.findAuthors(before, now);
        for (AuthorId author : authors) {
          if (!found.contains(author)) {
            assertThat(describe(now, author)).isEqualTo(describe(before, author));
          }
        }
      }
      states.add(now);
    }
  }

  private void change(Random random) {
    RevocationEntries entries = owner.entries.revocations(owner.state());
    List<Block> blocks = owner.blocks();
    Map<ScopeId, List<Cid>> tips = Map.of(NOTES, List.of(blocks.get(blocks.size() - 1).cid()));
    ReceivedBlocks received = new ReceivedBlocks(tips, Optional.of(Set.of()));
    switch (random.nextInt(12)) {
      case 0 -> entries.removeDevice(tabletKey, received).forEach(owner::write);
      case 1 -> owner.entries.removeDevice(owner.state(), tabletKey, tips).forEach(owner::write);
      case 2 -> {
        Optional<Role> role = Optional.of(random.nextBoolean() ? Role.READ : Role.ADMIN);
        entries.assign(bob, role, Set.of(), () -> received).forEach(owner::write);
      }
      case 3, 4, 5, 6 -> signOut();
      default -> signIn();
    }
  }

  private static List<Object> describe(MemberState state, AuthorId author) {
    AuthorRights rights = state.rights(author, NOTES);
    return List.of(rights.writes().toValue(), rights.version(), state.device(author));
  }
}
