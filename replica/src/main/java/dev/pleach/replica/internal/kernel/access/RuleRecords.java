package dev.pleach.replica.internal.kernel.access;

import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.RuleDecision;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.internal.RulesHandle;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Interprets the rule extensions of a member log, of which the last one wins. Must be used only on
 * the engine thread.
 */
public final class RuleRecords {
  private static final byte COLLECTIONS = 0;
  private static final byte WRITE_RULE = 1;
  private static final RuleRecords EMPTY = new RuleRecords(List.of());

  private final Map<ScopeId, RuleRow> byScope = new HashMap<>();
  private final Map<DocumentId, RuleRow> byEntry = new HashMap<>();
  private final Map<ScopeId, Set<Cid>> extensionsByScope = new HashMap<>();
  private final Map<ScopeId, List<LaterRules.Change>> changesByScope = new HashMap<>();

  /** The extension of each current row. */
  private final Map<RuleRow, Cid> sources = new HashMap<>();

  private OptionalLong writeRule = OptionalLong.empty();

  RuleRecords(List<Extension> extensions) {
    for (Extension extension : extensions) {
      ByteBuffer in = ByteBuffer.wrap(extension.payload().bytes());
      int kind = in.hasRemaining() ? in.get() : -1;
      if (kind == WRITE_RULE && in.remaining() == Long.BYTES) {
        writeRule = OptionalLong.of(in.getLong());
      } else if (kind == COLLECTIONS || kind == RuleDecision.KIND) {
        for (RuleRow row : RuleRow.decodeAll(in)) {
          sources.remove(byScope.put(row.scope, row));
          sources.put(row, extension.entry());
          byEntry.put(row.entry, row);
          for (ScopeId scope : List.of(row.scope, row.catalogue)) {
            extensionsByScope.computeIfAbsent(scope, _ -> new TreeSet<>()).add(extension.entry());
          }
        }
      }
    }
  }

  public static RuleRecords of(MemberState state) {
    List<Extension> extensions = state.extensions(Extension.Type.RULES);
    RuleRecords all = of(extensions);
    List<RuleRecords> separate = extensions.stream().map(one -> of(List.of(one))).toList();
    for (int i = 0; i < extensions.size(); i++) {
      List<RuleRecords> since = separate.subList(i, separate.size());
      RuleDecision.find(state, extensions.get(i).entry())
          .ifPresent(decision -> all.add(new LaterRules.Change(decision, since)));
    }
    return all;
  }

  private void add(LaterRules.Change change) {
    for (ScopeId scope : change.since().get(0).scopes()) {
      changesByScope.computeIfAbsent(scope, _ -> new ArrayList<>()).add(change);
      extensionsOf(scope).addAll(change.decision().entries());
    }
  }

  List<LaterRules.Change> changesOf(ScopeId scope) {
    return changesByScope.getOrDefault(scope, List.of());
  }

  /** Returns the changes of the rules of a scope that have listings. */
  public List<RuleDecision> decisionsOf(ScopeId scope) {
    return changesOf(scope).stream().map(LaterRules.Change::decision).toList();
  }

  /** Returns the collections whose current rules a change has set, and their catalogue. */
  public Set<ScopeId> scopesRestrictedBy(Cid change) {
    return sources.keySet().stream()
        .filter(row -> row.hasRules() && change.equals(sources.get(row)))
        .flatMap(row -> Stream.of(row.scope, row.catalogue))
        .collect(Collectors.toSet());
  }

  /** Returns true if a row sets or removes the rules that apply to a document. */
  boolean hasRowFor(ScopeId scope, DocumentId document) {
    return byScope.containsKey(scope) || byEntry.containsKey(document);
  }

  public static RuleRecords of(List<Extension> extensions) {
    return extensions.isEmpty() ? EMPTY : new RuleRecords(extensions);
  }

  /**
   * Returns the extensions that have ever set rules for a collection, or for any collection of a
   * catalogue, and the amendments of these extensions.
   */
  public Set<Cid> extensionsOf(ScopeId scope) {
    return extensionsByScope.getOrDefault(scope, Set.of());
  }

  /** Returns the scopes for which {@link #extensionsOf} is not empty. */
  public Set<ScopeId> scopes() {
    return extensionsByScope.keySet();
  }

  Optional<RuleRow> rowOf(ScopeId scope) {
    return Optional.ofNullable(byScope.get(scope)).filter(RuleRow::hasRules);
  }

  /** Returns true if a document of the catalogue lists a collection that has rules. */
  boolean protects(DocumentId entry) {
    RuleRow row = byEntry.get(entry);
    return row != null && row.hasRules();
  }

  /** Returns the rules of a scope, or empty if this device cannot read the rules. */
  public Optional<CollectionRules> rulesOf(ScopeId scope, LocalMemberLog log) {
    return rowOf(scope)
        .map(row -> row.decrypt(log).map(RuleRow.Content::rules))
        .orElse(Optional.of(CollectionRules.NONE));
  }

  /**
   * Returns true if the author of a block may write a collection, but may not repeat the block
   * there.
   *
   * @param isUpdate true if the copy would change an existing document
   */
  public boolean forbidsCopy(
      LocalMemberLog log, ScopeId scope, Block source, Optional<Value> id, boolean isUpdate) {
    MemberState state = log.state();
    RuleRow.Content content = rowOf(scope).flatMap(row -> row.decrypt(log)).orElse(null);
    if (content == null || !state.mayWrite(source.author(), scope)) {
      return false;
    }
    Role role = state.role(source.author()).orElseThrow();
    Cid member = state.memberId(source.author()).orElseThrow();
    return (isUpdate && content.rules().isInsertOnly() && !role.mayInvite())
        || new CheckedWrite(source, Payload.of(source), member, role)
            .findViolation(content, () -> id)
            .isPresent();
  }

  /** Returns the prefix of this member's ids for each scope whose rules require a prefix. */
  public Map<ScopeId, String> idPrefixes(LocalMemberLog log) {
    Map<ScopeId, String> prefixes = new HashMap<>();
    if (!byScope.isEmpty()) {
      log.memberId()
          .ifPresent(
              self ->
                  byScope.values().stream()
                      .filter(
                          row -> row.decrypt(log).filter(RuleRow.Content::needsCreator).isPresent())
                      .forEach(row -> prefixes.put(row.scope, CheckedWrite.idPrefix(self))));
    }
    return prefixes;
  }

  /** Returns the id prefix of each current or former member. */
  public static List<String> creatorPrefixes(MemberState state) {
    return state.members().stream().map(member -> CheckedWrite.idPrefix(member.id())).toList();
  }

  /** Returns the recorded version of the application's write rule. */
  public OptionalLong writeRule() {
    return writeRule;
  }

  /** Returns true if the members must have a write rule. */
  public boolean requiresWriteRule() {
    return writeRule.orElse(RulesHandle.NO_WRITE_RULE) != RulesHandle.NO_WRITE_RULE;
  }

  public static byte[] encodeWriteRule(long version) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(WRITE_RULE).putLong(version).array();
  }

  /**
   * Returns the payload that gives the targets the rules, or no payload if all targets have the
   * rules.
   */
  public List<byte[]> encodeChanges(
      LocalMemberLog log, List<RulesHandle.Target> targets, CollectionRules rules) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(RuleDecision.KIND);
    targets.stream()
        .filter(target -> !rulesOf(target.scope(), log).equals(Optional.of(rules)))
        .forEach(target -> Backports.writeBytes(out, RuleRow.encode(log, target, rules)));
    return out.size() == 1 ? List.of() : List.of(out.toByteArray());
  }
}
