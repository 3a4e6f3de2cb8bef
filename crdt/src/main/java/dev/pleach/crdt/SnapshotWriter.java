package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.OpId;
import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.ListEntry;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Writes the ops that copy the visible content of snapshot nodes into empty containers. */
final class SnapshotWriter {
  /**
   * The maximum number of code points in one op. A block fits two such ops, or one op whose code
   * points take four bytes each.
   */
  static final int CODE_POINTS_MAX = 32_000;

  /** The maximum number of elements in one op. */
  static final int ELEMENTS_MAX = 60_000;

  /** The maximum total size, in bytes, of the element values in one op. */
  static final int RUN_BYTES_MAX = 160_000;

  /**
   * The bytes reserved for the ops that start a list, including the keys on the path to the list.
   */
  static final int LIST_BYTES = 8_192;

  private final OpWriter out;

  /**
   * The types that are written as one value, so that concurrent copies do not add up: a text as a
   * string, and a counter as a number.
   */
  private final Set<ContainerType> scalarTypes;

  /**
   * Receives each copied list element, and the op of the copy. Null unless the writer restores
   * content for an undo.
   */
  private final @Nullable BiConsumer<ListEntry, OpId> elementListener;

  /**
   * True if the originals may become visible again, which happens if a concurrent edit overrides
   * their deletion.
   */
  private final boolean mayOriginalsReappear;

  SnapshotWriter(OpWriter out, boolean isIdempotent) {
    this(
        out,
        isIdempotent ? Set.of(ContainerType.TEXT, ContainerType.COUNTER) : Set.of(),
        null,
        false);
  }

  SnapshotWriter(
      OpWriter out, Set<ContainerType> scalarTypes, BiConsumer<ListEntry, OpId> elementListener) {
    this(out, scalarTypes, elementListener, false);
  }

  private SnapshotWriter(
      OpWriter out,
      Set<ContainerType> scalarTypes,
      @Nullable BiConsumer<ListEntry, OpId> elementListener,
      boolean mayOriginalsReappear) {
    this.out = out;
    this.scalarTypes = scalarTypes;
    this.elementListener = elementListener;
    this.mayOriginalsReappear = mayOriginalsReappear;
  }

  /** Returns a writer with the same settings for restoring the content of a deleted document. */
  SnapshotWriter forDeletedDocument() {
    return new SnapshotWriter(out, scalarTypes, elementListener, true);
  }

  /**
   * Writes a node to a map key or list element. {@code place} returns the container of each type at
   * that location.
   */
  void put(Function<ContainerType, Target> place, Node node) {
    Target target = place.apply(typeOfCopy(node));
    boolean isScalar = scalarTypes.contains(node.type());
    if (isScalar && node instanceof Node.OfCounter) {
      place.apply(ContainerType.NUMBER).emitValue(OpKind.SET, node.value());
    } else if (isScalar
        && node instanceof Node.OfText text
        && !text.text().isEmpty()
        && target.depth < ContainerRef.DEPTH_MAX) {
      writeString(place.apply(ContainerType.REGISTER), text.text(), text.spans());
    } else {
      fill(target, node);
    }
  }

  /** Returns the container type of a copy. Only a register can be set to a decimal. */
  private static ContainerType typeOfCopy(Node node) {
    return node.hasDecimalIncrements() && node.isDecimal() ? ContainerType.REGISTER : node.type();
  }

  void fill(Target target, Node node) {
    switch (node) {
      case Node.OfMap map -> {
        target.emitPlain(OpKind.MAKE);
        writeFields(target, map);
      }
      case Node.OfList list ->
          report(
              list.entries().stream().filter(entry -> entry.hidden() == null).toList(),
              writeList(target, ListMerge.visible(list), selectInsertOnce(list)));
      case Node.OfText text -> {
        target.emitPlain(OpKind.MAKE);
        insertText(target, 0, text.text());
        writeMarks(target, text.spans());
      }
      case Node.OfTree tree -> writeTree(target, tree);
      case Node.OfCounter counter -> add(target, counter.total(), true, elementListener != null);
      case Node.OfSet set -> {
        if (set.members().isEmpty()) {
          target.emitPlain(OpKind.MAKE);
        }
        set.members().forEach(member -> target.emitValue(OpKind.ADD, member));
      }
      case Node.OfRegister _, Node.OfNumber _ -> fillScalar(target, node);
    }
  }

  private void fillScalar(Target target, Node node) {
    if (node.isNumber()) {
      target.emitValue(OpKind.SET, node.value());
      if (node.hasDecimalIncrements() && node.isDecimal() && node.type() == ContainerType.NUMBER) {
        addZero(target, node.value());
      }
    } else if (isEmptiedString(node)) {
      // Typing would turn an empty string without an edit into a text.
      OpId written = target.emitValue(OpKind.SET, node.value());
      target
          .child(() -> written, ContainerType.TEXT)
          .emit(ref -> Op.delete(OpKind.DELETE, ref, 0, 1));
    } else if (node.value() instanceof Value.Text string) {
      writeString(target, string.value(), node.spans());
    } else {
      target.emitValue(OpKind.SET, node.value());
    }
  }

  private boolean isEmptiedString(Node node) {
    return elementListener != null
        && node instanceof Node.OfRegister string
        && string.text().filter(text -> text.rope().length() == 0).isPresent();
  }

  void writeFields(Target target, Node.OfMap map) {
    map.slots().forEach((key, slot) -> put(type -> target.child(key, type), slot.visible()));
  }

  /**
   * Adds exactly the given amount, with several ops if a single value cannot represent the amount.
   * Returns the last op.
   */
  static OpId add(Target target, BigDecimal sum, boolean isCounter) {
    return add(target, sum, isCounter, false);
  }

  private static OpId add(Target target, BigDecimal sum, boolean isCounter, boolean restores) {
    BigDecimal rest = sum;
    OpId last;
    do {
      Value part = isCounter ? new Node.OfCounter(rest).value() : Numbers.toValue(rest);
      last =
          restores
              ? target.emitAll(
                  at -> List.of(Op.plain(OpKind.KEEP, at), Op.value(OpKind.ADD, at, part)))
              : target.emitValue(OpKind.ADD, part);
      rest = rest.subtract(Numbers.exact(part).orElseThrow());
    } while (rest.signum() != 0);
    return last;
  }

  /**
   * Adds zero to a decimal that replaces a number, so that concurrent increments of the number are
   * added to the decimal.
   */
  static void addZero(Target target, Value decimal) {
    addDecimal(target, BigDecimal.valueOf(0, Decimals.toOperand(decimal).orElseThrow().scale()));
  }

  /**
   * Works like {@link #add}, but writes decimal increments to the map key or list element of the
   * target.
   */
  static OpId addDecimal(Target target, BigDecimal sum) {
    BigDecimal rest = sum;
    OpId last;
    do {
      Value part = Decimals.toValue(rest);
      last = target.emit(ref -> Op.value(OpKind.ADD, ref.decimalIncrements(), part));
      rest = rest.subtract(Decimals.toOperand(part).orElseThrow());
    } while (rest.signum() != 0);
    return last;
  }

  /**
   * Writes a string. A string that is too long for one block was originally built by text
   * insertions, and is written in the same way.
   */
  private static void writeString(Target register, String string, List<Span> spans) {
    boolean fits = OpWriter.size(Value.of(string)) <= OpWriter.BYTES_PER_BLOCK;
    int end = fits ? string.length() : string.offsetByCodePoints(0, CODE_POINTS_MAX);
    OpId written = register.emitValue(OpKind.SET, Value.of(string.substring(0, end)));
    Target text = register.child(() -> written, ContainerType.TEXT);
    insertText(text, CODE_POINTS_MAX, string.substring(end));
    writeMarks(text, spans);
  }

  static void insertText(Target text, int index, String inserted) {
    int count = inserted.codePointCount(0, inserted.length());
    int from = 0;
    for (int done = 0; done < count; done += CODE_POINTS_MAX) {
      int to = inserted.offsetByCodePoints(from, Math.min(CODE_POINTS_MAX, count - done));
      String part = inserted.substring(from, to);
      int at = index + done;
      text.emit(ref -> Op.insertText(ref, at, part));
      from = to;
    }
  }

  /**
   * Writes the marks of a text from its start, with one op for each mark even if the mark covers
   * several adjacent spans.
   */
  static void writeMarks(Target text, List<Span> spans) {
    Map<String, Integer> starts = new HashMap<>();
    Map<String, Value> open = Map.of();
    int at = 0;
    for (int i = 0; i <= spans.size(); i++) {
      Map<String, Value> next = i < spans.size() ? spans.get(i).marks() : Map.of();
      int end = at;
      open.forEach(
          (name, value) -> {
            if (!value.equals(next.get(name))) {
              int start = starts.getOrDefault(name, 0);
              starts.remove(name);
              new MarkWrite(start, end - start, name, value).writeTo(text);
            }
          });
      next.keySet().forEach(name -> starts.putIfAbsent(name, end));
      open = next;
      at += i < spans.size() ? spans.get(i).length() : 0;
    }
  }

  /**
   * Selects the elements to write as insert-once elements, which are hidden if their originals
   * become visible again. A clear op does not affect deleted content, and only an array that was
   * written atomically loses against the copy. An element that equals an earlier element is not
   * selected, because it would be hidden as a duplicate of the earlier element.
   */
  private IntPredicate selectInsertOnce(Node.OfList list) {
    if (!mayOriginalsReappear) {
      return _ -> false;
    }
    Set<Value> seen = new HashSet<>();
    boolean[] insertOnce = new boolean[list.slots().size()];
    for (int i = 0; i < insertOnce.length; i++) {
      insertOnce[i] =
          seen.add(list.slots().get(i).visible().value()) && list.isInsertedIndividually(i);
    }
    return index -> insertOnce[index];
  }

  /**
   * Writes a list. The elements that a block inserts after clearing and creating a list form one
   * atomic value, so only the elements that fit into that block are atomic.
   */
  private List<OpId> writeList(Target list, List<Node> nodes, IntPredicate insertOnce) {
    List<Node> atomicPart = nodes.subList(0, Math.min(nodes.size(), ELEMENTS_MAX));
    List<Value> values = insertValues(atomicPart);
    list.prepare();
    out.reserve(2 + values.size(), LIST_BYTES + OpWriter.size(Value.of(values)));
    list.emitPlain(OpKind.CLEAR);
    list.emitPlain(OpKind.MAKE);
    List<OpId> elements = insert(list, 0, atomicPart, values, insertOnce);
    elements.addAll(
        insert(list, atomicPart.size(), nodes.subList(atomicPart.size(), nodes.size()), false));
    return elements;
  }

  void insertCopies(Target list, int place, List<ListEntry> originals, boolean isInsertOnce) {
    report(
        originals,
        insert(
            list,
            place,
            originals.stream().map(entry -> entry.slot().visible()).toList(),
            isInsertOnce));
  }

  /** Cancels the undo of an insertion, and inserts a copy with the next op of the same block. */
  void redoInsertion(Target list, int place, ListEntry original, boolean isInsertOnce, long undo) {
    Value value = insertValues(List.of(original.slot().visible())).get(0);
    out.reserve(2, LIST_BYTES + OpWriter.size(value));
    out.emitReferences(list, OpKind.REDO_INSERT, List.of(undo));
    insertCopies(list, place, List.of(original), isInsertOnce);
  }

  private void report(List<ListEntry> originals, List<OpId> copies) {
    for (int i = 0; elementListener != null && i < copies.size(); i++) {
      elementListener.accept(originals.get(i), copies.get(i));
    }
  }

  /** Returns the ops of the inserted elements. */
  List<OpId> insert(Target list, int place, List<Node> nodes, boolean isInsertOnce) {
    List<OpId> elements = new ArrayList<>();
    for (int done = 0; done < nodes.size(); done += ELEMENTS_MAX) {
      List<Node> run = nodes.subList(done, Math.min(nodes.size(), done + ELEMENTS_MAX));
      elements.addAll(insert(list, place + done, run, insertValues(run), _ -> isInsertOnce));
    }
    return elements;
  }

  private List<OpId> insert(
      Target list, int place, List<Node> nodes, List<Value> values, IntPredicate insertOnce) {
    List<OpId> elements = new ArrayList<>(nodes.size());
    while (elements.size() < nodes.size()) {
      int from = elements.size();
      boolean isInsertOnce = insertOnce.test(from);
      int to = from + 1;
      while (to < nodes.size() && insertOnce.test(to) == isInsertOnce) {
        to++;
      }
      List<Value> run = values.subList(from, to);
      OpId first =
          list.emit(
              ref ->
                  isInsertOnce
                      ? Op.insertOnce(ref, place + from, run)
                      : Op.insert(ref, place + from, run));
      for (int i = 0; i < run.size(); i++) {
        elements.add(first.plus(i));
      }
    }
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      OpId element = elements.get(i);
      Target target = list.child(() -> element, typeOfCopy(node));
      if (typeOfCopy(node) == ContainerType.REGISTER && node.value().equals(values.get(i))) {
        writeMarks(target.child(() -> element, ContainerType.TEXT), node.spans());
      } else {
        fill(target, node);
      }
    }
    return elements;
  }

  /**
   * Returns the values for the insert op. Containers and values that do not fit into the op get a
   * null placeholder.
   */
  private static List<Value> insertValues(List<Node> nodes) {
    List<Value> values = new ArrayList<>(nodes.size());
    int remainingBytes = RUN_BYTES_MAX;
    for (Node node : nodes) {
      Value value = typeOfCopy(node) == ContainerType.REGISTER ? node.value() : Value.NULL;
      int extraBytes = OpWriter.size(value) - 1;
      values.add(extraBytes <= remainingBytes ? value : Value.NULL);
      remainingBytes -= extraBytes <= remainingBytes ? extraBytes : 0;
    }
    return values;
  }

  private void writeTree(Target tree, Node.OfTree node) {
    tree.emitPlain(OpKind.MAKE);
    Map<Value, byte[]> lastKeys = new HashMap<>();
    node.items()
        .forEach(
            item -> {
              // The undo of an earlier move needs the original keys. Canonical bytes have only
              // ordinals.
              byte[] key =
                  item.key.length != Integer.BYTES
                      ? item.key
                      : SiblingKey.between(lastKeys.get(item.parentValue()), null, item.id);
              lastKeys.put(item.parentValue(), key);

              writePlacement(tree, item.id, item.parentValue(), key);
              writeFields(clearFields(tree, item.id), item.fields);
            });
  }

  static void writePlacement(Target tree, String id, Value parent, byte[] key) {
    tree.emitValue(OpKind.PLACE, Value.of(List.of(Value.of(id), parent, Value.of(key))));
  }

  /**
   * Clears the fields of a tree node. A deleted node retains its fields for authors who edit the
   * node concurrently.
   */
  static Target clearFields(Target tree, String id) {
    Target fields = tree.child(id, ContainerType.MAP);
    fields.emitPlain(OpKind.CLEAR);
    return fields;
  }
}
