package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.function.Supplier;

/**
 * Adapts a replica of a Java library to the calls that the tasks need. The document has a text, a
 * map and a list. Each change is one commit. Implementations use only the library's public API.
 */
interface MeasuredDocument extends AutoCloseable {
  /** Returns a new document of the same library. */
  MeasuredDocument createEmpty();

  /** Loads saved bytes as a new replica of the same library, with a new author. */
  MeasuredDocument load(byte[] saved);

  /** Returns an independent replica with a new author. */
  MeasuredDocument fork();

  void edit(List<Patch> patches);

  void markBold(int position, int length);

  void set(String field, String value);

  void push(String value);

  /** Returns a function that encodes all commits that this replica gains after this call. */
  Supplier<byte[]> trackUpdates();

  /** Makes the preceding edits a separate commit, in a library that joins consecutive edits. */
  default void endBlock() {}

  /** Commits a step that edits the document. */
  void change(Script.Step step);

  /** Registers a listener that ignores the changes. */
  default void observe() {
    throw new UnsupportedOperationException("this adapter has no listener");
  }

  /**
   * Returns the parent of each node of the tree, in the form of {@link ScriptGenerator#lateMoves}.
   */
  default String parents() {
    throw new UnsupportedOperationException("this library has no tree");
  }

  /** Returns the whole content. */
  Value read();

  void apply(byte[] updates);

  /** Applies a log of updates with the library's batch import. */
  void applyAll(List<byte[]> updates);

  byte[] save();

  /** Returns the bytes that a device stores for itself. */
  default byte[] saveOwn() {
    return save();
  }

  /** Loads a result of {@link #saveOwn}, like {@link #load}. */
  default MeasuredDocument loadOwn(byte[] saved) {
    return load(saved);
  }

  String text();

  /** Returns the text with its bold characters in upper case. */
  String markedText();

  String field(String name);

  List<String> list();

  /** Releases native memory. */
  @Override
  default void close() {}
}
