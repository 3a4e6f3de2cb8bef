package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.Hosts;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.feature.attachment.AttachmentGc;
import dev.pleach.replica.internal.feature.attachment.LocalAttachment;
import dev.pleach.replica.internal.feature.attachment.StoredCopy;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.event.AcknowledgementListener;
import dev.pleach.replica.internal.kernel.ingest.QuotaEnforcer;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Knows which databases have a host for their attachments. The member log names the hosts of a
 * private database. The host of a public database announces itself in its reports, and the state
 * record {@code public-host/<catalogue>} contains the key of that host. Must be used only on the
 * engine thread.
 */
public final class AttachmentHosts implements AcknowledgementListener {
  private static final String RECORD = StoreSchema.Records.PUBLIC_HOSTS;

  private final Store store;
  private final Scopes scopes;
  private final QuotaEnforcer quotas;
  private final HostedChunks hosted;
  private final Supplier<Optional<AttachmentGc>> collector;
  private final Function<ScopeMembership, Optional<ScopeId>> commonScopes;

  public AttachmentHosts(
      Store store,
      Scopes scopes,
      QuotaEnforcer quotas,
      HostedChunks hosted,
      Supplier<Optional<AttachmentGc>> collector,
      Function<ScopeMembership, Optional<ScopeId>> commonScopes) {
    this.store = store;
    this.scopes = scopes;
    this.quotas = quotas;
    this.hosted = hosted;
    this.collector = collector;
    this.commonScopes = commonScopes;
  }

  /** Returns true if the database of a joined scope has a host, and this device is no host. */
  public boolean hasHost(ScopeId scope) {
    Optional<LocalMemberLog> log = scopes.logOf(scope);
    if (log.isPresent()) {
      Set<PublicKey> hosts = new Hosts(log.get().state()).current().keySet();
      return !hosts.isEmpty() && !hosts.contains(log.get().self());
    }
    return !quotas.isHosted(scope) && publicHostOf(scope).isPresent();
  }

  /** Returns true if a peer is known to host the public database of a scope. */
  public boolean isPublicHost(PeerId peer, ScopeId scope) {
    return publicHostOf(scope).equals(Optional.of(peer));
  }

  private Optional<String> recordOf(ScopeId scope) {
    return scopes
        .find(scope)
        .filter(membership -> membership.closedDatabase().isEmpty())
        .flatMap(commonScopes)
        .map(catalogue -> RECORD + catalogue.hex());
  }

  private Optional<PeerId> publicHostOf(ScopeId scope) {
    return recordOf(scope).flatMap(store.states()::get).map(key -> new PeerId(PublicKey.of(key)));
  }

  /** Returns true if the reports about a scope say that this device hosts the attachments. */
  public boolean isAnnounced(ScopeId scope) {
    return scopes.logOf(scope).isPresent()
        ? quotas.attachmentQuota(scope).isPresent()
        : collector.get().filter(AttachmentGc::prefetches).isPresent() && quotas.isHosted(scope);
  }

  /** Only a device with a storage limit needs to know the host of a public database. */
  public boolean needsPublicHost(ScopeId scope) {
    return hasLimit()
        && recordOf(scope).equals(Optional.of(RECORD + scope.hex()))
        && publicHostOf(scope).isEmpty();
  }

  private boolean hasLimit() {
    return collector.get().filter(AttachmentGc::hasLimit).isPresent();
  }

  public void onReport(PeerId peer, ScopeId scope, boolean isHost) {
    if (hasLimit() && isHost && publicHostOf(scope).isEmpty()) {
      recordOf(scope).ifPresent(name -> write(StateRecord.put(name, peer.key().bytes())));
    } else if (hasLimit() && !isHost) {
      agreementWithdrawn(peer, scope);
    }
  }

  @Override
  public void agreementWithdrawn(PeerId peer, ScopeId scope) {
    if (isPublicHost(peer, scope)) {
      recordOf(scope).ifPresent(name -> write(StateRecord.delete(name)));
    }
  }

  private void write(StateRecord record) {
    store.commit(Batch.ofStates(List.of(record)));
  }

  /** Returns true if this device hosts an attachment for the private database of a scope. */
  public boolean storesFor(PeerId peer, ScopeId scope, LocalAttachment attachment) {
    return scopes
        .logOf(scope)
        .map(log -> log.name().scope())
        .filter(log -> quotas.attachmentQuota(log).isPresent() && !hosted.isReplacedFor(peer, log))
        .filter(
            log -> hosted.completeBytes(log, attachment.id()) >= Math.max(1, attachment.bytes()))
        .isPresent();
  }

  /** Returns the attachments that this device has stored as the host of a member log. */
  public List<StoredCopy> storedCopies(ScopeId log) {
    return hosted.completeIds(log).stream()
        .map(
            id ->
                new StoredCopy(
                    new LocalAttachment(id, hosted.completeBytes(log, id)),
                    log,
                    Optional.empty(),
                    true,
                    true))
        .toList();
  }
}
