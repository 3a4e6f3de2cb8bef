package dev.pleach.replica.internal.access;

import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.Seen;
import dev.pleach.replica.MemberRule;
import dev.pleach.replica.NotAllowedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Enforces the permissions that the member log defines for one scope of a private database. */
final class ClosedAccess implements Access {
  private final LiveLog log;
  private final ScopeId scope;

  /** Caches which blocks of each author are authorized. Cleared when the member log changes. */
  private final Map<AuthorId, Seen> counting = new HashMap<>();

  private @Nullable MemberState countingAt;
  private Optional<MemberRule> rule = Optional.empty();
  private Optional<Verdict> last = Optional.empty();

  ClosedAccess(LiveLog log, ScopeId scope) {
    this.log = log;
    this.scope = scope;
  }

  /**
   * The cached result of a permission check. Blocks arrive in runs with the same author and member
   * log state, and the result for such a pair never changes.
   */
  private record Verdict(List<Cid> state, AuthorId author, boolean isAllowed) {
    boolean isOn(Block block) {
      return state.equals(block.fields().authority()) && author.equals(block.author());
    }
  }

  @Override
  public boolean canJudge(Block block, PublicKey from) {
    return last.filter(verdict -> verdict.isOn(block)).isPresent()
        || log.log().knows(block.fields().authority());
  }

  @Override
  public boolean isAllowed(Block block) {
    if (last.filter(verdict -> verdict.isOn(block)).isEmpty()) {
      List<Cid> state = block.fields().authority();
      boolean isAllowed = !state.isEmpty() && log.log().at(state).mayWrite(block.author(), scope);
      last = Optional.of(new Verdict(state, block.author(), isAllowed));
    }
    return last.orElseThrow().isAllowed();
  }

  @Override
  public void requireWrite() {
    Optional<Role> role = log.role();
    if (role.isEmpty()) {
      throw new NotAllowedException(
          "this device is not, or is no longer, a member of the database: ask an admin"
              + " for an invite");
    }
    if (!log.isJoined()) {
      throw new NotAllowedException(log.trouble().orElse("no member has accepted this device yet"));
    }
    if (!role.get().mayWrite()) {
      throw new NotAllowedException(
          "this device may not write in the database: its role is '"
              + role.get().word()
              + "'; an admin can change that");
    }
  }

  @Override
  public Optional<OwnEntry> due() {
    return log.due().map(entry -> new OwnEntry(log.name(), entry, log.heads()));
  }

  /**
   * Checks the permission for this collection, and encrypts the block. A member who may write only
   * some collections is rejected here, because the collection is known here.
   */
  @Override
  public Block sealed(Block clear) {
    if (!log.state().mayWrite(clear.author(), scope)) {
      throw new NotAllowedException(
          "this device may write in other collections of the database, but not in this one");
    }
    if (isAgainstRule(clear, log.state())) {
      throw new NotAllowedException(
          "the write rule of this database does not allow this device to make this"
              + " change; its role is '"
              + log.role().map(Role::word).orElse("none")
              + "'");
    }
    return log.current(scope).seal(clear, log.heads());
  }

  @Override
  public Block erasure(Block made) {
    if (log.role().filter(Role::mayInvite).isEmpty()) {
      throw new NotAllowedException(
          "erasing requires an admin, and this device's role is '"
              + log.role().map(Role::word).orElse("none")
              + "'; delete the document, or ask an admin");
    }
    BlockFields was = made.fields();
    return Block.of(
        new BlockFields(
            was.author(),
            was.back(),
            log.heads(),
            was.document(),
            was.height(),
            was.lamport(),
            was.opCount(),
            was.payload(),
            was.parents(),
            was.seq(),
            was.payloadType()));
  }

  /**
   * Ignores the application's write rule, so that relays, which do not know the rule, get the same
   * result.
   */
  @Override
  public Predicate<Block> erasing(Supplier<List<Block>> history) {
    List<Set<Cid>> unseen = new ArrayList<>(1);
    return block -> {
      List<Cid> state = block.fields().authority();
      if (state.isEmpty()
          || !log.log().knows(state)
          || log.log().at(state).role(block.author()).filter(Role::mayInvite).isEmpty()) {
        return false;
      }
      if (counting(block.author()).isAll()) {
        return true;
      }
      if (unseen.isEmpty()) {
        unseen.add(unseen(history.get(), author -> true));
      }
      return !unseen.get(0).contains(block.cid());
    };
  }

  @Override
  public Block opened(Block block) {
    return log.opened(scope, block);
  }

  private Seen counting(AuthorId author) {
    MemberState now = log.state();
    if (countingAt != now) {
      counting.clear();
      countingAt = now;
    }
    return counting.computeIfAbsent(author, id -> now.counting(id, scope));
  }

  @Override
  public void rule(MemberRule given) {
    rule = Optional.of(given);
  }

  @Override
  public boolean isRuled() {
    return rule.isPresent();
  }

  private boolean isAgainstRule(Block clear, MemberState then) {
    Optional<Cid> member = then.memberId(clear.author());
    Optional<Role> role = then.role(clear.author());
    return rule.isPresent()
        && member.isPresent()
        && role.isPresent()
        && !rule.get().allows(member.get(), role.get(), Payload.of(clear));
  }

  @Override
  public Set<Cid> uncounted(List<Block> blocks) {
    return withRuled(blocks, unseen(blocks, author -> true));
  }

  /**
   * Keeps this device's own revoked blocks visible. A device whose blocks are revoked may not
   * write, so no block that other devices accept ever depends on state that is visible only here.
   */
  @Override
  public Set<Cid> hidden(List<Block> blocks) {
    return withRuled(blocks, unseen(blocks, author -> !isOwn(author)));
  }

  private boolean isOwn(AuthorId author) {
    return log.state().device(author).equals(Optional.of(log.self()));
  }

  @Override
  public Optional<Predicate<Tip>> ownUncounted() {
    Set<AuthorId> own =
        log.state().member(log.self()).stream()
            .flatMap(member -> member.devices().stream())
            .filter(device -> device.key().equals(log.self()))
            .flatMap(device -> device.authors().stream())
            .filter(author -> !counting(author).isAll())
            .collect(Collectors.toSet());
    return own.isEmpty()
        ? Optional.empty()
        : Optional.of(
            tip -> own.contains(tip.author()) && !counting(tip.author()).names(tip.cid()));
  }

  private Set<Cid> withRuled(List<Block> blocks, Set<Cid> unseen) {
    if (rule.isEmpty()) {
      return unseen;
    }
    Set<Cid> all = new HashSet<>(unseen);
    for (Block block : blocks) {
      if (isAgainstRule(opened(block), log.log().at(block.fields().authority()))) {
        all.add(block.cid());
      }
    }
    return all;
  }

  /**
   * Returns the blocks whose author has lost write access and that the revoking member had not
   * received.
   */
  private Set<Cid> unseen(List<Block> blocks, Predicate<AuthorId> some) {
    if (blocks.stream().allMatch(block -> counting(block.author()).isAll())) {
      return Set.of();
    }
    Set<Cid> left = new HashSet<>();
    Set<Cid> seen = new HashSet<>();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      Block block = blocks.get(i);
      Seen own = counting(block.author());
      if (own.isAll() || own.names(block.cid()) || seen.contains(block.cid())) {
        block.back().ifPresent(seen::add);
      } else if (some.test(block.author())) {
        left.add(block.cid());
      }
    }
    return left;
  }

  @Override
  public boolean changesOthers(Block block) {
    Seen own = counting(block.author());
    return !own.isAll() && own.names(block.cid()) && block.back().isPresent();
  }

  /**
   * Also makes the catalogue visible to a member who may read only some collections. That member
   * cannot read the catalogue, but stores it because it contains the erasures.
   */
  @Override
  public boolean isOffered(PublicKey peer) {
    MemberState now = log.state();
    Set<ScopeId> only = now.readsOnly(peer);
    return now.role(peer).isPresent()
        && (only.isEmpty() || only.contains(scope) || scope.equals(log.catalogue()));
  }
}
