package dev.pleach.test.year;

import java.util.Map;
import java.util.Set;

/** Reads what an application shows, in the terms of the ledger. */
interface Screens<A extends App> {
  /** Returns the {@linkplain Operation facts} of a document, or no facts if it is not shown. */
  Map<String, String> facts(A app, String id);

  /** Returns the number of shown documents of the kinds that have facts in the ledger. */
  long countDocuments(A app);

  /** Returns the value of a counter. */
  default long counter(A app, String name) {
    throw new UnsupportedOperationException("the application has no counter " + name);
  }

  /** Returns true if a device is meant to store only some documents. */
  default boolean isPartial(Device<A> device) {
    return false;
  }

  /** Returns the allowed values of {@link Operation#EXISTS} on a device. */
  default Set<String> allowedPresence(Ledger ledger, Device<A> device, String id) {
    return ledger.allowed(device.copy, id, Operation.EXISTS);
  }

  /** Adds one copy of a word or a photo to the facts of a document. */
  static void countCopy(Map<String, String> facts, String field) {
    facts.merge(field, Operation.ONCE, (count, one) -> String.valueOf(Integer.parseInt(count) + 1));
  }
}
