package dev.pleach.docdb.internal.watch;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Patch;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TextSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.TextEvent;
import dev.pleach.docdb.internal.QueueBudget;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.replica.DocumentChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Detects the changes of one text, and applies edits to its latest version. Must be used only on
 * the engine thread, except for the constructor, {@link #newEdit} and {@link #close}.
 */
public final class TextObserver {

  private final Value id;
  private final Path path;
  private final TextEventQueue events;

  /**
   * The edits of the current version, by their last blocks. A failed commit may still be published.
   */
  private final Map<Cid, Edit> unpublished = new HashMap<>();

  private TextSnapshot text = TextSnapshot.EMPTY;

  private boolean exists;
  private boolean hasExisted;

  /**
   * True if a caller waits for the next version, even if the next commit leaves the text unchanged.
   */
  private boolean isEventDue = true;

  TextObserver(
      Value id, Path path, Consumer<TextEvent> listener, Executor events, QueueBudget memory) {
    this.id = id;
    this.path = path;
    this.events = new TextEventQueue(path, listener, events, memory);
  }

  public Value id() {
    return id;
  }

  void close() {
    events.close();
  }

  /** Reports a state that does not result from a known change, unless the text is unchanged. */
  void onState(Optional<DocumentSnapshot> state) {
    TextSnapshot next = state.map(this::textOf).orElse(TextSnapshot.EMPTY);
    if (next.hasSameContent(text)) {
      text = next;
    }
    advance(next, state.filter(DocumentSnapshot::exists).isPresent(), false);
  }

  void onChange(DocumentChange change) {
    Optional<Edit> own =
        change.added().stream()
            .map(block -> unpublished.get(block.cid()))
            .filter(Objects::nonNull)
            .findFirst();
    if (own.isPresent()) {
      text = own.get().before;
      advance(own.get().after, true, true);
    } else if (textOf(change.before()).hasSameContent(text)) {
      text = textOf(change.before()); // The document may have been loaded again.
    }
    advance(textOf(change.after()), change.after().exists(), false);
  }

  private TextSnapshot textOf(DocumentSnapshot state) {
    return TextSnapshot.at(state, path).orElse(TextSnapshot.EMPTY);
  }

  private void advance(TextSnapshot next, boolean nextExists, boolean isOwnEdit) {
    List<Patch> patches = List.copyOf(next.patchesSince(text, path));
    TextSnapshot previous = text;
    text = next;
    if (isEventDue || isOwnEdit || exists != nextExists || !patches.isEmpty()) {
      exists = nextExists;
      hasExisted |= nextExists;
      isEventDue = false;
      unpublished.clear();
      events.add(previous, next, patches, nextExists, isOwnEdit);
    }
  }

  /**
   * Prepares an edit of a version.
   *
   * @param writer creates the ops for the text of that version
   */
  public Edit newEdit(long base, BiConsumer<DocumentEditor, TextSnapshot> writer) {
    if (events.isClosed()) {
      throw new IllegalStateException("the watch of this text is closed; call watchText again");
    }
    return new Edit(base, writer);
  }

  /** An edit that writes only if its version is the latest. */
  public final class Edit {
    private final long base;
    private final BiConsumer<DocumentEditor, TextSnapshot> writer;
    private TextSnapshot before = TextSnapshot.EMPTY;
    private TextSnapshot after = TextSnapshot.EMPTY;
    private boolean hasOps;
    private volatile OptionalLong result = OptionalLong.empty();

    private Edit(long base, BiConsumer<DocumentEditor, TextSnapshot> writer) {
      this.base = base;
      this.writer = writer;
    }

    /** Returns the resulting version after the commit, or empty if the version was outdated. */
    public OptionalLong result() {
      return result;
    }

    public void apply(DocumentEditor editor, DocumentSnapshot state) {
      before = textOf(state);
      hasOps = false;
      result = OptionalLong.empty();
      if (base != events.version()) {
        return;
      }
      // An earlier edit of the same commit has no version yet, and a later edit may reverse the
      // change.
      if (state.exists() != exists
          || !before.hasSameContent(text)
          || unpublished.keySet().stream()
              .anyMatch(block -> TextSnapshot.hasBlock(editor, block))) {
        isEventDue = true;
        return;
      }
      requireEditable(state);
      writer.accept(editor, before);
      hasOps = !editor.isEmpty();
      if (hasOps && !(exists && state.get(Path.of(Document.ID)).equals(Optional.of(id)))) {
        editor.set(Path.of(Document.ID), id);
      }
      result = OptionalLong.of(hasOps ? base + 1 : base);
    }

    public void afterApply(DocumentEditor editor, DocumentSnapshot state) {
      if (hasOps) {
        after = textOf(state);
        unpublished.put(TextSnapshot.lastBlock(editor), this);
      }
    }
  }

  private void requireEditable(DocumentSnapshot state) {
    if (hasExisted && !exists) {
      throw new IllegalStateException(
          "the edit was not stored, because document "
              + JsonText.abbreviated(id)
              + " was deleted, or was evicted and cannot be fetched; restore the document, connect to a peer"
              + " with the whole collection, or start a new watch to create the document again");
    }
    if (exists && TextSnapshot.at(state, path).isEmpty()) {
      Path existing = path;
      while (state.type(existing).isEmpty()) {
        existing = existing.parent();
      }
      if (existing.equals(path) || state.type(existing).orElseThrow() != ContainerType.MAP) {
        throw new InvalidQueryException(
            "a text edit of '"
                + String.join(".", path.steps())
                + "' needs a string, found "
                + JsonText.abbreviated(state.get(existing).orElseThrow()));
      }
    }
  }
}
