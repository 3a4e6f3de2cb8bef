package dev.pleach.browser.instead.dev.pleach.docdb.internal.executor;

import dev.pleach.browser.page.EventLoop;
import dev.pleach.browser.page.Exports;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.PartialSync;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Replaces the engine thread with the event loop of the web page. */
public final class EngineThread implements ForwardingScheduler, AutoCloseable {
  private final EventLoop loop = new EventLoop();

  @Override
  public Scheduler inner() {
    return loop;
  }

  @Override
  public void close() {}

  /** Leases the documents of a write without waiting for the network. */
  public static CompletionStage<PartialSync.Lease> lease(
      PartialSync sync,
      ScopeId scope,
      List<DocumentName> originalNames,
      CompletionStage<Set<PeerId>> earlierSources,
      boolean isEngineTask) {
    return Exports.leases()
        .map(leases -> leases.grant(scope, originalNames, isEngineTask))
        .orElseGet(() -> sync.lease(scope, originalNames, false));
  }
}
