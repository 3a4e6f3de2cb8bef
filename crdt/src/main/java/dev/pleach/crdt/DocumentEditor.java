package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.Deletes;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Builds the ops of one block against a document as it is now: later calls see what earlier ones
 * did.
 *
 * <p>One edit is one block: an edit of more than {@link Block#OPS_MAX} ops or {@link
 * dev.pleach.dag.block.Block#PAYLOAD_BYTES_MAX} bytes is refused, never split, since a reader must
 * not see half of it. Long lists are written in several edits. Texts may be longer, since half of a
 * pasted book does no harm: what is typed into them or deleted goes on in further blocks, if the
 * editor's maker has said how.
 *
 * <p>How values are stored: a number as {@link ContainerType#NUMBER}, an object or array as {@link
 * ContainerType#MAP} or {@link ContainerType#LIST} with its content, anything else as {@link
 * ContainerType#REGISTER}; {@link #treatAsScalar} makes exceptions. Whole floats and -0.0 become
 * integers. Missing maps on the way to a path are made.
 *
 * <p>Every method throws {@link EditException} where the edit cannot be done; the editor is of no
 * use afterwards. For one thread, the one that owns the state; the state must not be advanced
 * meanwhile.
 */
public final class DocumentEditor {
  private final DocumentState state;
  private final Optional<Consumer<DocumentEditor>> next;
  private Predicate<Value> isScalar = value -> false;
  private long time;
  private BlockDraft block;

  private DocumentEditor(DocumentState state, Optional<Consumer<DocumentEditor>> next) {
    this.state = state;
    this.next = next;
    this.block = new BlockDraft(state, isScalar, time);
  }

  /** Starts an edit of the document as it is now, for one block. */
  public static DocumentEditor on(DocumentState state) {
    return new DocumentEditor(state, Optional.empty());
  }

  /**
   * Starts an edit that may take several blocks.
   *
   * @param next is called when a block is full: it finishes this editor's block and advances the
   *     state by it
   */
  public static DocumentEditor on(DocumentState state, Consumer<DocumentEditor> next) {
    return new DocumentEditor(state, Optional.of(next));
  }

  /**
   * Says which objects and arrays are scalars, as text is. They are stored as a {@link
   * ContainerType#REGISTER}: of two written apart one shows, never a mixture of them. Without this
   * call none are.
   *
   * @throws IllegalStateException if this edit has ops already
   */
  public DocumentEditor treatAsScalar(Predicate<Value> test) {
    if (!block.isEmpty()) {
      throw new IllegalStateException("what is a scalar is said before anything is written");
    }
    isScalar = test;
    block = new BlockDraft(state, isScalar, time);
    return this;
  }

  /**
   * Says when the edit is made. Of values that are written apart from each other the one written
   * last shows; an edit without a time is as old as what it stands on. No value shows for its time
   * that somebody has seen and replaced.
   *
   * @param seconds since 1970-01-01T00:00Z, below 2^32
   * @throws IllegalStateException if this edit has ops already
   */
  public DocumentEditor writtenAt(long seconds) {
    if (!block.isEmpty()) {
      throw new IllegalStateException("the time is said before anything is written");
    }
    if (seconds < 0 || seconds >>> Integer.SIZE != 0) {
      throw new IllegalArgumentException("time " + seconds + ", must be 0 to 2^32 - 1 seconds");
    }
    time = seconds;
    block = new BlockDraft(state, isScalar, time);
    return this;
  }

  /** The block that is built now; another one after {@link #goOn()}. */
  BlockDraft block() {
    return block;
  }

  /** The document, without the block that is built now. */
  DocumentState state() {
    return state;
  }

  /** The events of the document; after {@link #goOn()} the last is the block that has ended. */
  Events<?> events() {
    return state.causality().events();
  }

  /** Returns whether further blocks may follow this one. */
  boolean canGoOn() {
    return next.isPresent();
  }

  /** Ends the block and goes on with the next, for which this one's ops are in the document. */
  void goOn() {
    if (!block.isEmpty()) {
      next.orElseThrow().accept(this);
      block = new BlockDraft(state, isScalar, time);
    }
  }

  /** Returns true if nothing was changed so far. */
  public boolean isEmpty() {
    return block.isEmpty();
  }

  /** Returns the number of ops so far. */
  public int opCount() {
    return block.opCount();
  }

  /**
   * Returns the payload of the block to be.
   *
   * @throws EditException if it would be longer than a block may be
   * @throws IllegalStateException if a method of this editor has thrown
   */
  public Payload finish() {
    List<Op> all = block.ops();
    try {
      return Payload.of(all);
    } catch (IllegalArgumentException e) {
      throw block.fail(Path.ROOT, "the edit is too large: " + e.getMessage());
    }
  }

  /**
   * Returns the payload of a block that is like no other. Two equal edits of one author on equal
   * heads are one block, and count once; so they would where a device has forgotten the first, as
   * after a restore from a backup. The nonce shows nowhere: it is removed as a key of the root,
   * where only texts are keys.
   *
   * @param nonce random bytes; left out where there is no room, and of documents that are no maps
   * @throws EditException if the payload would be longer than a block may be
   * @throws IllegalStateException if a method of this editor has thrown
   */
  public Payload finish(byte[] nonce) {
    return Deletes.isDelete(block.ops()) ? finish() : finishWithNote(nonce); // it deletes once
  }

  /**
   * As {@link #finish(byte[])}, for bytes that readers of the block look for: a delete has them
   * too.
   */
  public Payload finishWithNote(byte[] note) {
    List<Op> all = block.ops();
    if (block.root.type != ContainerType.MAP) {
      return finish();
    }
    int at = Deletes.isDelete(all) ? all.size() - 1 : all.size(); // it is known by its last op
    all.add(at, Op.value(OpKind.REMOVE, ContainerRef.ROOT, Value.of(note)));
    try {
      return Payload.of(all);
    } catch (IllegalArgumentException e) {
      return finish();
    }
  }

  /**
   * Writes a value. An object or array takes the place of everything that was there. Of concurrent
   * writes of one place, objects join by key, and of arrays one shows; the others are conflicts.
   */
  public DocumentEditor set(Path path, Value value) {
    if (path.isRoot()) {
      setRoot(path, value);
    } else {
      Draft.Place place = block.place(path);
      valueEdit().write(path, place, value);
    }
    return this;
  }

  /**
   * Writes a value that is to be there at least: of those written so apart from each other the
   * greatest shows, by {@link ValueOrder}. Whether what is there is greater already is the caller's
   * care. An object or array is written as by {@link #set}.
   */
  public DocumentEditor setAtLeast(Path path, Value value) {
    return setBound(path, value, OpKind.AT_LEAST);
  }

  /** As {@link #setAtLeast}, for the least. */
  public DocumentEditor setAtMost(Path path, Value value) {
    return setBound(path, value, OpKind.AT_MOST);
  }

  /** Peers that do not know bounds see a plain write. */
  private DocumentEditor setBound(Path path, Value value, int kind) {
    if (!path.isRoot()) {
      valueEdit().writeBound(path, block.place(path), value, kind);
      return this;
    }
    if (block.root instanceof Draft.OfLeaf) {
      block.emit(path, Op.plain(kind, block.root.ref));
    }
    return set(path, value);
  }

  private void setRoot(Path path, Value value) {
    ContainerType wanted = ContainerType.of(value);
    if (wanted != block.root.type) {
      throw block.fail(path, "the root is a " + block.root.type + ", not a " + wanted);
    }
    if (block.root instanceof Draft.OfLeaf leaf) {
      block.emit(path, Op.value(OpKind.SET, leaf.ref, block.normal(path, value)));
    } else {
      if (!isBlank() || block.root.type == ContainerType.LIST) {
        clear();
      }
      block.emit(path, Op.plain(OpKind.MAKE, block.root.ref));
      valueEdit().fill(path, block.root, value);
    }
  }

  private boolean isBlank() {
    return block.isEmpty() && !state.snapshot().exists();
  }

  /** Deletes everything that is in the document now; what others write concurrently stays. */
  public DocumentEditor clear() {
    block.emit(Path.ROOT, Op.plain(OpKind.CLEAR, block.root.ref));
    empty(block.root);
    return this;
  }

  private static void empty(Draft draft) {
    if (draft instanceof Draft.OfMap map) {
      map.clear();
    } else if (draft instanceof Draft.OfList list) {
      list.clear();
    } else if (draft instanceof Draft.OfText text) {
      text.length = 0;
    } else if (draft instanceof TreeDraft tree) {
      tree.clear();
    }
  }

  /** Makes a container that is visible while it is empty; nothing changes if it is there. */
  public DocumentEditor make(Path path, ContainerType type) {
    if (path.isRoot()) {
      if (type != block.root.type) {
        throw block.fail(path, "the root is a " + block.root.type + ", not a " + type);
      }
      block.emit(path, Op.plain(OpKind.MAKE, block.root.ref));
    } else {
      block.make(path, block.place(path), type);
    }
    return this;
  }

  /**
   * Deletes a key or a node of a tree; at an element of a list, writes null. Nothing happens where
   * nothing is.
   */
  public DocumentEditor unset(Path path) {
    if (path.isRoot()) {
      return clear();
    }
    Optional<Draft.Place> place = block.existing(path);
    if (place.isPresent() && place.get() instanceof Draft.Key key) {
      valueEdit().removeKey(path, key);
    } else if (place.isPresent() && place.get() instanceof TreeDraft.Fields) {
      removeNode(path.parent(), path.last());
    } else {
      place.ifPresent(element -> valueEdit().write(path, element, Value.NULL));
    }
    return this;
  }

  /**
   * Adds to a number; where nothing is, 0 is added to.
   *
   * @param delta an integer or float
   */
  public DocumentEditor increment(Path path, Value delta) {
    new NumberEdit(block, path).increment(delta);
    return this;
  }

  /** Adds to a counter, which is made where nothing is. */
  public DocumentEditor addToCounter(Path path, long delta) {
    ContainerRef ref = block.leaf(path, ContainerType.COUNTER);
    block.emit(path, Op.value(OpKind.ADD, ref, Value.of(delta)));
    return this;
  }

  /** Adds a member to a set, which is made where nothing is. */
  public DocumentEditor addToSet(Path path, Value member) {
    ContainerRef ref = block.leaf(path, ContainerType.SET);
    block.emit(path, Op.value(OpKind.ADD, ref, block.normal(path, member)));
    return this;
  }

  /** Removes a member from a set. */
  public DocumentEditor removeFromSet(Path path, Value member) {
    ContainerRef ref = block.leaf(path, ContainerType.SET);
    block.emit(path, Op.value(OpKind.REMOVE, ref, block.normal(path, member)));
    return this;
  }

  /** Appends values to a list, which is made where nothing is. */
  public DocumentEditor push(Path path, List<Value> values) {
    Draft.OfList list = (Draft.OfList) block.open(path, ContainerType.LIST);
    valueEdit().insert(path, list, list.size(), values, Op::insert);
    return this;
  }

  /**
   * Appends values that are to be there once: of equal ones that are appended like this apart from
   * each other, or beside any other, one shows. Those that are there already are the caller's care.
   */
  public DocumentEditor pushOnce(Path path, List<Value> values) {
    Draft.OfList list = (Draft.OfList) block.open(path, ContainerType.LIST);
    valueEdit().insert(path, list, list.size(), values, Op::insertOnce);
    return this;
  }

  /**
   * Moves an element of a list. It stays the same one: what others write to it concurrently is in
   * it, and moved by several it stands at one of their places.
   *
   * @param to its index afterwards
   */
  public DocumentEditor move(Path path, int from, int to) {
    Draft.OfList list = (Draft.OfList) block.open(path, ContainerType.LIST);
    block.requireRange(path, from, 1, list.size());
    block.requireRange(path, to, 1, list.size());
    if (from != to) {
      block.decide(path, list);
      int place = list.place(from);
      block.emit(path, Op.move(list.ref, place, list.move(place, to)));
    }
    return this;
  }

  /** Inserts values into a list, which is made where nothing is. */
  public DocumentEditor insertAt(Path path, int index, List<Value> values) {
    Draft.OfList list = (Draft.OfList) block.open(path, ContainerType.LIST);
    block.requireRange(path, index, 0, list.size());
    valueEdit().insert(path, list, index, values, Op::insert);
    return this;
  }

  /** Deletes elements of a list. */
  public DocumentEditor removeAt(Path path, int index, int count) {
    Draft.OfList list = (Draft.OfList) block.open(path, ContainerType.LIST);
    block.requireRange(path, index, count, list.size());
    if (count > 0) {
      block.decide(path, list);
      valueEdit().delete(path, list, index, count);
    }
    return this;
  }

  /**
   * Adds a node to a tree, which is made where nothing is.
   *
   * @param id its name in that tree, where paths find its fields; two nodes that are added under
   *     one id apart from each other are one, whose fields join
   * @param fields a map; {@code _id} and {@code children} are no fields
   */
  public DocumentEditor addNode(Path tree, String id, Value.MapValue fields, TreePlace place) {
    new TreeEdit(block, tree).add(id, fields, place);
    return this;
  }

  /**
   * Puts a node with all that is in it elsewhere in its tree. Of moves made apart that would put
   * nodes into each other one stands.
   */
  public DocumentEditor moveNode(Path tree, String id, TreePlace place) {
    new TreeEdit(block, tree).move(id, place);
    return this;
  }

  /**
   * Deletes a node with all that is in it. What others write to or put into it concurrently stays,
   * with the nodes that it is in.
   */
  public DocumentEditor removeNode(Path tree, String id) {
    new TreeEdit(block, tree).remove(id);
    return this;
  }

  /**
   * Inserts into a text, which is made where nothing is; {@code index} counts code points. A string
   * that was set is a text too: what others type into it concurrently stays.
   */
  public DocumentEditor insertText(Path path, int index, String inserted) {
    new TextEdit(this, path).insert(index, inserted, Optional.empty());
    return this;
  }

  /** As {@link #insertText(Path, int, String)}, with exactly these marks. */
  public DocumentEditor insertText(
      Path path, int index, String inserted, Map<String, Value> marks) {
    new TextEdit(this, path).insert(index, inserted, Optional.of(marks));
    return this;
  }

  /**
   * Marks a range of a text: it is bold, a link, commented. Of marks of one name over one letter
   * the last one counts; marks of different names lie over each other. What is typed at the end of
   * a marked range is marked as well, unless the mark is a {@code link}, has a colon in its name
   * ({@code comment:17}), or is about a line ({@code header}, {@code list}).
   *
   * @param index the first letter; it and {@code count} count code points
   * @param value null takes marks of this name off
   */
  public DocumentEditor markText(Path path, int index, int count, String name, Value value) {
    new TextEdit(this, path).mark(index, count, name, value);
    return this;
  }

  /** Deletes from a text or string; {@code index} and {@code count} count code points. */
  public DocumentEditor deleteText(Path path, int index, int count) {
    new TextEdit(this, path).delete(index, count);
    return this;
  }

  /**
   * Returns a cursor of the text or string at the path, as it was before this edit; it stays behind
   * the letter that is before it while others type.
   *
   * @param index 0 to the length of the text, in code points
   */
  public TextCursor cursor(Path path, int index) {
    Letters letters =
        Letters.at(state, path).orElseThrow(() -> block.fail(path, "there is no text"));
    int length = state.snapshot().get(path).map(DocumentEditor::length).orElse(0);
    block.requireRange(path, index, 0, length);
    return letters.cursor(index);
  }

  private static int length(Value text) {
    String string = ((Value.Text) text).value();
    return string.codePointCount(0, string.length());
  }

  /**
   * Returns where a cursor is in the text or string at the path, in code points, as it was before
   * this edit; nothing if it was made in another text.
   */
  public OptionalInt indexOf(Path path, TextCursor cursor) {
    return Letters.at(state, path)
        .map(letters -> letters.indexOf(cursor))
        .orElse(OptionalInt.empty());
  }

  private ValueEdit valueEdit() {
    return new ValueEdit(block);
  }
}
