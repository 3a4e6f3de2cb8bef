package dev.pleach.replica.internal.kernel.access;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.MemberRule;
import dev.pleach.replica.internal.RulesHandle;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies the stored rules and the application's write rule to the blocks of one scope. Must be
 * used only on the engine thread.
 */
final class RuleFilter {
  private static final int CACHED_STATES_MAX = 16;
  private static final String FORBIDDEN_BY_WRITE_RULE =
      "the write rule of this database does not allow this device to make this change";

  private final LocalMemberLog log;
  private final ScopeId scope;
  private final Supplier<UnaryOperator<Block>> openers;
  private final DocumentIdFinder ids;
  private final LaterRules later;
  private final Map<List<Cid>, NamedState> namedStates = new HashMap<>();

  private Optional<MemberRule> writeRule = Optional.empty();
  private @Nullable MemberState cachedState;
  private boolean hasUnreadableRow;

  /** True during {@link #allowsContent}, whose search for the {@code _id} opens further stubs. */
  private boolean isCheckingContent;

  /** The extensions that concern this scope and are in effect in the cached state. */
  private Set<Cid> effective = Set.of();

  /**
   * The state of the member log that a block names.
   *
   * @param seen the rules as the author saw the rules
   * @param valid the rules without the changes that have lost their effect since
   */
  private record NamedState(MemberState members, RuleRecords seen, RuleRecords valid) {}

  RuleFilter(
      LocalMemberLog log, ScopeId scope, LocalStore local, Supplier<UnaryOperator<Block>> openers) {
    this.log = log;
    this.scope = scope;
    this.openers = openers;
    this.ids = new DocumentIdFinder(scope, local, openers);
    this.later = new LaterRules(log, scope, local);
  }

  LaterRules laterRules() {
    return later;
  }

  void setWriteRule(MemberRule rule) {
    writeRule = Optional.of(rule);
  }

  Optional<MemberRule> writeRule() {
    return writeRule;
  }

  boolean hasWriteRule() {
    return writeRule.isPresent();
  }

  long writeRuleVersion() {
    return writeRule.map(MemberRule::version).orElse(RulesHandle.NO_WRITE_RULE);
  }

  boolean hasOtherWriteRule() {
    long own = writeRuleVersion();
    return RuleRecords.of(log.state()).writeRule().orElse(own) != own;
  }

  /** Returns false if no block of the scope can violate a rule. */
  boolean hasRules() {
    MemberState now = log.state();
    if (cachedState != now) {
      cachedState = now;
      hasUnreadableRow = false;
      effective = RuleRecords.of(now).extensionsOf(scope);
      namedStates.clear();
    }
    return writeRule.isPresent() || !effective.isEmpty();
  }

  boolean suppliesMissingInput(Block block) {
    return ids.suppliesMissingId(block) || later.listsEarlierBlocks(block);
  }

  void clearMissingInput(DocumentId document) {
    later.clearUnlistedBlocks(document);
    ids.clearMissing(document);
  }

  /** Throws {@link NotAllowedException} if a rule forbids a block of a local edit. */
  void requireAllowed(List<Block> created, Optional<DocumentSnapshot> before) {
    if (hasRules()) {
      Function<ScopeSecret, Optional<Value>> id = ids.search(created, before);
      UnaryOperator<Block> opener = openers.get();
      for (Block block : created) {
        Optional<String> reason = findViolation(block, opener, Optional.empty(), id, true);
        if (reason.isPresent()) {
          throw new NotAllowedException(reason.get());
        }
      }
    }
  }

  /** Returns the forbidden blocks among blocks of one document. */
  Set<Cid> violations(List<Block> blocks, Map<Cid, Role> reducedRoles) {
    if (!hasRules()) {
      return Set.of();
    }
    Function<ScopeSecret, Optional<Value>> id = ids.search(blocks, Optional.empty());
    UnaryOperator<Block> opener = openers.get();
    Set<Cid> violations = new HashSet<>();
    for (Block block : blocks) {
      boolean isExempt =
          block.stored().payloadType() == Block.TYPE_PURGE
              || (block.isStub() && effective.isEmpty());
      if (!isExempt
          && findViolation(
                  block, opener, Optional.ofNullable(reducedRoles.get(block.cid())), id, false)
              .isPresent()) {
        violations.add(block.cid());
      }
    }
    violations.addAll(laterViolations(blocks, reducedRoles));
    return Collections.unmodifiableSet(violations);
  }

  /** Returns the blocks of one document that violate a change which their authors have missed. */
  Set<Cid> laterViolations(List<Block> blocks, Map<Cid, Role> reducedRoles) {
    Function<ScopeSecret, Optional<Value>> id = ids.search(blocks, Optional.empty());
    BiPredicate<LaterRules.Change, Block> binds = later.bindsAmong(blocks);
    UnaryOperator<Block> opener = openers.get();
    Set<Cid> violations = new HashSet<>();
    for (Block block : blocks) {
      List<LaterRules.Change> missed = later.missedAt(block.fields().authority(), block.author());
      if (!missed.isEmpty()
          && block.stored().payloadType() != Block.TYPE_PURGE
          && toWrite(block, opener, Optional.ofNullable(reducedRoles.get(block.cid())))
              .filter(write -> violatesAny(write, missed, id, binds))
              .isPresent()) {
        violations.add(block.cid());
      }
    }
    return violations;
  }

  private boolean violatesAny(
      CheckedWrite write,
      List<LaterRules.Change> missed,
      Function<ScopeSecret, Optional<Value>> id,
      BiPredicate<LaterRules.Change, Block> binds) {
    return missed.stream()
        .anyMatch(
            change ->
                change.forbids(
                        scope,
                        write.block().document(),
                        rules -> findStoredViolation(write, rules, id).isPresent())
                    && binds.test(change, write.block()));
  }

  /** Returns the blocks for {@link ScopeAccess#violatesWriteRule}, including revoked blocks. */
  Set<Cid> writeRuleViolations(List<Block> blocks, boolean onlyEarlier) {
    if (!hasRules() || writeRule.isEmpty()) {
      return Set.of();
    }
    OptionalLong own = OptionalLong.of(writeRule.get().version());
    Function<ScopeSecret, Optional<Value>> id = ids.search(blocks, Optional.empty());
    UnaryOperator<Block> opener = openers.get();
    Set<Cid> violations = new HashSet<>();
    for (Block block : blocks) {
      if (block.stored().payloadType() != Block.TYPE_PURGE
          && !block.isStub()
          && !(onlyEarlier && stateAt(block.fields().authority()).seen().writeRule().equals(own))
          && findViolation(block, opener, Optional.empty(), id, false)
              .filter(reason -> reason.startsWith(FORBIDDEN_BY_WRITE_RULE))
              .isPresent()) {
        violations.add(block.cid());
      }
    }
    return Collections.unmodifiableSet(violations);
  }

  /**
   * Returns true if the rules would allow the signer of a purge record to write the ops that the
   * record gives a stub. The signer chooses the header of the stub, so the author and the role come
   * from the record.
   */
  boolean allowsContent(Block record, Map<Cid, Role> reducedRoles, Supplier<Optional<Block>> view) {
    if (isCheckingContent) {
      return true; // The hash verifies an _id, whichever record supplies the _id.
    }
    isCheckingContent = true;
    try {
      Optional<Role> reducedRole = Optional.ofNullable(reducedRoles.get(record.cid()));
      return view.get().filter(stub -> allowsContent(record, reducedRole, stub)).isPresent();
    } finally {
      isCheckingContent = false;
    }
  }

  private boolean allowsContent(Block record, Optional<Role> reducedRole, Block view) {
    NamedState signed = stateAt(record.fields().authority());
    Optional<Cid> member = signed.members().memberId(record.author());
    Optional<Role> role = reducedRole.or(() -> signed.members().role(record.author()));
    if (member.isEmpty() || role.isEmpty()) {
      return false;
    }
    CheckedWrite write = new CheckedWrite(view, Payload.of(view), member.get(), role.get());
    Function<ScopeSecret, Optional<Value>> id = ids.search(List.of(view), Optional.empty());
    // The write rule cannot tell which field a token stands for.
    if (writeRule.isPresent() && (write.writesToken() || violatesWriteRule(write, id, true))) {
      return false;
    }
    // The signer could have named the same state in a block of its own.
    List<Cid> written = view.fields().authority();
    List<Cid> heads =
        stateAt(written).members().mayWrite(record.author(), scope)
            ? written
            : record.fields().authority();
    return findStoredViolation(write, stateAt(heads), reducedRole, id).isEmpty()
        && !violatesAny(
            write, later.missedAt(heads, record.author()), id, later.bindsAmong(List.of(view)));
  }

  /** Returns empty if no rule can forbid a block. */
  private Optional<CheckedWrite> toWrite(
      Block block, UnaryOperator<Block> opener, Optional<Role> reducedRole) {
    MemberState named = stateAt(block.fields().authority()).members();
    Optional<Cid> member = named.memberId(block.author());
    Optional<Role> role = reducedRole.or(() -> named.role(block.author()));
    return member.isEmpty() || role.isEmpty() || (writeRule.isEmpty() && role.get() == Role.OWNER)
        ? Optional.empty()
        : Optional.of(
            new CheckedWrite(block, Payload.of(opener.apply(block)), member.get(), role.get()));
  }

  private Optional<String> findViolation(
      Block block,
      UnaryOperator<Block> opener,
      Optional<Role> reducedRole,
      Function<ScopeSecret, Optional<Value>> id,
      boolean isLocal) {
    NamedState named = stateAt(block.fields().authority());
    CheckedWrite write = toWrite(block, opener, reducedRole).orElse(null);
    if (write == null) {
      return Optional.empty();
    }
    // Drops from before the write rule was recorded keep their effect.
    if (!block.isStub()
        && violatesWriteRule(write, id, isLocal || named.seen().writeRule().isPresent())) {
      return Optional.of(FORBIDDEN_BY_WRITE_RULE + "; its role is '" + write.role().word() + "'");
    }
    return findStoredViolation(write, named, reducedRole, id);
  }

  /**
   * A writer may rely on the rules that the writer saw. A demoted admin may not, because that admin
   * may have changed the rules.
   */
  private Optional<String> findStoredViolation(
      CheckedWrite write,
      NamedState named,
      Optional<Role> reducedRole,
      Function<ScopeSecret, Optional<Value>> id) {
    return findStoredViolation(write, named.valid(), id)
        .filter(
            _ ->
                reducedRole.isPresent()
                    || findStoredViolation(write, named.seen(), id).isPresent());
  }

  private boolean violatesWriteRule(
      CheckedWrite write, Function<ScopeSecret, Optional<Value>> search, boolean checksDrops) {
    if (writeRule.isEmpty()) {
      return false;
    }
    MemberRule rule = writeRule.get();
    Optional<Value> id =
        rule.idSecret().filter(_ -> !write.payload().ops().isEmpty()).flatMap(search);
    return !rule.allows(write.member(), write.role(), write.payload(), id)
        || (checksDrops && write.needsAdminForCopy())
        || (checksDrops
            && id.isPresent()
            && write.mayRemoveEntry()
            && !rule.allowsDrop(write.member(), write.role(), id.get()));
  }

  private Optional<String> findStoredViolation(
      CheckedWrite write, RuleRecords records, Function<ScopeSecret, Optional<Value>> id) {
    boolean isAdmin = write.role().mayInvite();
    if (!isAdmin && records.protects(write.block().document()) && write.mayRemoveEntry()) {
      return write.forbid("only an admin may drop a collection that has rules");
    }
    Optional<RuleRow> row = records.rowOf(scope);
    if (row.isEmpty() || write.payload().ops().isEmpty()) {
      return Optional.empty();
    }
    var decrypted = row.get().decrypt(log);
    hasUnreadableRow |= decrypted.isEmpty();
    return decrypted
        .map(content -> write.findViolation(content, () -> id.apply(content.idSecret())))
        .orElseGet(() -> isAdmin ? Optional.empty() : Optional.of(RuleRow.UNREADABLE));
  }

  private NamedState stateAt(List<Cid> heads) {
    NamedState named = namedStates.get(heads);
    if (named == null) {
      MemberState members = log.log().at(log.log().knows(heads) ? heads : List.of());
      List<Extension> valid =
          members.extensions(Extension.Type.RULES).stream()
              .filter(one -> effective.contains(one.entry()))
              .toList();
      named = new NamedState(members, RuleRecords.of(members), new RuleRecords(valid));
      if (namedStates.size() >= CACHED_STATES_MAX) {
        namedStates.clear();
      }
      namedStates.put(heads, named);
    }
    return named;
  }

  Set<Cid> effectiveExtensions() {
    return hasRules() ? effective : Set.of();
  }

  boolean lacksInput(DocumentId document) {
    return hasRules()
        && (hasUnreadableRow || ids.isMissing(document) || later.hasUnlistedBlocks(document));
  }
}
