package dev.pleach.docdb.internal;

import dev.pleach.dag.Value;
import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.docdb.internal.limit.SharedValueCounter;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the heap that the unread events of all {@linkplain EventQueue queues} use together.
 * Thread-safe. The monitor of a budget also guards its queues.
 *
 * <p>One queue may use the whole budget, so that a reader survives a burst. Beyond the budget, the
 * queues shrink until a quarter of the budget is free. If the budget is still exceeded then, the
 * queues unload data, and only after that do consumers fail. In each step, the queue with the
 * oldest unread event goes first, so a stalled consumer loses its events before a consumer that
 * reads.
 */
public final class QueueBudget {
  /** All instances of Pleach in a process share the heap, and therefore share this budget. */
  public static final QueueBudget PROCESS = new QueueBudget(Runtime.getRuntime().maxMemory() / 4);

  private final long capacity;
  private final SharedValueCounter counter = new SharedValueCounter();

  /** The accounts of the queues that are not empty. */
  private final Set<Account> accounts = new LinkedHashSet<>();

  private long nextSequence;
  private boolean isEnforcing;

  /** Creates a budget with a capacity in bytes. */
  public QueueBudget(long capacity) {
    this.capacity = capacity;
  }

  /** Returns the estimated heap of all unread events, in bytes. */
  public synchronized long used() {
    return counter.bytes();
  }

  /** Returns true if events should stay in a queue that can shrink, instead of being moved. */
  public boolean isScarce() {
    return used() > capacity / 4;
  }

  /** Returns the failure of a consumer that needs every event, and whose queue was discarded. */
  public QueryMemoryException exceeded(String consumer) {
    return new QueryMemoryException(
        consumer
            + " has lost events, because unread events exceed the memory budget of "
            + (capacity >> 20)
            + " MiB; watch again and process the events faster, or give the process a larger heap"
            + " (-Xmx)",
        false);
  }

  /**
   * Applies overflow rules if the budget is exceeded. Call this method after adding an event, and
   * without holding a lock, because the rules of all queues run on the calling thread.
   */
  public void enforce() {
    if (tryStartEnforcing()) {
      try {
        applyToOldest(EventQueue.Overflow::shrink);
        if (used() > capacity) {
          applyToOldest(EventQueue.Overflow::unload);
        }
        if (used() > capacity) {
          applyToOldest(EventQueue.Overflow::abort);
        }
      } finally {
        synchronized (this) {
          isEnforcing = false;
        }
      }
    }
  }

  private synchronized boolean tryStartEnforcing() {
    if (isEnforcing || used() <= capacity) {
      return false;
    }
    releaseAbandonedAccounts();
    isEnforcing = true;
    return true;
  }

  /** Applies a rule until enough is free. */
  private void applyToOldest(Consumer<EventQueue.Overflow> rule) {
    List<Account> candidates = largeAccounts();
    while (used() > capacity - capacity / 4) {
      Optional<Account> oldest = oldestOf(candidates);
      if (oldest.isEmpty()) {
        return;
      }
      EventQueue<?> queue = oldest.get().queue.get();
      long before = bytesOf(oldest.get());
      if (queue != null) {
        rule.accept(queue.overflow());
      }
      if (bytesOf(oldest.get()) >= before) {
        candidates.remove(oldest.get());
      }
    }
  }

  private synchronized long bytesOf(Account account) {
    return account.bytes;
  }

  /** Omits the small queues, which together use at most a quarter of the budget. */
  private synchronized List<Account> largeAccounts() {
    List<Account> large = new ArrayList<>(accounts);
    large.removeIf(account -> account.bytes <= capacity / 4 / accounts.size());
    return large;
  }

  private synchronized Optional<Account> oldestOf(List<Account> candidates) {
    return candidates.stream()
        .filter(account -> !account.charges.isEmpty())
        .min(Comparator.comparingLong(account -> account.charges.iterator().next().sequence));
  }

  /** A closed instance of Pleach can leave events in queues that nobody reads or clears. */
  private void releaseAbandonedAccounts() {
    for (Account account : new ArrayList<>(accounts)) {
      if (account.queue.get() == null) {
        new ArrayList<>(account.charges).forEach(Charge::release);
      }
    }
  }

  synchronized Account newAccount(EventQueue<?> queue) {
    releaseAbandonedAccounts();
    return new Account(queue);
  }

  /** The share of one queue. An account does not keep its queue reachable. */
  final class Account {
    private final WeakReference<EventQueue<?>> queue;
    private final Set<Charge> charges = new LinkedHashSet<>();

    /** The size of the events as if they shared no values. */
    private long bytes;

    private Account(EventQueue<?> queue) {
      this.queue = new WeakReference<>(queue);
    }

    Charge charge(long ownBytes, List<Value> values) {
      Charge charge = new Charge(this, nextSequence++, counter.retain(ownBytes, values));
      bytes += charge.bytes();
      charges.add(charge);
      accounts.add(this);
      return charge;
    }
  }

  /** The share of one event. */
  final class Charge {
    private final Account account;
    private final long sequence;
    private SharedValueCounter.Share share;

    private Charge(Account account, long sequence, SharedValueCounter.Share share) {
      this.account = account;
      this.sequence = sequence;
      this.share = share;
    }

    long bytes() {
      return share.totalBytes();
    }

    void resize(long ownBytes, List<Value> values) {
      SharedValueCounter.Share former = share;
      share = counter.retain(ownBytes, values);
      counter.release(former);
      account.bytes += share.totalBytes() - former.totalBytes();
    }

    void release() {
      counter.release(share);
      account.bytes -= bytes();
      account.charges.remove(this);
      if (account.charges.isEmpty()) {
        accounts.remove(account);
      }
    }
  }
}
