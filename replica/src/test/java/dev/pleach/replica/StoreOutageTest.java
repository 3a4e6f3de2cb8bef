package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.StoredMarks;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a replica whose store or engine thread is unavailable during a close or a write. */
class StoreOutageTest {
  private final StoreOutageSimulator server = new StoreOutageSimulator(InMemStore.create());
  private final StandaloneReplica alice = new StandaloneReplica(server.store());

  private void assertFails(CompletionStage<?> call, Class<? extends Throwable> expectedCause) {
    alice.scheduler().runUntilIdle();
    assertThatThrownBy(() -> call.toCompletableFuture().getNow(null))
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(expectedCause);
  }

  @Test
  void close_storeIsUnavailable_completes() {
    alice.set("doc", "title", "hedge");
    server.startOutageAfter(0, false);
    CompletionStage<Void> closed = alice.replica().closeAsync();
    alice.scheduler().runUntilIdle();
    assertThat(closed.toCompletableFuture()).isCompleted();
  }

  @Test
  @Tag("long")
  void close_engineThreadIsBlocked_returnsAndDiscardsPendingEdit() {
    CompletionStage<EditResult> edit =
        alice
            .replica()
            .edit(Histories.NAME, (editor, now) -> editor.set(Path.of("n"), Value.of(1)));
    alice.replica().close(); // The scheduler runs no tasks.
    assertFails(edit, ReplicaClosedException.class);
    assertThat(
            StoredMarks.logicalView(server.store())
                .heads()
                .heads(Histories.NAME.documentId())
                .heads())
        .isEmpty();
  }

  @Test
  void memberLogWrite_fails_membershipIsUnchanged() {
    MembersHandle members = alice.await(alice.replica().internal().createPrivateDatabase("Alice"));
    MemberState before = alice.await(members.state());
    server.startOutageAfter(0, false);
    assertFails(invite(members), StoreException.class);
    server.endOutage();
    assertThat(alice.await(members.state()).members()).isEqualTo(before.members());
    alice.await(invite(members));
  }

  private static CompletionStage<Void> invite(MembersHandle members) {
    return members.write(
        (entries, state) ->
            List.of(
                entries.invite(
                    state, Role.WRITE, Set.of(), OptionalLong.empty(), "Bob", new byte[32])));
  }
}
