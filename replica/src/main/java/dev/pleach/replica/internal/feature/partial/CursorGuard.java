package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.kernel.scope.PeerCopy;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the {@link ScanCursors} of a scope valid while documents are evicted. Must be used only on
 * the engine thread.
 */
final class CursorGuard implements DocumentEvictor.Scan {
  private final ScopeId scope;
  private final HostScanner.Environment environment;
  private final MergeContext context;
  private final ScanCursors cursors;
  private final HostScanner scanner;

  CursorGuard(
      ScopeId scope,
      HostScanner.Environment environment,
      MergeContext context,
      ScanCursors cursors,
      HostScanner scanner) {
    this.scope = scope;
    this.environment = environment;
    this.context = context;
    this.cursors = cursors;
    this.scanner = scanner;
  }

  @Override
  public boolean isScanning() {
    return scanner.isScanning();
  }

  @Override
  public boolean needsEvaluation(DocumentId document) {
    scanner.validateCursors();
    return (isScanning() || !cursors.hosts().isEmpty())
        && (context.usesAnyKey(document, context.missingKeys(scope))
            || environment.evictor().filters().awaitsErasure(document));
  }

  @Override
  public boolean isConfirmed(List<PeerCopy> copies) {
    return unconfirmedHosts(copies).isEmpty();
  }

  /**
   * Returns the hosts with a cursor that may see a matching document where this device sees none.
   * Such a host lacks a block or a decision, and would not list the document again if that block or
   * decision lost its effect.
   */
  private List<PeerId> unconfirmedHosts(List<PeerCopy> copies) {
    scanner.validateCursors();
    Value.ByteString log = context.memberLog(scope);
    List<PeerId> hosts = new ArrayList<>(cursors.hosts());
    for (ScopeNegotiation link : environment.negotiations()) {
      if (log.length() > 0
          && link.lastAnswer().filter(answer -> answer.state().memberLog().equals(log)).isPresent()
          && copies.stream()
              .anyMatch(copy -> copy.peer().equals(link.peer()) && copy.hasLocalBlocks())) {
        hosts.remove(link.peer());
      }
    }
    return hosts;
  }

  @Override
  public void beforeDeletion(List<PeerCopy> copies) {
    for (PeerId peer : unconfirmedHosts(copies)) {
      cursors.invalidate(peer);
      scanner.restart(peer);
    }
    cursors.deleteInvalid();
  }
}
