package dev.pleach.replica.internal.feature.partial;

import static dev.pleach.replica.internal.feature.partial.ScanMessages.EMPTY;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.internal.ContentKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.RulesHandle;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.RuleRecords;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes the inputs of a merge besides the blocks: the member log, the keys and the write rule.
 * The result of a scan is valid only for these inputs. Must be used only on the engine thread.
 */
final class MergeContext {
  static final int HASH_BYTES = 16;

  private static final Logger LOG = LoggerFactory.getLogger(MergeContext.class);

  private final LocalStore local;
  private final Scopes scopes;
  private final Entropy entropy;
  private byte[] runId = new byte[0];
  private boolean hasWarned;

  MergeContext(LocalStore local, Scopes scopes, Entropy entropy) {
    this.local = local;
    this.scopes = scopes;
    this.entropy = entropy;
  }

  /** Hashes values whose concatenation is unambiguous. */
  static Value.ByteString hash(Stream<byte[]> parts) {
    List<byte[]> all = parts.toList();
    ByteBuffer joined = ByteBuffer.allocate(all.stream().mapToInt(part -> part.length).sum());
    all.forEach(joined::put);
    return ScanMessages.bytes(Arrays.copyOf(Digest.sha256(joined.array()).bytes(), HASH_BYTES));
  }

  /** Returns 8 random bytes that identify this run of the engine. */
  byte[] runId() {
    if (runId.length == 0) {
      runId = new byte[Long.BYTES];
      entropy.fill(runId);
    }
    return runId;
  }

  /** Returns a hash of the member log's heads, or no bytes while documents are merged again. */
  Value.ByteString memberLog(ScopeId scope) {
    return scopes
        .logOf(scope)
        .filter(log -> log.transition().isEmpty())
        .map(MergeContext::hashOfHeads)
        .orElse(EMPTY);
  }

  private static Value.ByteString hashOfHeads(LocalMemberLog log) {
    return hash(log.log().heads().stream().sorted().map(head -> head.digest().bytes()));
  }

  boolean canRead(ScopeId scope) {
    return scopes
        .logOf(scope)
        .filter(log -> scopes.access(scope).isReadableBy(log.self()))
        .isPresent();
  }

  boolean isMember(PeerId peer, ScopeId scope) {
    return scopes.logOf(scope).flatMap(log -> log.state().role(peer.key())).isPresent();
  }

  List<Integer> missingKeys(ScopeId scope) {
    return scopes
        .logOf(scope)
        .filter(_ -> canRead(scope))
        .map(log -> log.keys().missing(log.state(), scope))
        .orElse(List.of());
  }

  /** Returns true if a stored document has a block that is encrypted with one of the keys. */
  boolean usesAnyKey(DocumentId document, List<Integer> keys) {
    boolean[] isUsed = {false};
    if (!keys.isEmpty() && !local.corruption().isCorrupt(document)) {
      local
          .blocks()
          .forEachPage(
              document,
              blocks ->
                  blocks.forEach(
                      block ->
                          ContentKey.idOf(block).ifPresent(id -> isUsed[0] |= keys.contains(id))));
    }
    return isUsed[0];
  }

  /** Returns a hash that is equal on devices with the same merge rules and write rule. */
  Value.ByteString semantics(ScopeId scope) {
    long rule = scopes.access(scope).writeRuleVersion();
    return hash(
        Stream.of(
            ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(StoreFormat.SEMANTICS_VERSION)
                .putLong(rule)
                .array()));
  }

  /** Logs one warning in each run of the engine. */
  void warnIfRuleHasNoVersion(ScopeId scope) {
    if (!hasWarned && scopes.access(scope).writeRuleVersion() == RulesHandle.UNVERSIONED) {
      hasWarned = true;
      LOG.warn(
          "a write rule has no version, so this subscriber downloads the whole collection from the"
              + " host after each start; call WriteRule.withVersion");
    }
  }

  /**
   * Returns a hash that changes whenever documents may merge differently, although a host does not
   * enter the documents in its change log again.
   */
  Value.ByteString hashForCursors(ScopeId scope) {
    long rule = scopes.access(scope).writeRuleVersion();
    // A rule without a version may differ at each start.
    byte[] run = rule == RulesHandle.UNVERSIONED ? runId() : new byte[0];
    // A host lists the documents of a demoted admin only if the host knows that a rule exists.
    Value.ByteString heads =
        scopes
            .logOf(scope)
            .filter(_ -> rule != RulesHandle.NO_WRITE_RULE)
            .filter(log -> !RuleRecords.of(log.state()).requiresWriteRule())
            .map(MergeContext::hashOfHeads)
            .orElse(EMPTY);
    return hash(Stream.of(semantics(scope).bytes(), run, heads.bytes()));
  }
}
