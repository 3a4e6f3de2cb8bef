package dev.pleach.replica.internal.kernel.access;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.CopyMarker;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.member.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A block as rules see the block. Each result is the same for a stub and for its original. */
record CheckedWrite(Block block, Payload payload, Cid member, Role role) {
  private static final int MEMBER_ID_CHARS = 16;
  private static final int TOKEN_BYTES = 16;

  static String idPrefix(Cid member) {
    return member.digest().hex().substring(0, MEMBER_ID_CHARS) + ":";
  }

  /** Returns the reason why the rules forbid this write, or empty if the rules allow this write. */
  Optional<String> findViolation(RuleRow.Content content, Supplier<Optional<Value>> id) {
    boolean isDelete =
        payload.ops().stream()
            .anyMatch(op -> op.kind() == OpKind.CLEAR && op.container().parent().isEmpty());
    for (Map.Entry<String, Role> field : content.rules().fields().entrySet()) {
      if (role.compareTo(field.getValue()) < 0 && (isDelete || writes(field.getKey()))) {
        return forbid(
            "the field '"
                + field.getKey()
                + "' requires the role '"
                + field.getValue().word()
                + (isDelete ? "', and so does deleting a document" : "'"));
      }
    }
    if (needsAdminForCopy()) {
      return forbid("only an admin may write a copy that replaces other copies");
    }
    if (role.mayInvite() || !content.needsCreator()) {
      return Optional.empty();
    }
    if (content.rules().isInsertOnly() && (isDelete || !block.links().isEmpty())) {
      return forbid("the collection is insert-only, so each _id is written once, in one commit");
    }
    String prefix = idPrefix(member);
    return id.get()
            .filter(value -> value instanceof Value.Text text && text.value().startsWith(prefix))
            .isPresent()
        ? Optional.empty()
        : forbid(
            "only the creator or an admin may write a document, and the _id of this member's"
                + " documents is generated or begins with '"
                + prefix
                + "'");
  }

  /** A privileged copy can hide an earlier write, which the rules may protect. */
  boolean needsAdminForCopy() {
    return !role.mayInvite() && CopyMarker.in(payload).filter(CopyMarker::isPrivileged).isPresent();
  }

  Optional<String> forbid(String reason) {
    return Optional.of(
        "the rules of this collection forbid this change for the role '"
            + role.word()
            + "': "
            + reason);
  }

  /**
   * Returns true if this write could drop a collection, by marking or deleting its entry in the
   * catalogue. Creating and restoring an entry only set fields.
   */
  boolean mayRemoveEntry() {
    return payload.ops().stream()
        .anyMatch(
            op ->
                op.kind() == OpKind.CLEAR
                    || (topLevelKey(op).equals(Optional.of(Value.of("dropped")))
                        && !op.values().equals(List.of(Value.of(false))))
                    || (op.kind() != OpKind.SET
                        && topLevelKey(op).filter(key -> key instanceof Value.Text).isPresent()));
  }

  /** Returns true if a purge has replaced the name of a written field with a token. */
  boolean writesToken() {
    return payload.ops().stream()
        .flatMap(op -> topLevelKey(op).stream())
        .anyMatch(payload::isToken);
  }

  private boolean writes(String field) {
    Value name = Value.of(field);
    return payload.ops().stream()
        .flatMap(op -> topLevelKey(op).stream())
        .anyMatch(key -> key.equals(name) || (payload.isToken(key) && key.equals(tokenOf(name))));
  }

  /** Returns the value with which a purge replaces a name (docs/spec/purges.md#masks). */
  private Value tokenOf(Value name) {
    return Value.of(
        Arrays.copyOf(
            Digest.hmacSha256(block.document().bytes(), DagCbor.encode(name)).bytes(),
            TOKEN_BYTES));
  }

  private static Optional<Value> topLevelKey(Op op) {
    ContainerRef container = op.container();
    if (container.parent().isEmpty()) {
      return op.kind() == OpKind.REMOVE ? Optional.of(op.values().get(0)) : Optional.empty();
    }
    while (container.parent().orElseThrow().parent().isPresent()) {
      container = container.parent().orElseThrow();
    }
    return container.key();
  }
}
