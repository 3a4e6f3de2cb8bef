package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.internal.RulesHandle;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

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
  private OptionalLong writeRule = OptionalLong.empty();

  RuleRecords(List<Extension> extensions) {
    for (Extension extension : extensions) {
      ByteBuffer in = ByteBuffer.wrap(extension.payload().bytes());
      int kind = in.hasRemaining() ? in.get() : -1;
      if (kind == WRITE_RULE && in.remaining() == Long.BYTES) {
        writeRule = OptionalLong.of(in.getLong());
      } else if (kind == COLLECTIONS) {
        for (RuleRow row : RuleRow.decodeAll(in)) {
          byScope.put(row.scope, row);
          byEntry.put(row.entry, row);
          for (ScopeId scope : List.of(row.scope, row.catalogue)) {
            extensionsByScope.computeIfAbsent(scope, _ -> new TreeSet<>()).add(extension.entry());
          }
        }
      }
    }
  }

  public static RuleRecords of(MemberState state) {
    return of(state.extensions(Extension.Type.RULES));
  }

  public static RuleRecords of(List<Extension> extensions) {
    return extensions.isEmpty() ? EMPTY : new RuleRecords(extensions);
  }

  /**
   * Returns the extensions that have ever set rules for a collection, or for any collection of a
   * catalogue.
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
    out.write(COLLECTIONS);
    targets.stream()
        .filter(target -> !rulesOf(target.scope(), log).equals(Optional.of(rules)))
        .forEach(target -> Backports.writeBytes(out, RuleRow.encode(log, target, rules)));
    return out.size() == 1 ? List.of() : List.of(out.toByteArray());
  }
}
