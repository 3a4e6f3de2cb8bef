package dev.pleach.browser.page;

import dev.pleach.browser.store.PageStore;
import java.util.Optional;

/**
 * Delays network output until all commits are durable. A peer must not receive a change, or the
 * acknowledgement of a change, that is rolled back if this tab closes during the current call.
 */
final class Outbox {
  private static Optional<PageStore> store = Optional.empty();

  private Outbox() {}

  /** Sets the store of this worker, and returns the store. */
  static PageStore register(PageStore opened) {
    store = Optional.of(opened);
    return opened;
  }

  /** Runs an operation on a connection, after all earlier operations. */
  static void submit(Runnable operation) {
    if (store.isPresent()) {
      store.get().whenDurable(operation);
    } else {
      operation.run();
    }
  }
}
