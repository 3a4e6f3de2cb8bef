package dev.pleach.node.internal.http;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.node.internal.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the changes of a commit as short human-readable lines. */
final class CommitFormatter {
  /** The maximum number of changes that are listed for one commit. */
  private static final int CHANGES_MAX = 8;

  private static final int CHARS_MAX = 160;

  private CommitFormatter() {}

  /**
   * Returns one line for each change. If there are too many changes, the last line indicates that
   * more follow.
   */
  static List<String> of(Block block) {
    Payload payload = Payload.of(block);
    if (payload.isVoid()) {
      return List.of("changes that this release cannot read");
    }
    if (block.isStub()) {
      return List.of("changes whose former values were purged");
    }
    List<String> lines = new ArrayList<>();
    for (Op op : payload.ops()) {
      if (lines.size() == CHANGES_MAX) {
        lines.add("and more");
        return lines;
      }
      if (isDisplayed(op)) {
        String line = describe(op);
        lines.add(line.length() > CHARS_MAX ? line.substring(0, CHARS_MAX) + "…" : line);
      }
    }
    return lines;
  }

  /**
   * Returns false for ops that would add no information for a reader. The creation of a container
   * and the clearing of a tree node are evident from the values that are written next. A bound op
   * follows the write that it applies to. A removal without a key is a nonce. A skip op only
   * defines how indexes are interpreted.
   */
  private static boolean isDisplayed(Op op) {
    boolean isNonce =
        op.kind() == OpKind.REMOVE
            && op.container().equals(ContainerRef.ROOT)
            && !(op.values().get(0) instanceof Value.Text);
    boolean isInTreeNode =
        op.container()
            .parent()
            .map(parent -> parent.type() == ContainerType.TREE.number())
            .orElse(false);
    return switch (op.kind()) {
      case OpKind.MAKE, OpKind.AT_LEAST, OpKind.AT_MOST, OpKind.SKIP, OpKind.TIME -> false;
      case OpKind.CLEAR -> !isInTreeNode;
      default -> !isNonce;
    };
  }

  private static String describe(Op op) {
    String path = path(op.container());
    String at = path + "[" + op.position() + "]";
    return switch (op.kind()) {
      case OpKind.SET, OpKind.SET_TIMED -> path + " = " + json(op.values().get(0));
      case OpKind.ADD -> path + " + " + json(op.values().get(0));
      case OpKind.REMOVE ->
          op.container().parent().isEmpty() || op.container().type() == ContainerType.MAP.number()
              ? "without " + (path.isEmpty() ? "" : path + ".") + plain(op.values().get(0))
              : path + " without " + json(op.values().get(0));
      case OpKind.CLEAR -> path.isEmpty() ? "deleted" : path + " emptied";
      case OpKind.PLACE -> path + "." + node(op.values().get(0)) + " put in place";
      case OpKind.SET_AT -> at + " = " + json(op.values().get(0));
      case OpKind.MOVE -> at + " moved to " + json(op.values().get(0));
      case OpKind.DELETE, OpKind.DELETE_BACKWARD -> at + " without " + op.length();
      case OpKind.MARK -> at + " marked " + json(op.values().get(0));
      case OpKind.INSERT_TEXT -> at + " + " + json(Value.of(op.text()));
      case OpKind.INSERT, OpKind.INSERT_ONCE ->
          path
              + " + "
              + op.values().stream().map(CommitFormatter::json).collect(Collectors.joining(", "));
      default -> path + " changed";
    };
  }

  private static String node(Value place) {
    boolean isNamed = place instanceof Value.ListValue list && !list.values().isEmpty();
    return isNamed ? plain(((Value.ListValue) place).values().get(0)) : "a node";
  }

  private static String path(ContainerRef container) {
    if (container.parent().isEmpty()) {
      return "";
    }
    String parentPath = path(container.parent().get());
    if (container.parent().get().type() == ContainerType.REGISTER.number()) {
      return parentPath; // a string and its editable text have the same path for a reader
    }
    String step = container.key().map(CommitFormatter::plain).orElse("[…]");
    return parentPath.isEmpty() ? step : parentPath + "." + step;
  }

  private static String plain(Value key) {
    return key instanceof Value.Text text ? text.value() : json(key);
  }

  private static String json(Value value) {
    try {
      return Json.parse("a value", Document.of("v", value).toJson()).path("v").toString();
    } catch (InvalidDocumentException e) {
      return "…"; // other peers may write values that this release rejects
    }
  }
}
