package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.kernel.access.BlockViews;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.access.StubTrust;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.StubKey;
import dev.pleach.replica.internal.kernel.store.VerifiedRows;
import java.util.Comparator;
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

  /** The verified rows of the last document, which are read at the first use. */
  private @Nullable VerifiedRows verified;

  private boolean mayWrite;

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
   * list the stub. If there is none, the stub is <i>provisional</i>, and the most trusted of the
   * other records apply, because the stub may be the only copy of an edit.
   */
  public List<PurgeIndex.Listing> recordsOf(Block stub, StubKey key) {
    List<PurgeIndex.Listing> records = listings(stub, key);
    if (records.size() > 1 && !records.get(0).isApplied()) {
      List<PurgeIndex.Listing> all = List.copyOf(records);
      // A removed device lacks the key of a later record, and keeps the rows that it can read.
      if (all.stream()
          .anyMatch(
              one ->
                  isReadable(stub, key, one) && trustIn(stub, key, one, all) != StubTrust.NONE)) {
        records.removeIf(one -> !isReadable(stub, key, one));
      }
      StubTrust best = trustIn(stub, key, records, all);
      records.removeIf(one -> trustIn(stub, key, one, all) != best);
    }
    return records;
  }

  private boolean isReadable(Block stub, StubKey key, PurgeIndex.Listing one) {
    return one.record().open(stub, key, access::decrypt).isPresent();
  }

  private List<PurgeIndex.Listing> listings(Block stub, StubKey key) {
    if (!stub.document().equals(document)) {
      entries = purges.entries(new PurgeIndex.Target(scope, stub.document()));
      verified = null;
      document = stub.document();
    }
    List<PurgeIndex.Listing> records = purges.listing(entries, stub, key);
    boolean isApplied = records.stream().anyMatch(PurgeIndex.Listing::isApplied);
    records.removeIf(
        one ->
            isApplied
                ? !one.isApplied()
                : !one.record().isAttestation() && !access.isFromAdmin(one.record().block()));
    return records;
  }

  /** Returns the strongest reason to trust the content of a block. */
  @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
  public StubTrust trustIn(Block block) {
    if (!block.isStub() || access == ScopeAccess.PUBLIC) {
      return StubTrust.ADMIN;
    }
    StubKey key = StubKey.of(block);
    List<PurgeIndex.Listing> all = listings(block, key);
    return trustIn(block, key, all, all);
  }

  private StubTrust trustIn(
      Block stub, StubKey key, List<PurgeIndex.Listing> records, List<PurgeIndex.Listing> all) {
    return records.stream()
        .map(one -> trustIn(stub, key, one, all))
        .min(Comparator.naturalOrder())
        .orElse(StubTrust.ADMIN); // A stub without a record has no ops.
  }

  /**
   * A verified row counts until this device has attested the row, so that the document does not
   * change between the revocation and the attestation.
   */
  private StubTrust trustIn(
      Block stub, StubKey key, PurgeIndex.Listing one, List<PurgeIndex.Listing> all) {
    PurgeRecord record = one.record();
    StubTrust trust =
        access.trustIn(record.block(), stub, () -> record.open(stub, key, access::decrypt));
    if (trust != StubTrust.NONE) {
      return trust;
    }
    if (verified == null) {
      verified = purges.verifiedRows(new PurgeIndex.Target(scope, stub.document()));
      mayWrite = access.mayWrite();
    }
    return mayWrite
            && verified.contains(record, key)
            && all.stream().noneMatch(this::isLocalAttestation)
        ? StubTrust.LOCAL
        : StubTrust.NONE;
  }

  private boolean isLocalAttestation(PurgeIndex.Listing one) {
    Block block = one.record().block();
    return one.record().isAttestation() && access.isLocalAuthor(block.author());
  }

  /** Returns true if a block is a stub that no applied record lists. */
  public boolean isProvisional(Block block) {
    return block.isStub()
        && recordsOf(block, StubKey.of(block)).stream().noneMatch(PurgeIndex.Listing::isApplied);
  }

  /**
   * Returns true for a stub of a revoked purge whose content nobody attests who may write that
   * content. Such a stub has no effect.
   */
  public boolean isRevokedStub(Block block) {
    return trustIn(block) == StubTrust.NONE;
  }

  /**
   * Returns the author of a record that determines the content of a stub. A purge precedes an
   * attestation.
   */
  public Optional<AuthorId> purgerOf(Block block) {
    return block.isStub()
        ? recordsOf(block, StubKey.of(block)).stream()
            .map(PurgeIndex.Listing::record)
            .sorted(Comparator.comparing(PurgeRecord::isAttestation))
            .map(record -> record.block().author())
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
