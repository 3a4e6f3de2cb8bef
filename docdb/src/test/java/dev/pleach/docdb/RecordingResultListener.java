package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Records the calls of a watched query. Like a list view, the listener applies the changes of each
 * call to its own list, and asserts that this list equals the reported result.
 */
public final class RecordingResultListener implements ResultListener {
  public record Call(List<Document> documents, List<ResultChange> changes) {}

  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private final List<Document> currentResult = new ArrayList<>();

  @Override
  public void changed(List<Document> documents, List<ResultChange> changes) {
    calls.add(new Call(documents, changes));
  }

  public Call nextCall() {
    try {
      Call call = calls.poll(60, TimeUnit.SECONDS);
      assertThat(call).as("a call after %s", currentResult).isNotNull();
      call.changes().forEach(change -> change.applyTo(currentResult));
      assertThat(currentResult).isEqualTo(call.documents());
      return call;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  public void awaitResult(List<Document> expected) {
    while (!currentResult.equals(expected)) {
      nextCall();
    }
  }
}
