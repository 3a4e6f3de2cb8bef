package dev.pleach.replica.internal.feature.purge;

import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.StubKey;
import dev.pleach.replica.internal.kernel.store.VerifiedRows;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the blocks that one record lists with their stubs, in one commit. A device that can read
 * an original checks that the row differs from the original only by its mask, and remembers the
 * result. Must be used only on the engine thread.
 */
final class StubReplacer {
  private static final Logger LOG = LoggerFactory.getLogger(StubReplacer.class);

  private final PurgeIndex purges;
  private final ScopeAccess access;
  private final PurgeRecord record;
  private final List<PurgeIndex.Entry> entries;
  private final VerifiedRows verified;
  private boolean hasVerified;

  /** True once this device has decrypted the record. */
  private boolean isReadable;

  /**
   * Thrown if this device can read an original or a row, but cannot decrypt the record that would
   * replace it.
   */
  static final class MissingKeyException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  StubReplacer(
      PurgeIndex purges, ScopeAccess access, PurgeIndex.Target target, PurgeRecord record) {
    this.purges = purges;
    this.access = access;
    this.record = record;
    this.entries = purges.entries(target);
    this.verified = purges.verifiedRows(target);
  }

  /** Returns the block unchanged if the record does not list the block, or changes its content. */
  SignedBlock toStub(SignedBlock stored) {
    Block block = stored.block();
    if (block.isStub() && verified.isEmpty() && entries.size() == 1) {
      return stored;
    }
    StubKey key = StubKey.of(block);
    Optional<PurgeMask> mask = record.maskOf(key);
    if (mask.isEmpty()) {
      return stored;
    }
    if (block.isStub()) {
      requireStillReadable(block, key);
      verifyAgainstEarlierRows(block, key, mask.get());
      return stored;
    }
    Block stub = block.toStub();
    Block plain = access.decrypt(block);
    if (plain.payloadType() != Block.TYPE_SEALED
        && !verify(plain, open(record, stub, key).orElseThrow(MissingKeyException::new), key)) {
      LOG.warn(
          "commit {} is kept, because the purge by {} changes its content",
          block.cid(),
          record.block().author().hex());
      return stored;
    }
    return new SignedBlock(stub, stored.signature());
  }

  /**
   * An applied record replaces the rows of other records. A removed device lacks the key of a later
   * record, and would lose the content that those rows still show.
   */
  private void requireStillReadable(Block stub, StubKey key) {
    isReadable = isReadable || open(record, stub, key).isPresent();
    if (!isReadable
        && purges.listing(entries, stub, key).stream()
            .anyMatch(other -> open(other.record(), stub, key).isPresent())) {
      throw new MissingKeyException();
    }
  }

  /** A verified row stands for the original, because a later purge only blanks more items. */
  private void verifyAgainstEarlierRows(Block stub, StubKey key, PurgeMask mask) {
    for (PurgeIndex.Listing one : purges.listing(entries, stub, key)) {
      PurgeRecord earlier = one.record();
      if (!verified.contains(record, key)
          && verified.contains(earlier, key)
          && mask.containsAll(earlier.maskOf(key).orElseThrow())) {
        open(earlier, stub, key)
            .ifPresent(known -> open(record, stub, key).ifPresent(row -> verify(known, row, key)));
      }
    }
  }

  private Optional<Block> open(PurgeRecord source, Block stub, StubKey key) {
    return source.open(stub, key, access::decrypt);
  }

  @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
  private boolean verify(Block known, Block row, StubKey key) {
    Payload payload = Payload.of(known);
    PurgeMask mask = record.maskOf(key).orElseThrow();
    if (payload.isVoid() || !Payload.of(row).equals(payload.blank(record.target(), mask))) {
      return false;
    }
    // Only a private database has revocations.
    if (access != ScopeAccess.PUBLIC) {
      verified.add(record, key);
      hasVerified = true;
    }
    return true;
  }

  /** Returns the index row to commit with the stubs, or empty if no further row was verified. */
  Optional<IndexRow> verifiedRow() {
    return hasVerified ? Optional.of(verified.toIndexRow(entries)) : Optional.empty();
  }
}
