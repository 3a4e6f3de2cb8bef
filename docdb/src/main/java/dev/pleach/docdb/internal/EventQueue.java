package dev.pleach.docdb.internal;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Queues the unread events of one consumer, and counts their heap in a {@link QueueBudget}.
 * Thread-safe. The producer calls {@link QueueBudget#enforce} after adding an event.
 *
 * @param <E> the type of the events
 */
public final class EventQueue<E> {
  /** An event's wrapper objects, and its entries in the queue and in the budget. */
  private static final int ENTRY_BYTES = 320;

  private final QueueBudget budget;
  private final Function<E, Size> sizer;
  private final Overflow overflow;
  private final QueueBudget.Account account;
  private final Set<Entry> entries = new LinkedHashSet<>();

  /**
   * The heap that an event retains. Values that several events share are counted once.
   *
   * @param bytes the size of the event without its values
   */
  public record Size(long bytes, List<Value> values) {
    /** Returns the size of an event without values. */
    public static Size of(long bytes) {
      return new Size(bytes, List.of());
    }

    /** Returns the size of an event with two versions of a document. */
    public static Size of(Optional<Document> before, Optional<Document> after) {
      List<Value> values = new ArrayList<>(2);
      before.ifPresent(document -> values.add(document.toValue()));
      after.ifPresent(document -> values.add(document.toValue()));
      return new Size(0, values);
    }
  }

  /** The rule by which a queue frees memory. The methods run on any thread, and must not block. */
  public interface Overflow {
    /** Merges or defers events, or drops events whose delivery is not guaranteed. */
    default void shrink() {}

    /**
     * Drops data that can be read again unless the data is deleted meanwhile, because shrinking all
     * queues was not enough.
     */
    default void unload() {}

    /**
     * Drops events that the consumer needs, because the other rules were not enough. The budget
     * repeats the call as long as the call frees memory.
     */
    default void abort() {}
  }

  /** The place of an event in the queue. */
  public final class Entry {
    private final QueueBudget.Charge charge;
    private volatile E event;

    private Entry(E event, QueueBudget.Charge charge) {
      this.event = event;
      this.charge = charge;
    }

    /** Returns the event. */
    public E event() {
      return event;
    }

    /** Returns the size of the event as if the event shared no values. */
    public long bytes() {
      synchronized (budget) {
        return charge.bytes();
      }
    }

    /** Replaces the event, and keeps its place and its age. */
    public void replace(E replacement) {
      Size size = sizer.apply(replacement);
      synchronized (budget) {
        event = replacement;
        if (entries.contains(this)) {
          charge.resize(ENTRY_BYTES + size.bytes(), size.values());
        }
      }
    }

    /** Removes the event if the event is still queued. */
    public void remove() {
      synchronized (budget) {
        if (entries.remove(this)) {
          charge.release();
        }
      }
    }
  }

  /** Creates an empty queue. */
  public EventQueue(QueueBudget budget, Function<E, Size> sizer, Overflow overflow) {
    this.budget = budget;
    this.sizer = sizer;
    this.overflow = overflow;
    this.account = budget.newAccount(this);
  }

  Overflow overflow() {
    return overflow;
  }

  /** Appends an event, regardless of the budget. */
  public Entry add(E event) {
    Size size = sizer.apply(event);
    synchronized (budget) {
      Entry entry = new Entry(event, account.charge(ENTRY_BYTES + size.bytes(), size.values()));
      entries.add(entry);
      return entry;
    }
  }

  /** Returns the oldest event, or empty if the queue is empty. */
  public Optional<E> peek() {
    synchronized (budget) {
      return entries.isEmpty() ? Optional.empty() : Optional.of(entries.iterator().next().event);
    }
  }

  /** Removes and returns the oldest event, or returns empty if the queue is empty. */
  public Optional<E> poll() {
    synchronized (budget) {
      if (entries.isEmpty()) {
        return Optional.empty();
      }
      Entry first = entries.iterator().next();
      first.remove();
      return Optional.of(first.event);
    }
  }

  /** Returns a copy of the entries, oldest first. */
  public List<Entry> entries() {
    synchronized (budget) {
      return new ArrayList<>(entries);
    }
  }

  /** Returns the number of events. */
  public int size() {
    synchronized (budget) {
      return entries.size();
    }
  }

  /** Removes all events. */
  public void clear() {
    synchronized (budget) {
      entries().forEach(Entry::remove);
    }
  }
}
