package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import java.util.List;
import java.util.function.Supplier;

/**
 * Adapts a replica of a Java library to the calls that the tasks need. The document has a text, a
 * map and a list. Each change is one commit. Implementations use only the library's public API.
 */
interface MeasuredDocument extends AutoCloseable {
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

  void apply(byte[] updates);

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
