package dev.pleach.crdt.internal.sequence;

import java.util.ArrayList;
import java.util.List;

/**
 * Edits a {@link Rope}, and buffers the typing at a few positions until the result is read. Indexes
 * count code points. Not thread-safe.
 */
public final class RopeBuilder {
  private static final int BUFFERS_MAX = 8;

  /** Inserted characters that replace a range of the rope. */
  private static final class Buffer {
    final StringBuilder text = new StringBuilder();

    /** The index of the characters in the edited text. */
    int index;

    int count;
    int replaced;
  }

  /** The buffers in text order. */
  private final List<Buffer> buffers = new ArrayList<>(0);

  private Rope rope;
  private int length;

  public RopeBuilder(Rope start) {
    rope = start;
    length = start.length();
  }

  public int length() {
    return length;
  }

  /** Inserts a string of {@code count} code points. */
  public void insert(int index, CharSequence text, int count) {
    Buffer buffer = bufferFor(index, 0, count);
    if (text.length() == 1) {
      buffer.text.append(text.charAt(0));
    } else {
      buffer.text.append(text);
    }
    buffer.count += count;
  }

  public void delete(int index, int count) {
    Buffer buffer = bufferFor(index, count, -count);
    int typed = Math.min(buffer.count, buffer.index + buffer.count - index);
    // TeaVM's offsetByCodePoints cannot count backwards.
    int end = buffer.text.length();
    for (int i = 0; i < typed; i++) {
      end -=
          end > 1
                  && Character.isSurrogatePair(
                      buffer.text.charAt(end - 2), buffer.text.charAt(end - 1))
              ? 2
              : 1;
    }
    buffer.text.setLength(end);
    buffer.count -= typed;
    buffer.replaced += count - typed;
    buffer.index = Math.min(buffer.index, index);
  }

  /**
   * Returns a buffer that ends inside a range, and shifts the later buffers. No other buffer
   * touches the range.
   */
  private Buffer bufferFor(int index, int count, int shift) {
    int first = 0;
    while (first < buffers.size() && endOf(first) < index) {
      first++;
    }
    boolean continues = first < buffers.size() && endOf(first) <= index + count;
    int next = continues ? first + 1 : first;
    if ((next < buffers.size() && buffers.get(next).index <= index + count)
        || (!continues && buffers.size() == BUFFERS_MAX)) {
      build();
      return bufferFor(index, count, shift);
    }
    for (int i = next; i < buffers.size(); i++) {
      buffers.get(i).index += shift;
    }
    if (!continues) {
      buffers.add(first, new Buffer());
      buffers.get(first).index = index;
    }
    length += shift;
    return buffers.get(first);
  }

  private int endOf(int number) {
    Buffer buffer = buffers.get(number);
    return buffer.index + buffer.count;
  }

  /** Returns the edited text. The result is the same object until the next edit. */
  public Rope build() {
    for (int i = 0; i < buffers.size(); i++) {
      Buffer buffer = buffers.get(i);
      rope = rope.splice(buffer.index, buffer.replaced, buffer.text.toString());
    }
    buffers.clear();
    return rope;
  }
}
