package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import java.util.concurrent.CompletionStage;

/** Handles one kind of call from a web page. */
@FunctionalInterface
interface CallHandler {
  /**
   * Runs the call and returns its result. If this method throws, the page receives the message of
   * the exception.
   */
  Value handle(Arguments in);

  /** Returns the result of a call that has no return value. */
  static Value noResult() {
    return Value.NULL;
  }

  /**
   * Handles a call that takes long or depends on other peers. A web page has only one thread, which
   * must not block.
   */
  @FunctionalInterface
  interface Async {
    /** Starts the call, and returns a stage that completes with the result. */
    CompletionStage<Value> handle(Arguments in);
  }

  /**
   * Handles a call that waits for other peers, and then makes one write. Other calls run during the
   * wait. Only the write gets a receipt, so the next engine can repeat an unfinished wait.
   */
  @FunctionalInterface
  interface Delayed {
    /** Starts the wait. The stage completes with the handler of the write, and never fails. */
    CompletionStage<CallHandler> prepare(Arguments in);
  }
}
