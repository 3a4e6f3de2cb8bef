package dev.pleach.replica;

import dev.pleach.dag.DocumentId;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.view.OpenView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Rows in the store that follow from the documents of a scope: an index, or what documents show.
 * They are written in the very batch that moves a document, so whoever reads after an edit has
 * completed, or a change was told, finds them; and they are as durable.
 *
 * <p>Methods may be called from any thread, read the store there, and throw {@link
 * dev.pleach.port.StoreException} if that fails. Each call sees one moment. Rows that the disk has
 * damaged throw a {@link dev.pleach.port.CorruptDataException}, and the view is made anew of its
 * documents: {@link #whole} says when to try again.
 */
public final class View {
  /** Longest key, bytes. */
  public static final int KEY_BYTES_MAX = 960;

  /** Longest name, in UTF-16 units. */
  public static final int NAME_CHARS_MAX = 256;

  private final EngineExecutor lane;
  private final OpenView view;

  View(EngineExecutor lane, OpenView view) {
    this.lane = lane;
    this.view = view;
  }

  /**
   * Completes once the view can be read, which is at once, but for the time after a read has found
   * damaged rows: it is made anew then.
   */
  public CompletionStage<Void> whole() {
    return lane.call(view::caughtUp).thenCompose(caughtUp -> caughtUp).thenAccept(done -> {});
  }

  /** Returns the rows of a key, in the order of their documents' ids. */
  public List<ViewRow> get(byte[] key) {
    List<ViewRow> found = new ArrayList<>();
    view.read(table -> table.get(key, found::add));
    return found;
  }

  /**
   * Returns the value that a document has under a key. This is the fastest way, in an encrypted
   * store too.
   */
  public Optional<byte[]> get(byte[] key, DocumentId document) {
    return view.read(table -> table.get(key, document));
  }

  /** Returns the last row whose key is less than {@code before}. */
  public Optional<ViewRow> last(byte[] before) {
    return view.read(table -> table.last(before));
  }

  /**
   * Visits rows in ascending order of their keys, as unsigned bytes, and then of their documents'
   * ids.
   *
   * @param prefix what the keys begin with
   * @param from where to begin, included; {@code prefix} itself or shorter means at the first row
   * @param visitor returns false to stop
   */
  public void scan(byte[] prefix, byte[] from, Predicate<ViewRow> visitor) {
    view.read(table -> table.scan(prefix, from, visitor));
  }
}
