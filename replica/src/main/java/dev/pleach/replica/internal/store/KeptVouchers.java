package dev.pleach.replica.internal.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Looks up the signature blocks in a store. A signature block is not part of its document yet,
 * because one of its ancestors is missing. It is stored because it is the only way to authenticate
 * earlier blocks that are part of the document (see {@link Vouchers}). Almost no store has
 * signature blocks, and lookups in a store without any are skipped. Must be used only on the engine
 * thread.
 */
public final class KeptVouchers {
  private final DocumentRows rows;
  private boolean mayBeAny;

  public KeptVouchers(DocumentRows rows) {
    this.rows = rows;
    this.mayBeAny = rows.hasVouchers();
  }

  public boolean mayBeAny() {
    return mayBeAny;
  }

  /** Returns true if a block is stored only as a signature block. */
  public boolean contains(Cid cid) {
    return mayBeAny && rows.isVoucher(cid);
  }

  /** Enables the lookups, because signature blocks are about to be written. */
  public void added() {
    mayBeAny = true;
  }

  /** Returns a finder that searches the stored signature blocks. */
  public Vouchers search(Function<Cid, Optional<SignedBlock>> blocks) {
    return new Vouchers(
        block ->
            mayBeAny
                ? rows.vouchersAbove(block.cid()).stream()
                    .flatMap(cid -> blocks.apply(cid).stream())
                : Stream.empty());
  }
}
