package dev.pleach.browser.engine;

import dev.pleach.browser.engine.PageEngine.ResultCallback;
import dev.pleach.browser.store.PageStore;
import dev.pleach.browser.store.Receipts;
import dev.pleach.browser.store.Receipts.CallId;
import dev.pleach.dag.Value;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies a call exactly once, even if a page sends the call again to the next engine.
 *
 * <p>Such a call has the argument {@code receipt}, with the fields {@code client}, {@code number}
 * and {@code oldest}. The field {@code oldest} is the lowest number that the client may still
 * retry. Other calls, and all calls on an in-memory store, run without a receipt.
 */
final class CallDeduplicator {
  /** The kind of failure after which {@code serve.js} replaces the engine. */
  private static final String RESTART_REQUIRED = "RestartRequired";

  private final Optional<PageStore> store;

  CallDeduplicator(Store store) {
    this.store = store instanceof PageStore files ? Optional.of(files) : Optional.empty();
  }

  Map<String, CallHandler> handlers() {
    return Map.of("receiptClients", _ -> clients(), "removeReceipts", this::removeReceipts);
  }

  /** Returns the clients that have receipts, or null if the store does not support receipts. */
  private Value clients() {
    return store.isEmpty() ? Value.NULL : CallResults.ofStrings(receipts().clients().stream());
  }

  private Value removeReceipts(Arguments in) {
    receipts().removeBefore(in.string("client"), Long.MAX_VALUE);
    return CallHandler.noResult();
  }

  private Receipts receipts() {
    return store.orElseThrow().receipts();
  }

  private static CallId callId(Arguments in, String field) {
    Arguments receipt = new Arguments(in.document("receipt"));
    return new CallId(receipt.string("client"), receipt.optionalLong(field).orElseThrow());
  }

  /** Responds with the stored result and returns true if the call has already run. */
  boolean replay(Arguments in, ResultCallback answer) {
    if (store.isEmpty() || !in.has("receipt")) {
      return false;
    }
    CallId oldest = callId(in, "oldest");
    receipts().removeBefore(oldest.client(), oldest.number());
    Optional<String> result = receipts().find(callId(in, "number"));
    if (result.isPresent()) {
      respond(result.get(), answer);
    }
    return result.isPresent();
  }

  /**
   * Runs a call, and stores its receipt.
   *
   * @param isAsync true if the call may respond after {@code call} has returned; such a call is not
   *     atomic, and runs at most once
   */
  void run(Arguments in, boolean isAsync, ResultCallback answer, Consumer<ResultCallback> call) {
    runWithoutReceipt(
        () -> {
          if (store.isEmpty() || !in.has("receipt")) {
            call.accept(answer);
          } else if (isAsync) {
            runAtMostOnce(callId(in, "number"), answer, call);
          } else {
            runAtomically(callId(in, "number"), answer, call);
          }
        });
  }

  /** A blocked call runs queued tasks, which may start other calls. Those calls must wait. */
  void runWithoutReceipt(Runnable task) {
    store.ifPresentOrElse(files -> files.whenDurable(task), task);
  }

  private void runAtomically(CallId id, ResultCallback answer, Consumer<ResultCallback> call) {
    try {
      respond(receipts().run(id, () -> resultOf(id, call)), answer);
    } catch (StoreException e) {
      answer.accept("", RESTART_REQUIRED, String.valueOf(e.getMessage()));
    }
  }

  private String resultOf(CallId id, Consumer<ResultCallback> call) {
    String[] result = {Receipts.UNKNOWN_RESULT};
    try {
      call.accept((json, failure, message) -> result[0] = encode(json, failure, message));
    } catch (CallLeases.MissingLeaseException e) {
      receipts().abort(id);
      throw e;
    }
    return result[0];
  }

  private void runAtMostOnce(CallId id, ResultCallback answer, Consumer<ResultCallback> call) {
    try {
      receipts().markStarted(id);
    } catch (StoreException e) {
      answer.accept("", "Store", e.getMessage() + ": free up space on this device and try again");
      return;
    }
    call.accept(
        (json, failure, message) -> {
          receipts().put(id, encode(json, failure, message));
          answer.accept(json, failure, message);
        });
  }

  private static String encode(String json, String failure, String message) {
    return failure.isEmpty() ? json : "!" + failure + " " + message;
  }

  private static void respond(String result, ResultCallback answer) {
    if (result.equals(Receipts.UNKNOWN_RESULT)) {
      answer.accept(
          "",
          "Interrupted",
          "the tab that ran the engine stopped after this call had started, and the result is not"
              + " stored: check whether the change was made");
    } else if (result.startsWith("!")) {
      int space = result.indexOf(' ');
      answer.accept("", result.substring(1, space), result.substring(space + 1));
    } else {
      answer.accept(result, "", "");
    }
  }
}
