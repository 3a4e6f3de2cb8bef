package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.AttachmentQuota;
import dev.pleach.replica.internal.Purges;
import dev.pleach.replica.internal.Quota;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the size of one hosted database, and applies the quota of its user. Must be used only on
 * the engine thread.
 */
final class HostedDatabase {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseHost.class);

  /** The approximate size of a packed block without its payload, in bytes. */
  private static final int BLOCK_OVERHEAD_BYTES = 32;

  /**
   * The number of bytes by which erasures, purges and member log entries may exceed the quota.
   * Erasures and purges free disk space, and the member log controls write access.
   */
  private static final long RESERVE_BYTES = 16 << 20;

  private final DatabaseId id;
  private final UserAccount user;
  private final BooleanSupplier hasDiskSpace;
  private final Consumer<HostedDatabase> onSizeChanged;
  private long bytes;

  /** False if the data was on this node before the user's request, or if that is unknown. */
  private final boolean isDeletable;

  private final boolean belongsToOperator;

  /** The size of the attachments of a private database, which the record omits. */
  private long attachmentBytes;

  /**
   * Edits may exceed the quota by this size, because attachments are freed only after a complete
   * sync.
   */
  private long releasableBytes;

  HostedDatabase(
      HostingRecord record,
      UserAccount user,
      BooleanSupplier hasDiskSpace,
      Consumer<HostedDatabase> onSizeChanged) {
    this.id = record.database();
    this.isDeletable = record.isDeletable();
    this.belongsToOperator = record.belongsToOperator();
    this.user = user;
    this.hasDiskSpace = hasDiskSpace;
    this.onSizeChanged = onSizeChanged;
    addBytes(record.bytes());
  }

  UserAccount user() {
    return user;
  }

  boolean isDeletable() {
    return isDeletable;
  }

  boolean belongsToOperator() {
    return belongsToOperator;
  }

  HostingRecord toRecord() {
    return new HostingRecord(id, user.name(), bytes, isDeletable, belongsToOperator);
  }

  /** Gives the whole size of the database back to the user. */
  void releaseQuota() {
    addBytes(-bytes);
    updateAttachmentBytes(0);
    user.setFull(false);
  }

  void updateAttachmentBytes(long total) {
    if (total < attachmentBytes) {
      user.setFull(false);
    }
    user.addBytes(total - attachmentBytes);
    attachmentBytes = total;
  }

  private void addBytes(long delta) {
    long change = Math.max(delta, -bytes);
    bytes += change;
    user.addBytes(change);
  }

  private void countBytes(long delta) {
    addBytes(delta);
    onSizeChanged.accept(this);
  }

  private static long estimateBytes(List<Block> blocks) {
    long sum = 0;
    for (Block block : blocks) {
      byte[] payload = block.payload();
      sum += BLOCK_OVERHEAD_BYTES + payload.length;
      // The references of a purged block are in its purge record.
      byte[] content =
          block.payloadType() == Block.TYPE_PURGE ? Purges.plainContentsOf(block) : payload;
      for (ChunkSet attachment : new AttachmentFinder().in(content)) {
        sum +=
            Math.min(
                attachment.length(),
                1L << 40); // The cap prevents an untrusted peer from overflowing the sum.
      }
    }
    return sum;
  }

  private boolean hasCapacity(List<Block> blocks, boolean isMemberLog) {
    boolean isPurge = blocks.stream().allMatch(block -> block.payloadType() == Block.TYPE_PURGE);
    boolean mayUseReserve =
        isMemberLog
            || isPurge
            || blocks.stream().allMatch(entry -> entry.payloadType() == Block.TYPE_ERASURE);
    // The attachments that a purge record refers to are already counted for its originals.
    long bytes = isPurge ? blocks.stream().mapToLong(Block::length).sum() : estimateBytes(blocks);
    return hasCapacity(bytes, mayUseReserve ? RESERVE_BYTES : releasableBytes);
  }

  private boolean hasCapacity(long added, long reserve) {
    boolean hasCapacity = user.bytes() + added - reserve <= user.bytesMax();
    if (!hasCapacity && !user.isFull()) {
      user.setFull(true);
      LOG.warn(
          "user '{}' uses {} of {} bytes, so {} more bytes were rejected and stay on the"
              + " user's device; raise the limit, or ask the user to erase data or purge history",
          user.name(),
          user.bytes(),
          user.bytesMax(),
          added);
    }
    return hasCapacity;
  }

  Quota quotaFor(ScopeMembership scope) {
    return new AttachmentQuota() {
      @Override
      public Optional<String> user() {
        return Optional.of(user.name());
      }

      @Override
      public boolean admitsAttachment(long size) {
        return hasCapacity(size, 0) && hasDiskSpace.getAsBoolean();
      }

      @Override
      public void setAttachmentBytes(long total) {
        updateAttachmentBytes(total);
      }

      @Override
      public void setReleasableBytes(long size) {
        releasableBytes = Math.min(size, RESERVE_BYTES);
      }

      @Override
      public boolean admits(List<Block> blocks) {
        return hasCapacity(blocks, scope.isMemberLog());
      }

      @Override
      public boolean admitsBeforePurge(List<Block> blocks, long bytesToBeFreed) {
        return user.bytes() + estimateBytes(blocks) - bytesToBeFreed - RESERVE_BYTES
            <= user.bytesMax();
      }

      @Override
      public void added(List<Block> blocks) {
        countBytes(estimateBytes(blocks));
      }

      @Override
      public void removed(List<Block> blocks) {
        countBytes(-estimateBytes(blocks));
        user.setFull(false);
      }
    };
  }
}
