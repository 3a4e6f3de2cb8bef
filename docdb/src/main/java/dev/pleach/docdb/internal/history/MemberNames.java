package dev.pleach.docdb.internal.history;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.member.internal.Member;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.replica.internal.MembersHandle;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Looks up the names of members. A name that this device cannot read is returned as the empty
 * string.
 */
public final class MemberNames {
  private MemberNames() {}

  /**
   * Returns the name that the inviter gave a member, or otherwise the name of the member's first
   * device.
   */
  public static CompletionStage<String> of(MembersHandle members, Member member) {
    return members
        .nameOf(member)
        .thenCompose(
            name ->
                name.orElse("").isEmpty() && !member.devices().isEmpty()
                    ? members.nameOf(member.devices().get(0))
                    : CompletableFuture.completedFuture(name))
        .thenApply(name -> name.orElse(""));
  }

  /** Returns the names of the members whose devices sign with the given keys. */
  static CompletionStage<Map<AuthorId, String>> ofAuthors(
      MembersHandle members, List<AuthorId> authors) {
    Map<AuthorId, String> names = new ConcurrentHashMap<>();

    return members
        .state()
        .thenCompose(
            state ->
                SequentialRunner.run(
                    authors,
                    author ->
                        state
                            .memberId(author)
                            .flatMap(state::member)
                            .map(member -> of(members, member))
                            .orElseGet(() -> CompletableFuture.completedFuture(""))
                            .thenAccept(name -> names.put(author, name))))
        .thenApply(_ -> names);
  }
}
