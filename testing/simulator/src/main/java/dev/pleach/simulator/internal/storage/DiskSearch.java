package dev.pleach.simulator.internal.storage;

import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.internal.Purges;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Searches the stored and the decompressed bytes of a disk (docs/spec/store-format.md). */
public final class DiskSearch {
  private static final int CHECKPOINT_HEADER_BYTES = 4;
  private static final int SNAPSHOT_HEADER_BYTES = 40;

  private DiskSearch() {}

  /** Returns true if a block, a row or a record contains a sequence of bytes. */
  public static boolean contains(DiskContents disk, byte[] part) {
    String wanted = new String(part, StandardCharsets.ISO_8859_1);
    return Stream.of(
            rows(disk),
            blocks(disk),
            inflateRows(disk.rows("checkpoint"), CHECKPOINT_HEADER_BYTES),
            inflateRows(disk.rows("shown"), SNAPSHOT_HEADER_BYTES))
        .flatMap(Function.identity())
        .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(wanted));
  }

  private static Stream<byte[]> rows(DiskContents disk) {
    return Stream.concat(List.copyOf(disk.indexes.values()).stream(), Stream.of(disk.states))
        .flatMap(table -> Stream.concat(table.keySet().stream(), table.values().stream()));
  }

  /**
   * Reads the packs and the individual records too, because {@link DiskContents#allBlocks} omits a
   * copy that remains after its block was dropped or replaced by a stub.
   */
  private static Stream<byte[]> blocks(DiskContents disk) {
    NavigableMap<byte[], byte[]> packs = disk.rows(DiskContents.PACK);
    return Stream.of(
            disk.allBlocks.values().stream(),
            disk.blocks.values().stream(),
            packs.keySet().stream().flatMap(key -> DiskContents.packedBlocks(packs, key).stream()))
        .flatMap(Function.identity())
        .map(SignedBlock::block)
        .flatMap(block -> Stream.of(block.bytes(), Purges.plainContentsOf(block)));
  }

  /** Joins and inflates the values of a table whose keys end with the number of a part. */
  private static Stream<byte[]> inflateRows(Map<byte[], byte[]> rows, int headerBytes) {
    Map<byte[], ByteArrayOutputStream> values = new TreeMap<>(Arrays::compareUnsigned);
    rows.forEach(
        (key, part) ->
            values
                .computeIfAbsent(
                    Arrays.copyOf(key, key.length - 1), _ -> new ByteArrayOutputStream())
                .writeBytes(part));
    return values.values().stream()
        .filter(value -> value.size() > headerBytes)
        .map(value -> inflate(value.toByteArray(), headerBytes));
  }

  /** Inflates as much as possible, because a partly deleted value still reveals its start. */
  private static byte[] inflate(byte[] value, int offset) {
    ByteArrayOutputStream inflated = new ByteArrayOutputStream();
    byte[] buffer = new byte[8_192];
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(value, offset, value.length - offset);
      for (int count = inflater.inflate(buffer); count > 0; count = inflater.inflate(buffer)) {
        inflated.write(buffer, 0, count);
      }
    } catch (DataFormatException _) {
      inflated.write(buffer, 0, (int) inflater.getBytesWritten() - inflated.size());
    } finally {
      inflater.end();
    }
    return inflated.toByteArray();
  }
}
