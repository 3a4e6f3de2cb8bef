package dev.pleach.dag.sync.internal.session;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A FIFO queue of small outgoing messages that counts their total memory use. Messages of exchanges
 * without credit are parked, and cost no processing until credit arrives.
 */
final class OutgoingQueue {
  private final Deque<OutgoingEntry> ready = new ArrayDeque<>();
  private final Map<ExchangeCredit, Deque<OutgoingEntry>> parked = new IdentityHashMap<>();
  private long bytes;

  void add(OutgoingEntry entry) {
    bytes += entry.bytes();
    Deque<OutgoingEntry> before = entry.credit().map(parked::get).orElse(null);
    (before == null ? ready : before).addLast(entry);
  }

  /** Removes and returns the next message whose exchange has credit. */
  Optional<byte[]> next(CreditSpender spender) {
    while (!ready.isEmpty()) {
      OutgoingEntry entry = ready.removeFirst();
      if (entry.canSend()) {
        bytes -= entry.bytes();
        Optional<byte[]> message = entry.next();
        if (entry.hasMore() && message.isPresent()) {
          bytes += entry.bytes();
          ready.addFirst(entry);
        }
        if (message.isPresent()) {
          spender.spend(message.get().length, entry.credit());
          return message;
        }
      } else {
        parked
            .computeIfAbsent(entry.credit().orElseThrow(), _ -> new ArrayDeque<>())
            .addLast(entry);
      }
    }
    return Optional.empty();
  }

  /** Deducts the size of a message from the credit. */
  interface CreditSpender {
    void spend(long bytes, Optional<ExchangeCredit> credit);
  }

  /** Unparks the messages of an exchange that has received credit. */
  void onCreditGranted(ExchangeCredit credit) {
    Deque<OutgoingEntry> entries = credit.canSend() ? parked.remove(credit) : null;
    while (entries != null && !entries.isEmpty()) {
      ready.addFirst(entries.removeLast());
    }
  }

  /** Drops the messages of an exchange that has ended. */
  void drop(ExchangeCredit credit) {
    Deque<OutgoingEntry> entries = parked.remove(credit);
    if (entries != null) {
      entries.forEach(entry -> bytes -= entry.bytes());
    }
    ready.removeIf(
        entry -> {
          boolean isOfExchange =
              entry.credit().filter(entryCredit -> entryCredit == credit).isPresent();
          bytes -= isOfExchange ? entry.bytes() : 0;
          return isOfExchange;
        });
  }

  void clear() {
    ready.clear();
    parked.clear();
    bytes = 0;
  }

  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return ready.isEmpty() && parked.isEmpty();
  }
}
