package dev.pleach.docdb.internal.store;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.WriteRule;
import dev.pleach.port.Entropy;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.ApplicationWarnings;
import dev.pleach.replica.internal.MemberRule;
import dev.pleach.replica.internal.RulesHandle;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Applies the application's {@link WriteRule}, if there is one, to the collections of a node. */
public final class WriteRules {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(WriteRules.class);

  private final Optional<WriteRule> configured;
  private final Entropy entropy;

  public WriteRules(Optional<WriteRule> configured, Entropy entropy) {
    this.configured = configured;
    this.entropy = entropy;
  }

  private Optional<WriteRule> applicableTo(ScopeMembership membership) {
    return configured.filter(_ -> membership.closedDatabase().isPresent());
  }

  /** Returns true if a rule with a version applies to a scope. */
  boolean isVersioned(ScopeMembership membership) {
    return applicableTo(membership).filter(rule -> rule.version().isPresent()).isPresent();
  }

  /** Returns the version of the rule in the form that the member log records. */
  public long recordedVersion() {
    return configured
        .map(WriteRule::version)
        .map(version -> version.isPresent() ? version.getAsInt() : RulesHandle.UNVERSIONED)
        .orElse(RulesHandle.NO_WRITE_RULE);
  }

  /** Returns the rule that the replica enforces in a collection. */
  Optional<MemberRule> ruleFor(
      ScopeMembership membership, String collection, ScopeSecret idSecret) {
    return applicableTo(membership)
        .map(rule -> new ScopeRule(rule, collection, Optional.of(idSecret), recordedVersion()));
  }

  /** The rule in one collection, or in the catalogue, whose name is empty. */
  private record ScopeRule(
      WriteRule rule, String collection, Optional<ScopeSecret> idSecret, long version)
      implements MemberRule {
    @Override
    public boolean allows(Cid member, Role role, Payload payload) {
      return allows(member, role, payload, Optional.empty());
    }

    @Override
    public boolean allows(Cid member, Role role, Payload payload, Optional<Value> id) {
      return ask(describeWrite(ApiBridge.memberId(member), role, collection, payload, id));
    }

    @Override
    public boolean allowsDrop(Cid member, Role role, Value id) {
      return !collection.isEmpty()
          || text(id)
              .map(
                  name ->
                      ask(
                          new WriteRule.Write(
                              ApiBridge.memberId(member), role, name, Set.of(), true)))
              .orElse(true);
    }

    /** Reports an exception of the rule, because a received write has no caller that sees it. */
    private boolean ask(WriteRule.Write write) {
      try {
        return rule.allows(write);
      } catch (RuntimeException e) {
        WARNINGS.error("the write rule failed for collection '" + write.collection() + "'", e);
        throw e;
      }
    }
  }

  /**
   * Returns the version under which a view is stored. The rows of a view depend on the rule, so the
   * result includes the version of the rule. If the rule has no version, a random result forces a
   * rebuild.
   */
  int viewVersion(ScopeMembership membership, int version) {
    Optional<WriteRule> rule = applicableTo(membership);
    if (rule.isEmpty()) {
      return version;
    }
    OptionalInt ruleVersion = rule.get().version();
    byte[] bytes = new byte[Integer.BYTES];
    if (ruleVersion.isPresent()) {
      byte[] both =
          ByteBuffer.allocate(2 * Integer.BYTES)
              .putInt(version)
              .putInt(ruleVersion.getAsInt())
              .array();
      bytes = Digest.sha256(both).bytes();
    } else {
      entropy.fill(bytes);
    }
    return ByteBuffer.wrap(bytes).getInt();
  }

  private static WriteRule.Write describeWrite(
      String member, Role role, String collection, Payload written, Optional<Value> id) {
    Set<String> fields = new TreeSet<>();
    boolean isDelete = false;
    for (Op op : written.ops()) {
      topLevelField(op).ifPresent(fields::add);
      isDelete |= op.kind() == OpKind.CLEAR && op.container().parent().isEmpty();
    }
    return new WriteRule.Write(member, role, collection, fields, isDelete, id);
  }

  /**
   * Returns the top-level field that an op changes. An op on the root container removes a field,
   * and an op on the field's container or one of its descendants writes the field.
   */
  private static Optional<String> topLevelField(Op op) {
    ContainerRef container = op.container();
    if (container.parent().isEmpty()) {
      return op.kind() == OpKind.REMOVE ? text(op.values().get(0)) : Optional.empty();
    }
    while (container.parent().orElseThrow().parent().isPresent()) {
      container = container.parent().orElseThrow();
    }
    return container.key().flatMap(WriteRules::text);
  }

  private static Optional<String> text(Value key) {
    return key instanceof Value.Text text ? Optional.of(text.value()) : Optional.empty();
  }
}
