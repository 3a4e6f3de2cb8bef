package dev.pleach.replica.internal.scope;

import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.access.BlockViews;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.store.PurgeIndex;
import dev.pleach.replica.internal.store.PurgeRecord;
import dev.pleach.replica.internal.store.PurgeRecord.StubKey;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts the stored blocks of one scope to readable views: decrypts an original, and gives a stub
 * the remaining ops from its purge records. A block that cannot be read is returned unchanged.
 *
 * <p>An instance caches the records of the last document, so it must not be used after the store
 * has changed. Must be used only on the engine thread.
 */
public final class BlockOpener {
  private final PurgeIndex purges;
  private final ScopeId scope;
  private final ScopeAccess access;
  private @Nullable DocumentId document;
  private List<PurgeIndex.Entry> entries = List.of();

  BlockOpener(PurgeIndex purges, ScopeId scope, ScopeAccess access) {
    this.purges = purges;
    this.scope = scope;
    this.access = access;
  }

  /** Returns the factory of openers that the rules use. */
  public static BlockViews views(PurgeIndex purges) {
    return (scope, access) -> new BlockOpener(purges, scope, access)::open;
  }

  /** Returns the readable view of a block. */
  public Block open(Block block) {
    return block.isStub() && !block.isOpened() ? openStub(block) : access.decrypt(block);
  }

  /**
   * Returns the records that determine the content of a stub. These are the applied records that
   * list the stub. If there is none, the stub is <i>provisional</i>, and the other records of
   * admins apply, because the stub may be the only copy of an edit.
   */
  public List<PurgeIndex.Listing> recordsOf(Block stub, StubKey key) {
    if (!stub.document().equals(document)) {
      entries = purges.entries(new PurgeIndex.Target(scope, stub.document()));
      document = stub.document();
    }
    List<PurgeIndex.Listing> records = purges.listing(entries, stub, key);
    boolean isApplied = records.stream().anyMatch(PurgeIndex.Listing::isApplied);
    records.removeIf(
        one -> isApplied ? !one.isApplied() : !access.isFromAdmin(one.record().block()));
    return records;
  }

  /** Returns true if a block is a stub that no applied record lists. */
  public boolean isProvisional(Block block) {
    return block.isStub()
        && recordsOf(block, StubKey.of(block)).stream().noneMatch(PurgeIndex.Listing::isApplied);
  }

  /**
   * Returns true for a stub that only revoked purge records list. Nobody else attests its content,
   * so the stub has no effect.
   */
  public boolean isRevokedStub(Block block) {
    if (!block.isStub() || access == ScopeAccess.PUBLIC) {
      return false;
    }
    List<PurgeIndex.Listing> records = recordsOf(block, StubKey.of(block));
    return !records.isEmpty()
        && records.stream().noneMatch(one -> access.trustsStubsOf(one.record().block()));
  }

  /** Returns the author of a purge record that determines the content of a stub. */
  public Optional<AuthorId> purgerOf(Block block) {
    return block.isStub()
        ? recordsOf(block, StubKey.of(block)).stream()
            .map(one -> one.record().block().author())
            .findFirst()
        : Optional.empty();
  }

  private Block openStub(Block stub) {
    StubKey key = StubKey.of(stub);
    List<PurgeIndex.Listing> records = recordsOf(stub, key);
    Optional<Block> view = Optional.empty();
    PurgeMask union = PurgeMask.NONE;
    for (PurgeIndex.Listing one : records) {
      union = union.union(one.record().maskOf(key).orElseThrow());
      view = view.isPresent() ? view : one.record().open(stub, key, access::decrypt);
    }
    if (view.isEmpty() || records.size() == 1) {
      return view.orElse(stub);
    }
    Payload payload = Payload.of(view.get());
    return payload.isVoid()
        ? stub
        : PurgeRecord.view(stub, union, payload.blank(stub.document(), union).bytes())
            .orElse(view.get());
  }
}
