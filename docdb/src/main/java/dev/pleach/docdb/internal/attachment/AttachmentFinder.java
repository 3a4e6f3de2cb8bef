package dev.pleach.docdb.internal.attachment;

import dev.pleach.crdt.Op;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.internal.value.TypedValue;
import dev.pleach.replica.ChunkSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Finds attachment values anywhere in DAG-CBOR data by searching for their leading bytes, without
 * decoding the rest of the data.
 */
public final class AttachmentFinder implements ChunkSet.Finder {
  private static final byte MAP_OF_ONE = (byte) 0xa1;
  private static final byte[] NAME = DagCbor.encode(Value.of(TypedValue.ATTACHMENT));

  /**
   * The maximum encoded size of an attachment value. An attachment whose media type is so long that
   * the value exceeds this size is not found, and is therefore never deleted.
   */
  private static final int VALUE_BYTES_MAX = 2_048;

  @Override
  public List<ChunkSet> in(byte[] bytes) {
    List<ChunkSet> found = new ArrayList<>();
    for (int at = 0; at + NAME.length < bytes.length; at++) {
      if (bytes[at] == MAP_OF_ONE
          && Arrays.equals(bytes, at + 1, at + 1 + NAME.length, NAME, 0, NAME.length)) {
        first(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + VALUE_BYTES_MAX)))
            .flatMap(Attachment::of)
            .ifPresent(attachment -> found.add(ApiBridge.stored(attachment).set()));
      }
    }
    return found;
  }

  /**
   * Decodes the value at the start of the bytes. The decoder's result is ignored, because the
   * decoder also rejects the bytes that follow the value.
   */
  private static Optional<Value> first(byte[] bytes) {
    List<Value> read = new ArrayList<>();
    var unused =
        DagCbor.decodeLenient(
            bytes, bytes.length, reader -> read.add(reader.value(Op.VALUE_NESTING_MAX)));
    return read.stream().findFirst();
  }
}
