package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.SignInHistories.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Collects the actions from which {@link SignInHistories} builds histories. Not thread-safe. */
final class MemberActions {
  static final ScopeId BOOK = TestDevice.scope("book");

  /** Lists no block, so a write has effect only if its author is not restricted at all. */
  static final ReceivedBlocks NOTHING =
      new ReceivedBlocks(Map.of(BOOK, List.of()), Optional.of(Set.of()));

  private final List<Action> actions = new ArrayList<>();

  static boolean writesCount(MemberState state, TestDevice device) {
    return state.counting(device.author, BOOK).isAll();
  }

  SignInHistories after(TestDevice base) {
    return new SignInHistories(base, actions);
  }

  void add(Action action) {
    actions.add(action);
  }

  void addEntry(String actor, String name, TestDevice author, byte[] entry) {
    add(new Action(actor, name, author, _ -> Optional.of(entry), false));
  }

  void addDecision(
      String name, TestDevice author, Function<RevocationEntries, List<byte[]>> entries) {
    add(
        new Action(
            author.name,
            name,
            author,
            state -> Optional.of(entries.apply(author.entries.revocations(state)).get(0)),
            false));
  }

  /** Adds an admin's removal of a device. */
  void addRemoval(TestDevice admin, TestDevice device) {
    addDecision(
        "removes " + device,
        admin,
        entries -> entries.removeDevice(device.peerKey.publicKey(), NOTHING));
  }

  /** Adds a sign-out, or the removal of another device of the same member. */
  void addVoluntaryRemoval(TestDevice author, TestDevice device) {
    addDecision(
        "gives up " + device,
        author,
        entries -> entries.removeDeviceVoluntarily(device.peerKey.publicKey()));
  }

  void addAssignment(TestDevice admin, Cid member, Optional<Role> role) {
    add(
        new Action(
            admin.name,
            "assigns " + role.map(Role::word).orElse("no role"),
            admin,
            state ->
                Optional.of(state)
                    .filter(_ -> !state.member(member).orElseThrow().role().equals(role))
                    .map(
                        _ ->
                            admin
                                .entries
                                .revocations(state)
                                .assign(member, role, Set.of(), () -> NOTHING)
                                .get(0)),
            false));
  }
}
