package dev.pleach.crdt.internal.sequence;

import java.util.ArrayList;
import java.util.List;

/**
 * A mutable string that supports fast edits at any code point index. The content is stored in
 * chunks of bounded size. A lookup scans the chunk lengths from the position of the last edit,
 * because edits tend to be close to each other. Consecutive insertions are buffered and copied into
 * their chunk together.
 */
public final class Rope {
  private static final int CHUNK_MAX = 2_048;

  private final List<Chunk> chunks = new ArrayList<>(List.of(new Chunk(new StringBuilder(), 0)));
  private int length;
  private int chunk;
  private int chunkStart;

  /**
   * The buffered insertion, which belongs at index {@link #typedAt} of the chunks and has not been
   * copied into them yet.
   */
  private final StringBuilder typed = new StringBuilder();

  private int typedAt;
  private int typedCount;

  public Rope copy() {
    flush();
    Rope copy = new Rope();
    copy.chunks.clear();
    chunks.forEach(part -> copy.chunks.add(new Chunk(new StringBuilder(part.text), part.count)));
    copy.length = length;
    copy.chunk = chunk;
    copy.chunkStart = chunkStart;
    copy.typedAt = typedAt;
    return copy;
  }

  /** Returns the number of code points. */
  public int length() {
    return length;
  }

  /** Inserts a string of {@code count} code points. */
  public void insert(int index, StringBuilder text, int count) {
    if (index != typedAt + typedCount || typedCount > CHUNK_MAX) {
      flush();
      typedAt = index;
    }
    if (text.length() == 1) {
      typed.append(text.charAt(0));
    } else {
      typed.append(text);
    }
    typedCount += count;
    length += count;
  }

  private void flush() {
    if (typedCount > 0) {
      seek(typedAt);
      Chunk at = chunks.get(chunk);
      at.insert(typedAt - chunkStart, typed, typedCount);
      if (at.count > CHUNK_MAX) {
        splitChunk(at);
      }
      clearBuffer();
    }
  }

  private void clearBuffer() {
    typed.setLength(0);
    typedCount = 0;
    typedAt = -1;
  }

  private void splitChunk(Chunk full) {
    List<Chunk> parts = new ArrayList<>();
    int size = CHUNK_MAX / 2;
    for (int from = 0; from < full.count; from += size) {
      parts.add(full.part(from, Math.min(full.count, from + size)));
    }
    chunks.remove(chunk);
    chunks.addAll(chunk, parts);
  }

  public void delete(int index, int count) {
    length -= count;
    if (index >= typedAt && index + count == typedAt + typedCount) {
      boolean isBasic = typed.length() == typedCount;
      typed.setLength(
          isBasic ? typedCount - count : typed.offsetByCodePoints(typed.length(), -count));
      typedCount -= count;
      return;
    }
    flush();
    int remaining = count;
    seek(index);
    while (remaining > 0) {
      Chunk at = chunks.get(chunk);
      int from = index - chunkStart;
      if (from == at.count) {
        chunkStart += at.count;
        chunk++;
        continue;
      }
      int here = Math.min(remaining, at.count - from);
      at.delete(from, here);
      remaining -= here;
      if (at.count == 0 && chunks.size() > 1) {
        removeEmpty();
      }
    }
  }

  private void removeEmpty() {
    chunks.remove(chunk);
    if (chunk == chunks.size()) {
      chunk--;
      chunkStart -= chunks.get(chunk).count;
    }
  }

  public void clear() {
    clearBuffer();
    chunks.clear();
    chunks.add(new Chunk(new StringBuilder(), 0));
    length = 0;
    chunk = 0;
    chunkStart = 0;
  }

  /** Moves to the chunk that contains the index or ends at the index. */
  private void seek(int index) {
    while (index < chunkStart) {
      chunk--;
      chunkStart -= chunks.get(chunk).count;
    }
    while (index > chunkStart + chunks.get(chunk).count) {
      chunkStart += chunks.get(chunk).count;
      chunk++;
    }
  }

  @Override
  public String toString() {
    flush();
    StringBuilder all = new StringBuilder(length);
    chunks.forEach(part -> all.append(part.text));
    return all.toString();
  }

  /** A part of the string, with its number of code points. */
  private static final class Chunk {
    private final StringBuilder text;
    private int count;

    Chunk(StringBuilder text, int count) {
      this.text = text;
      this.count = count;
    }

    /**
     * Converts a code point index to a char index. The two are equal if the chunk has no
     * supplementary characters.
     */
    private int offset(int index) {
      return count == text.length() ? index : text.offsetByCodePoints(0, index);
    }

    void insert(int index, CharSequence inserted, int insertedCount) {
      text.insert(offset(index), inserted.toString()); // a String is copied in bulk
      count += insertedCount;
    }

    void delete(int from, int deleted) {
      int start = offset(from);
      text.delete(start, offset(from + deleted));
      count -= deleted;
    }

    Chunk part(int from, int to) {
      return new Chunk(new StringBuilder(text.substring(offset(from), offset(to))), to - from);
    }
  }
}
