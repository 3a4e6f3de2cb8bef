package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.sequence.PersistentList.Measure;
import java.util.ArrayList;
import java.util.List;

/**
 * An immutable string whose edits take O(log n) time and memory. Indexes count code points.
 * Thread-safe.
 */
public final class Rope {
  public static final Rope EMPTY = new Rope(PersistentList.empty());

  private static final Measure CODE_POINTS = Measure.FIRST;
  private static final Measure CHARS = Measure.SECOND;

  /** The number of code points above which an edit splits a chunk. */
  private static final int CHUNK_MAX = 512;

  private record Chunk(String text, int count) implements PersistentList.Item {
    @Override
    public int weight(Measure measure) {
      return measure == CODE_POINTS ? count : text.length();
    }

    int offset(int index) {
      return count == text.length() ? index : text.offsetByCodePoints(0, index);
    }
  }

  private final PersistentList<Chunk> chunks;

  private Rope(PersistentList<Chunk> chunks) {
    this.chunks = chunks;
  }

  /** Wraps a string. The string is not copied before the first edit. */
  public static Rope of(String text) {
    return text.isEmpty()
        ? EMPTY
        : new Rope(
            PersistentList.from(List.of(new Chunk(text, text.codePointCount(0, text.length())))));
  }

  /** Returns the number of code points. */
  public int length() {
    return chunks.weight(CODE_POINTS);
  }

  public int utf16Length() {
    return chunks.weight(CHARS);
  }

  /** Converts an index, which is at most the length, to UTF-16 code units. */
  public int toUtf16(int index) {
    if (index == length() || length() == utf16Length()) {
      return index + utf16Length() - length();
    }
    int at = chunks.indexAt(CODE_POINTS, index);
    return chunks.weightBefore(CHARS, at)
        + chunks.get(at).offset(index - chunks.weightBefore(CODE_POINTS, at));
  }

  /** Reverses {@link #toUtf16}. Returns -1 if the offset is inside a surrogate pair. */
  public int fromUtf16(int offset) {
    if (offset == utf16Length() || length() == utf16Length()) {
      return offset + length() - utf16Length();
    }
    int at = chunks.indexAt(CHARS, offset);
    int inside = offset - chunks.weightBefore(CHARS, at);
    String text = chunks.get(at).text;
    return inside > 0 && Character.isHighSurrogate(text.charAt(inside - 1))
        ? -1
        : chunks.weightBefore(CODE_POINTS, at) + text.codePointCount(0, inside);
  }

  /** Returns a copy in which a string replaces a number of code points. */
  public Rope splice(int index, int deleted, String inserted) {
    int count = inserted.codePointCount(0, inserted.length());
    if (deleted == length()) {
      return new Rope(PersistentList.from(split(inserted, count)));
    }
    int first = chunks.indexAt(CODE_POINTS, index - 1);
    Chunk head = chunks.get(first);
    int from = index - chunks.weightBefore(CODE_POINTS, first);
    int last = first;
    Chunk tail = head;
    int to = from + deleted;
    if (to > head.count) {
      last = chunks.indexAt(CODE_POINTS, index + deleted - 1);
      tail = chunks.get(last);
      to = index + deleted - chunks.weightBefore(CODE_POINTS, last);
    }
    String text =
        head.text.substring(0, head.offset(from)) + inserted + tail.text.substring(tail.offset(to));
    return new Rope(chunks.splice(first, last + 1, split(text, from + count + tail.count - to)));
  }

  /** Returns the code points from an index up to but excluding another. */
  public String substring(int from, int to) {
    StringBuilder part = new StringBuilder();
    int at = chunks.indexAt(CODE_POINTS, from);
    for (int start = chunks.weightBefore(CODE_POINTS, at);
        start < to;
        start += chunks.get(at++).count) {
      Chunk chunk = chunks.get(at);
      part.append(
          chunk.text,
          chunk.offset(Math.max(0, from - start)),
          chunk.offset(Math.min(chunk.count, to - start)));
    }
    return part.toString();
  }

  private static List<Chunk> split(String text, int count) {
    if (count <= CHUNK_MAX) {
      return count == 0 ? List.of() : List.of(new Chunk(text, count));
    }
    List<Chunk> parts = new ArrayList<>();
    int from = 0;
    int left = count;
    while (left > 0) {
      int part = left <= CHUNK_MAX ? left : CHUNK_MAX / 2;
      int to = count == text.length() ? from + part : text.offsetByCodePoints(from, part);
      parts.add(new Chunk(text.substring(from, to), part));
      from = to;
      left -= part;
    }
    return parts;
  }

  @Override
  public String toString() {
    if (chunks.size() == 1) {
      return chunks.get(0).text;
    }
    StringBuilder all = new StringBuilder(utf16Length());
    chunks.forEach(chunk -> all.append(chunk.text));
    return all.toString();
  }
}
