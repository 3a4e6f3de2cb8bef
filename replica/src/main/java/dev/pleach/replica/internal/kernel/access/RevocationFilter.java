package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.AuthorRights;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.Seen;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the blocks of one scope that have lost their effect or their author's role. A listed block
 * stands for all earlier blocks of its chain, so the methods take blocks of one document in causal
 * order. Must be used only on the engine thread.
 */
final class RevocationFilter {
  private final LocalMemberLog log;
  private final ScopeId scope;
  private final CollectionCreations creations;
  private final Map<AuthorId, AuthorRights> cache = new HashMap<>();
  private @Nullable MemberState cachedState;

  RevocationFilter(LocalMemberLog log, ScopeId scope, CollectionCreations creations) {
    this.creations = creations;
    this.log = log;
    this.scope = scope;
  }

  AuthorRights rights(AuthorId author) {
    MemberState now = log.state();
    if (cachedState != now) {
      cache.clear();
      cachedState = now;
    }
    return cache.computeIfAbsent(author, id -> now.rights(id, scope));
  }

  /** Returns the blocks whose author has lost write access, and that no admin has listed. */
  Set<Cid> revokedWrites(List<Block> blocks, Predicate<AuthorId> authorFilter) {
    if (blocks.stream().allMatch(block -> rights(block.author()).writes().isAll())) {
      return Set.of();
    }
    Set<Cid> revoked = new HashSet<>();
    Set<Cid> seen = new HashSet<>();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      Block block = blocks.get(i);
      if (rights(block.author()).writes().names(block.cid()) || seen.contains(block.cid())) {
        block.back().ifPresent(seen::add);
      } else if (authorFilter.test(block.author()) && !creations.contains(block)) {
        revoked.add(block.cid());
      }
    }
    return Collections.unmodifiableSet(revoked);
  }

  /**
   * Returns the role with which a block counts, for each block that was concurrent with a demotion
   * of its author.
   */
  Map<Cid, Role> reducedRoles(List<Block> blocks) {
    Map<Cid, Role> reduced = new HashMap<>();
    Map<Cid, Set<Cid>> listedDescendants = new HashMap<>();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      Block block = blocks.get(i);
      AuthorRights rights = rights(block.author());
      if (rights.hasLostRole() && log.log().knows(block.fields().authority())) {
        Set<Cid> listed =
            Optional.ofNullable(listedDescendants.remove(block.cid())).orElseGet(HashSet::new);
        if (rights.isListed(block.cid())) {
          listed.add(block.cid());
        }
        block
            .back()
            .ifPresent(
                back ->
                    listedDescendants.computeIfAbsent(back, _ -> new HashSet<>()).addAll(listed));
        MemberState named = log.log().at(block.fields().authority());
        for (Role role : List.of(Role.OWNER, Role.ADMIN)) {
          Seen kept =
              named
                  .role(block.author())
                  .filter(own -> own.compareTo(role) >= 0)
                  .map(_ -> rights.actsAs(role, named))
                  .orElse(Seen.ALL);
          if (!kept.isAll()
              && listed.stream().noneMatch(kept::names)
              && !(isWrite(block) && listed.stream().anyMatch(rights::isAccepted))) {
            reduced.put(block.cid(), role == Role.OWNER ? Role.ADMIN : Role.WRITE);
          }
        }
      }
    }
    return reduced;
  }

  /** Returns the erasures or purge records that have no effect because of a decision. */
  Set<Cid> revokedAdminActs(List<Block> blocks) {
    Set<Cid> revoked = new HashSet<>(revokedWrites(blocks, _ -> true));
    reducedRoles(blocks)
        .forEach(
            (block, role) -> {
              if (!role.mayInvite()) {
                revoked.add(block);
              }
            });
    return revoked;
  }

  private static boolean isWrite(Block block) {
    long type = block.stored().payloadType(); // An encrypted payload may claim any type.
    return type != Block.TYPE_ERASURE && type != Block.TYPE_PURGE;
  }
}
