package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.internal.AwaitedParts;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Completes or withdraws the transactions of which a removal has kept only a part. An admin device
 * has one instance for each database.
 *
 * <p>For example, an admin removes Bob when only one block of his last transaction has arrived. The
 * removal keeps that block, and records the other block as awaited. If the other block arrives
 * later, this class accepts the block with a further entry in the member log. If the transaction
 * stays incomplete, this class withdraws the kept block instead, under the conditions of
 * docs/spec/members.md.
 *
 * <p>Must be used only on the engine thread.
 */
final class TransactionCompleter {
  /**
   * The number of acceptances that one device writes for a member after a decision. An accepted
   * part can name further parts, so a removed member could otherwise go on writing.
   */
  private static final int ROUNDS_MAX = 16;

  private final Ticker ticker;
  private final PeerLinks links;
  private final RevocationWriter writer;

  /** The awaited parts of the members for which this device may still write an acceptance. */
  private Map<Cid, AwaitedParts> byMember = Map.of();

  /** The starts of the ids of the documents with awaited parts. */
  private final Set<Long> documents = new HashSet<>();

  /** The time of the first change that has not been checked. */
  private Optional<Long> dueSinceNanos = Optional.empty();

  /** The peer that has last sent an unchecked part. */
  private Optional<PeerId> sender = Optional.empty();

  TransactionCompleter(Ticker ticker, PeerLinks links, RevocationWriter writer) {
    this.ticker = ticker;
    this.links = links;
    this.writer = writer;
  }

  /** Returns true if {@link #check} has work. */
  boolean isDue() {
    return dueSinceNanos.isPresent();
  }

  /** Notes new blocks and new keys. Returns true if an awaited part may have arrived. */
  boolean onChanged(CommitEvent change, LocalMemberLog log) {
    if (change.isRemoval()
        || !documents.contains(change.document().prefix64())
        || (change.cause() == ChangeCause.COMMITTED
            && change.added().stream()
                .allMatch(one -> log.state().mayWrite(one.block().author(), change.scope())))) {
      return false;
    }
    sender = change.from().or(() -> sender);
    setDue();
    return true;
  }

  private void setDue() {
    dueSinceNanos = Optional.of(dueSinceNanos.orElseGet(ticker::nanos));
  }

  /**
   * Writes the acceptances that are due.
   *
   * @param write appends amendments
   * @return the time after which the method must be called again
   */
  Optional<Duration> check(
      LocalMemberLog log, Map<Cid, AwaitedParts> awaited, Consumer<List<byte[]>> write) {
    Map<Cid, AwaitedParts> current = new TreeMap<>(awaited);
    current.values().removeIf(parts -> parts.acceptancesBy(log.self()) >= ROUNDS_MAX);
    if (!current.equals(byMember)) {
      byMember = current;
      documents.clear();
      current.values().stream()
          .flatMap(parts -> parts.seqs().keySet().stream())
          .forEach(chain -> documents.add(chain.document()));
      setDue();
    }
    if (dueSinceNanos.isEmpty()) {
      return Optional.empty();
    }
    // An interrupted sender has more parts, which must not use up the rounds one by one.
    long rounds =
        current.values().stream().mapToLong(one -> one.acceptancesBy(log.self())).max().orElse(0);
    long waitNanos =
        Duration.ofSeconds(1L << rounds).toNanos() - (ticker.nanos() - dueSinceNanos.orElseThrow());
    if (waitNanos > 0 && sender.filter(peer -> !links.hasNothingToTransfer(peer)).isPresent()) {
      return Optional.of(Duration.ofNanos(waitNanos));
    }
    List<byte[]> payloads = new ArrayList<>();
    current.forEach((member, parts) -> payloads.addAll(writer.acceptAwaited(log, member, parts)));
    // The acceptances change what is awaited, and cause another check.
    if (payloads.isEmpty()) {
      current.values().forEach(parts -> payloads.addAll(writer.withdrawIncomplete(log, parts)));
    }
    write.accept(payloads);
    dueSinceNanos = Optional.empty();
    sender = Optional.empty();
    return Optional.empty();
  }
}
