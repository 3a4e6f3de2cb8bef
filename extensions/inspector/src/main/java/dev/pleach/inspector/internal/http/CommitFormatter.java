package dev.pleach.inspector.internal.http;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.inspector.internal.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
    return truncate(displayedOps(payload).map(CommitFormatter::describe));
  }

  /** Returns the text that a commit edits, or empty if the commit changes anything else. */
  static Optional<ContainerRef> editedText(Block block) {
    Payload payload = Payload.of(block);
    if (payload.isVoid() || block.isStub()) {
      return Optional.empty();
    }
    List<Op> ops = displayedOps(payload).toList();
    return ops.stream()
        .findFirst()
        .map(Op::container)
        .filter(text -> ops.stream().allMatch(op -> isTextEdit(op) && op.container().equals(text)));
  }

  /** Describes the combined changes of consecutive commits that edit only the given text. */
  static List<String> ofTextEdits(ContainerRef text, List<Block> blocks) {
    List<Op> ops = blocks.stream().map(Payload::of).flatMap(CommitFormatter::displayedOps).toList();
    return truncate(
        TextSplice.combine(ops).stream().map(splice -> path(text) + ": " + describeSplice(splice)));
  }

  private static boolean isTextEdit(Op op) {
    return switch (op.kind()) {
      case OpKind.INSERT_TEXT, OpKind.DELETE, OpKind.DELETE_BACKWARD ->
          op.container().type() == ContainerType.TEXT.number();
      default -> false;
    };
  }

  private static String describeSplice(TextSplice splice) {
    long count = splice.deletedCount();
    String deleted = count + (count == 1 ? " character" : " characters");
    String inserted = splice.insertedText();
    if (inserted.isEmpty()) {
      return count == 0 ? "inserted and deleted the same text" : "deleted " + deleted;
    }
    return (count == 0 ? "inserted " : "replaced " + deleted + " with ")
        + formatValue(Value.of(inserted));
  }

  private static List<String> truncate(Stream<String> changes) {
    List<String> lines =
        changes
            .limit(CHANGES_MAX + 1L)
            .map(line -> ValueFormatter.truncate(line, CHARS_MAX))
            .collect(Collectors.toCollection(ArrayList::new));
    if (lines.size() > CHANGES_MAX) {
      lines.set(CHANGES_MAX, "and more");
    }
    return lines;
  }

  private static Stream<Op> displayedOps(Payload payload) {
    List<Op> ops = payload.ops().stream().filter(CommitFormatter::isDisplayed).toList();
    return IntStream.range(0, ops.size())
        .filter(i -> i + 1 == ops.size() || !isReplacedByText(ops.get(i), ops.get(i + 1)))
        .mapToObj(ops::get);
  }

  /**
   * Returns true if an op removes a field that the next op recreates as a text. The first keystroke
   * in an empty string produces these two ops.
   */
  private static boolean isReplacedByText(Op op, Op next) {
    return op.kind() == OpKind.REMOVE
        && next.kind() == OpKind.INSERT_TEXT
        && next.container().parent().equals(Optional.of(op.container()))
        && next.container().key().equals(Optional.of(op.values().get(0)));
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
      case OpKind.RULES, OpKind.PASSIVE, OpKind.CANCEL -> false;
      case OpKind.UNDO_INSERT, OpKind.REDO_INSERT -> false;
      case OpKind.CLEAR -> !isInTreeNode;
      default -> !isNonce;
    };
  }

  private static String describe(Op op) {
    String path = path(op.container());
    String at = path + "[" + op.position() + "]";
    return switch (op.kind()) {
      case OpKind.SET, OpKind.SET_TIMED -> path + " = " + formatValue(op.values().get(0));
      case OpKind.ADD -> path + " + " + formatValue(op.values().get(0));
      case OpKind.REMOVE ->
          op.container().parent().isEmpty() || op.container().type() == ContainerType.MAP.number()
              ? "without " + (path.isEmpty() ? "" : path + ".") + plain(op.values().get(0))
              : path + " without " + formatValue(op.values().get(0));
      case OpKind.CLEAR -> path.isEmpty() ? "deleted" : path + " emptied";
      case OpKind.PLACE -> path + "." + node(op.values().get(0)) + " put in place";
      case OpKind.SET_AT -> at + " = " + formatValue(op.values().get(0));
      case OpKind.MOVE -> at + " moved to " + formatValue(op.values().get(0));
      case OpKind.DELETE, OpKind.DELETE_BACKWARD -> at + " without " + op.length();
      case OpKind.MARK -> at + " marked " + formatValue(op.values().get(0));
      case OpKind.INSERT_TEXT -> at + " + " + formatValue(Value.of(op.text()));
      case OpKind.INSERT, OpKind.INSERT_ONCE ->
          path
              + " + "
              + op.values().stream()
                  .map(CommitFormatter::formatValue)
                  .collect(Collectors.joining(", "));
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
    return key instanceof Value.Text text ? text.value() : formatValue(key);
  }

  private static String formatValue(Value value) {
    try {
      return ValueFormatter.format(
          Json.parse("a value", Document.of("v", value).toJson()).path("v"));
    } catch (InvalidDocumentException _) {
      return "…"; // other peers may write values that this release rejects
    }
  }
}
