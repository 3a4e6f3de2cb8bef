package dev.pleach.docdb.internal.query;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * A lazy sequence. Unlike the iterator of a stream, a source never reads ahead. Not thread-safe.
 */
interface Source<T> {
  /** Returns the next element, or null at the end. */
  @Nullable T poll();

  /** Converts an element, or returns null to omit the element. */
  interface Mapper<T, R> {
    @Nullable R apply(T element);
  }

  static <T> Source<T> of(Iterable<T> elements) {
    Iterator<T> iterator = elements.iterator();
    return () -> iterator.hasNext() ? iterator.next() : null;
  }

  static <T> Source<T> concat(Source<Source<T>> parts) {
    return new Source<>() {
      private @Nullable Source<T> current = () -> null;

      @Override
      public @Nullable T poll() {
        while (current != null) {
          T next = current.poll();
          if (next != null) {
            return next;
          }
          current = parts.poll();
        }
        return null;
      }
    };
  }

  default <R> Source<R> map(Mapper<T, R> mapper) {
    return () -> {
      for (T next = poll(); next != null; next = poll()) {
        R result = mapper.apply(next);
        if (result != null) {
          return result;
        }
      }
      return null;
    };
  }

  default Source<T> limit(long count) {
    long[] remaining = {count};
    return () -> remaining[0]-- > 0 ? poll() : null;
  }

  default long count() {
    long count = 0;
    while (poll() != null) {
      count++;
    }
    return count;
  }

  default Iterator<T> iterator() {
    return new Iterator<>() {
      private @Nullable T next;

      @Override
      public boolean hasNext() {
        next = next == null ? poll() : next;
        return next != null;
      }

      @Override
      public T next() {
        T result = next == null ? poll() : next;
        if (result == null) {
          throw new NoSuchElementException();
        }
        next = null;
        return result;
      }
    };
  }
}
