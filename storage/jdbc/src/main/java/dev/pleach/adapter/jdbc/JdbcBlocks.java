package dev.pleach.adapter.jdbc;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.BlockStore;
import dev.pleach.port.StoredBlock;
import dev.pleach.port.support.internal.StoreTables;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads blocks from the {@code blocks} table. */
record JdbcBlocks(RowReader reader) implements BlockStore {
  @Override
  public Optional<SignedBlock> get(Cid cid) {
    if (!cid.isBlock()) {
      return Optional.empty();
    }
    return reader
        .get(
            Layout.BLOCKS,
            "value, signature",
            cid.digest().bytes(),
            () -> "block " + cid,
            row -> stored(cid, row))
        .map(stored -> new SignedBlock(StoreTables.block(cid, stored.bytes()), stored.signature()));
  }

  @Override
  public boolean contains(Cid cid) {
    return cid.isBlock()
        && reader
            .get(Layout.BLOCKS, "1", cid.digest().bytes(), () -> "block " + cid, _ -> true)
            .isPresent();
  }

  @Override
  public void forEach(Consumer<? super StoredBlock> visitor) {
    reader.scanAll(
        Layout.BLOCKS,
        "value, signature, key",
        () -> "a block",
        row -> {
          visitor.accept(stored(Cid.ofBlock(Digest.of(row.getBytes(3))), row));
          return true;
        });
  }

  private static StoredBlock stored(Cid cid, ResultSet row) throws SQLException {
    return new StoredBlock(
        cid, row.getBytes(1), Optional.ofNullable(row.getBytes(2)).map(Signature::of));
  }
}
