package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A list view: it applies the changes of each call, and requires that they give the list. */
final class Screen implements ResultListener {
  record Call(List<Document> documents, List<ResultChange> changes) {}

  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private final List<Document> shown = new ArrayList<>();

  @Override
  public void changed(List<Document> documents, List<ResultChange> changes) {
    calls.add(new Call(documents, changes));
  }

  Call next() {
    try {
      Call call = calls.poll(60, TimeUnit.SECONDS);
      assertThat(call).as("a call after %s", shown).isNotNull();
      call.changes().forEach(change -> change.applyTo(shown));
      assertThat(shown).isEqualTo(call.documents());
      return call;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  void await(List<Document> expected) {
    while (!shown.equals(expected)) {
      next();
    }
  }
}
