package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Decodes the canonical state of a document into snapshot nodes. Decoding stops at any content that
 * this release does not know. No data is lost in that case, because the blocks can still be merged.
 */
public final class CanonicalReader {
  private CanonicalReader() {}

  /** Thrown if the input contains something that this release does not write. */
  private static final class UnknownContentException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnknownContentException(Value value) {
      super("not a canonical state: " + value);
    }
  }

  /**
   * Decodes a state.
   *
   * @param make creates the result from the root node and a flag that is true if the document has
   *     live content
   */
  public static <T> Optional<T> read(byte[] canonical, BiFunction<Node, Boolean, T> make) {
    if (!(DagCbor.decode(canonical, canonical.length) instanceof Decoded.Ok<Value> state)) {
      return Optional.empty();
    }
    try {
      List<Value> parts = list(state.get());
      boolean exists = parts.get(0).equals(Value.of(true));
      return Optional.of(make.apply(node(parts.get(1)), exists));
    } catch (UnknownContentException | ArithmeticException | IndexOutOfBoundsException _) {
      return Optional.empty();
    }
  }

  private static List<Value> list(Value value) {
    if (value instanceof Value.ListValue list) {
      return list.values();
    }
    throw new UnknownContentException(value);
  }

  private static Node node(Value value) {
    List<Value> tagged = list(value);
    Value content = tagged.get(1);
    if (tagged.get(0).equals(Value.of((long) DecimalIncrements.TYPE))) {
      return decimalSum(list(content));
    }
    ContainerType type = type(tagged.get(0));
    List<Value> extra = tagged.size() > 2 ? list(tagged.get(2)) : List.of();
    return switch (type) {
      case MAP -> map(content, extra);
      case LIST -> list(content, extra);
      case TEXT -> markedText(content, extra);
      case REGISTER -> register(list(content), extra);
      case NUMBER ->
          new Node.OfNumber(list(content).stream().map(CanonicalReader::number).toList(), 0);
      case COUNTER -> new Node.OfCounter(number(content));
      case SET -> Node.OfSet.of(list(content));
      case TREE -> tree(list(content));
    };
  }

  private static ContainerType type(Value value) {
    int number = Math.toIntExact(exactNumber(value).longValueExact());
    return ContainerType.of(number).orElseThrow(() -> new UnknownContentException(value));
  }

  private static Node decimalSum(List<Value> parts) {
    Node.DecimalSum sum = new Node.DecimalSum(type(parts.get(0)), parts.get(1), list(parts.get(3)));
    return new Node.OfNumber(List.of(number(parts.get(2))), 0, sum);
  }

  /** Decodes a tree. The sibling keys are not stored, so the index of each node is its key. */
  private static Node tree(List<Value> nodes) {
    List<TreeItem> items = new ArrayList<>();
    Set<Value> ids = new HashSet<>();
    for (Value encoded : nodes) {
      List<Value> node = list(encoded);
      if (!(node(node.get(2)) instanceof Node.OfMap fields) || !ids.add(node.get(0))) {
        throw new UnknownContentException(encoded);
      }
      byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(items.size()).array();
      items.add(
          new TreeItem(
              text(node.get(0)),
              node.get(1).equals(Value.NULL) ? null : text(node.get(1)),
              key,
              false,
              fields));
    }
    return new Node.OfTree(TreeItems.of(items));
  }

  private static Node map(Value content, List<Value> lost) {
    List<Node.OfMap> others = new ArrayList<>();
    lost.forEach(object -> others.add(new Node.OfMap(mapSlots(object))));
    return new Node.OfMap(mapSlots(content), others, Set.of());
  }

  private static TreeMap<String, Node.Slot> mapSlots(Value content) {
    if (!(content instanceof Value.MapValue map)) {
      throw new UnknownContentException(content);
    }
    TreeMap<String, Node.Slot> slots = new TreeMap<>(Value.KEY_ORDER);
    map.entries().forEach((key, encodedSlot) -> slots.put(key, slot(encodedSlot)));
    return slots;
  }

  /**
   * Decodes a text with its marks. The marks that inserted characters would inherit are not stored,
   * because only editors need them.
   */
  private static Node.OfText markedText(Value text, List<Value> spans) {
    return Node.OfText.of(text(text), spans.stream().map(CanonicalReader::span).toList());
  }

  private static Span span(Value value) {
    List<Value> span = list(value);
    if (!(span.get(1) instanceof Value.MapValue marks)) {
      throw new UnknownContentException(value);
    }
    return new Span(exactNumber(span.get(0)).intValueExact(), marks.entries());
  }

  private static Node register(List<Value> values, List<Value> spans) {
    Map<Integer, Node.OfText> edited = new HashMap<>();
    for (int i = 0; i < spans.size(); i++) {
      if (!list(spans.get(i)).isEmpty()) {
        edited.put(i, markedText(values.get(i), list(spans.get(i))));
      }
    }
    return new Node.OfRegister(values, -1, edited);
  }

  /**
   * Decodes a list. The ops that inserted the elements are unknown, which is acceptable because a
   * decoded state is never the base of an edit.
   */
  private static Node list(Value content, List<Value> lost) {
    List<Node.Slot> slots = slots(content);
    List<List<Node.Slot>> others = new ArrayList<>();
    lost.forEach(array -> others.add(slots(array)));
    return Node.OfList.ofSlots(slots, others);
  }

  private static List<Node.Slot> slots(Value encodedSlots) {
    return list(encodedSlots).stream().map(CanonicalReader::slot).toList();
  }

  private static Node.Slot slot(Value encodedSlot) {
    return Node.Slot.of(list(encodedSlot).stream().map(CanonicalReader::node).toList());
  }

  private static String text(Value value) {
    if (value instanceof Value.Text text) {
      return text.value();
    }
    throw new UnknownContentException(value);
  }

  private static BigDecimal exactNumber(Value value) {
    return Numbers.exact(value).orElseThrow(() -> new UnknownContentException(value));
  }

  private static BigDecimal number(Value value) {
    return value instanceof Value.Text text ? new BigDecimal(text.value()) : exactNumber(value);
  }
}
