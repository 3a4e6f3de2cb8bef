package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.SetContainer;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes the inverse of one step (docs/design/0047-undo.md). The step's ops select the locations,
 * and tell a replacement from an edit in place. The snapshot before the step supplies the content
 * to restore. Use an instance once.
 */
final class Inverse {
  static final List<ContainerType> TYPES_WITH_PARTS =
      List.of(
          ContainerType.MAP,
          ContainerType.LIST,
          ContainerType.TEXT,
          ContainerType.SET,
          ContainerType.TREE);

  final DocumentEditor editor;
  final OtherEdits others;
  final OpWriter out;
  final SnapshotWriter copier;
  private final CopiedElements copied = new CopiedElements();
  private final RevertMarker marker;

  Inverse(DocumentEditor editor, OtherEdits others, RevertMarker marker) {
    this.editor = editor;
    this.others = others;
    this.marker = marker;
    out = new OpWriter(editor, this::writeMarker);
    copier =
        new SnapshotWriter(
            out,
            editor.restoresTextsAsStrings() ? Set.of(ContainerType.TEXT) : Set.of(),
            (original, copy) -> copied.add(others.finalFingerprint(original), copy));
  }

  private void writeMarker() {
    editor.block().emit(Path.ROOT, marker.toOp());
  }

  /** Records what was reverted and copied. */
  void writeNotes() {
    copied.write(out);
    writeMarker();
  }

  /**
   * Returns true if the snapshots are those that the step's author saw, and not a later merge of
   * the history.
   */
  boolean isUndo() {
    return marker.isUndo();
  }

  /** Only map documents have cancellations. */
  boolean canCancel() {
    return editor.block().followsCurrentRules;
  }

  /** Reverts the step's ops at and below one location. */
  void revert(EditedValue value) {
    if (value.isReplaced() && !startsTyping(value)) {
      new ReplacementInverse(this, value).revert();
      return;
    }
    if (!value.ops().runs.isEmpty()) {
      new NumberInverse(this, value).revertIncrements();
    }
    if (isOverwritten(value)) {
      return;
    }
    for (ContainerType type : ContainerType.values()) {
      if (!value.ops().touches(type)) {
        continue;
      }
      if (!TYPES_WITH_PARTS.contains(type)) {
        revertMakeOfScalar(value, type);
      } else if (!value.isReplaced() || type == ContainerType.TEXT) {
        revertParts(value, type);
      }
    }
  }

  /** Typing into an empty string replaces the string by a text, which other authors may share. */
  private static boolean startsTyping(EditedValue value) {
    return !value.before().isEmpty()
        && !value.after().isEmpty()
        && value.before().get(0) instanceof Node.OfRegister string
        && string.text().isEmpty()
        && string.value().equals(Value.of(""))
        && value.after().get(0) instanceof Node.OfText;
  }

  static boolean isOverwritten(EditedValue value) {
    return value.replacements().overwrite(value.lastOp());
  }

  static boolean isAbsentOr(ContainerType type, List<Node> nodes) {
    return nodes.isEmpty() || nodes.get(0).type() == type;
  }

  /** A list element retains such a node beside its containers. */
  static boolean isNull(Node node) {
    return node instanceof Node.OfRegister && node.conflicts().equals(List.of(Value.NULL));
  }

  /** Sets or removes a value as a whole. */
  void replace(EditedValue value, Optional<Node> wanted) {
    ContainerType type = wanted.map(Node::type).orElse(null);
    boolean isScalar = type == ContainerType.REGISTER || type == ContainerType.NUMBER;
    if (value.now().nodes().stream()
        .anyMatch(
            node ->
                !isScalar
                    || node.type() != type
                    || node.isDecimal()
                    || wanted.orElseThrow().isDecimal())) {
      value.remove().run();
    }
    if (wanted.isPresent()) {
      if (!isScalar) {
        value.now().target(wanted.get().type()).emitPlain(OpKind.CLEAR); // makes an object atomic
      }
      copier.put(value.now()::target, wanted.get());
    }
  }

  /** Reverts the step's ops in one container, and preserves the parts that others have written. */
  void revertParts(EditedValue value, ContainerType type) {
    if (type == ContainerType.TEXT
        && !value.now().nodes().isEmpty()
        && value.now().nodes().get(0) instanceof Node.OfRegister string
        && string.asText().isPresent()) {
      TextInverse.revertString(this, value, string);
      return;
    }
    if (hasLost(value, type)) {
      return; // A write would make the container win.
    }
    int written = out.count();
    switch (type) {
      case MAP -> revertMap(value);
      case LIST -> new ListInverse(this, value).revert();
      case TREE -> new TreeInverse(this, value).revert();
      case SET -> revertSet(value);
      default -> TextInverse.revertText(this, value);
    }
    if (out.count() > written || isEmpty(value.contentNow(type))) {
      revertMake(value, type);
    }
  }

  private static boolean hasLost(EditedValue value, ContainerType type) {
    List<Node> now = value.now().nodes();
    return !isAbsentOr(type, now) && (isAbsentOr(type, value.after()) || !value.isUnchanged());
  }

  /**
   * Returns true if a concurrent edit has removed the container, or has set the container as a
   * whole and has won.
   */
  boolean isSuperseded(EditedValue value, ContainerType type) {
    return value.replacements().anyPreserved()
        && value
            .container(type)
            .filter(one -> one.greatestMake() >= 0 && !others.isPreserved(one.greatestMake()))
            .isEmpty();
  }

  /**
   * Restores whether a container is visible while it is empty. A remove would also delete hidden
   * content.
   */
  private void revertMake(EditedValue value, ContainerType type) {
    Target target = value.now().target(type);
    Optional<Node> before = EditedValue.find(value.before(), type);
    if (isSuperseded(value, type)
        || (type == ContainerType.TEXT
            && before.isEmpty()
            && !value.before().isEmpty()
            && value.before().get(0).asText().isPresent())) {
      return;
    }
    if (before.isEmpty()
        || (!value.isReplaced()
            && target.depth > 0
            && !value.ops().cancelsMake(type)
            && value.ops().has(type, OpKind.MAKE))) {
      if (canCancel() && value.now().node(type).isPresent()) {
        out.emitCancel(target, Causality.op(Causality.event(others.end), 0), Optional.empty());
      } else if (before.isEmpty() && value.isUnchanged()) {
        replace(value, value.before().stream().findFirst());
      }
    } else if (value.ops().cancelsMake(type)
        || (isEmpty(before.get())
            && value.container(type).filter(one -> one.greatestMake() >= 0).isEmpty())) {
      target.emitPlain(OpKind.MAKE);
    }
  }

  private void revertMakeOfScalar(EditedValue value, ContainerType type) {
    if (!value.isReplaced()
        && (EditedValue.find(value.before(), type).isEmpty()
            ? value.ops().has(type, OpKind.MAKE)
            : value.ops().cancelsMake(type))) {
      if (value.replacements().isCopied() && value.isUnchanged()) {
        replace(value, value.before().stream().findFirst());
      } else {
        revertMake(value, type);
      }
    }
  }

  static boolean isEmpty(Node node) {
    return (node instanceof Node.OfMap map && map.slots().isEmpty())
        || (node instanceof Node.OfList list && list.slots().isEmpty())
        || (node instanceof Node.OfText text && text.rope().length() == 0)
        || (node instanceof Node.OfSet set && set.entries().isEmpty())
        || (node instanceof Node.OfTree tree && tree.items().childrenOf(null).isEmpty());
  }

  void revertMap(EditedValue map) {
    Set<String> keys = new LinkedHashSet<>(map.ops().keys.keySet());
    if (map.isReplaced()) {
      keys.addAll(((Node.OfMap) map.contentBefore(ContainerType.MAP)).slots().keySet());
    }
    boolean isSuperseded =
        map.now().target(ContainerType.MAP).depth > 0 && isSuperseded(map, ContainerType.MAP);
    for (String key : keys) {
      EditedValue field = map.key(key);
      if (!(isSuperseded && field.isReplaced() && field.after().isEmpty())) {
        revert(field);
      }
    }
  }

  private void revertSet(EditedValue value) {
    Node.OfSet before = (Node.OfSet) value.contentBefore(ContainerType.SET);
    Node.OfSet after = (Node.OfSet) value.contentAfter(ContainerType.SET);
    Node.OfSet now = (Node.OfSet) value.contentNow(ContainerType.SET);
    Set<Value> members = new LinkedHashSet<>(value.isReplaced() ? before.members() : List.of());
    value.ops().runsOn(ContainerType.SET).forEach(run -> members.addAll(run.op().values()));
    Target set = value.now().target(ContainerType.SET);
    for (Value member : members) {
      boolean isAdded = after.contains(member);
      if (before.contains(member) == isAdded || now.contains(member) != isAdded) {
        continue;
      }
      if (!isAdded) {
        set.emitValue(OpKind.ADD, member);
      } else if (value.container(ContainerType.SET).orElse(null) instanceof SetContainer adds
          && !adds.isAddedBy(member, others::isPreserved)) {
        set.emitValue(OpKind.REMOVE, member);
      }
    }
  }
}
