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
 * Finds attachments by the bytes that they begin with in DAG-CBOR, wherever they stand and without
 * reading all else.
 */
public final class AttachmentFinder implements ChunkSet.Finder {
  private static final byte MAP_OF_ONE = (byte) 0xa1;
  private static final byte[] NAME = DagCbor.encode(Value.of(TypedValue.ATTACHMENT));

  /** One with a media type so long that it takes more is not found, and so stays for ever. */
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

  /** Returns the value that bytes begin with; the decoder's verdict is on what follows it too. */
  private static Optional<Value> first(byte[] bytes) {
    List<Value> read = new ArrayList<>();
    var unused =
        DagCbor.decodeLenient(
            bytes, bytes.length, reader -> read.add(reader.value(Op.VALUE_NESTING_MAX)));
    return read.stream().findFirst();
  }
}
