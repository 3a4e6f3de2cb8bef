package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.MalformedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A content object that lists the files of unsent attachments. A sync tool copies files in any
 * order, so reading a log does not prove that these files have left the writer's device.
 *
 * <p>The layout is the hash of the previous list or zeros (32), the number of attachments (4), the
 * id of each attachment whose last chunk is in this list (32), and for each chunk its hash (32) and
 * length (4).
 */
record ChunkList(Optional<Digest> previous, List<Digest> attachments, Map<Digest, Integer> chunks) {
  /** Keeps a list well below the maximum size of a content object. */
  static final int CHUNKS_MAX = 8_192;

  private static final int ID_BYTES = 32;
  private static final Digest NO_LIST = Digest.of(new byte[ID_BYTES]);

  byte[] toBytes() {
    ByteBuffer out =
        ByteBuffer.allocate(
            (1 + attachments.size()) * ID_BYTES
                + Integer.BYTES
                + chunks.size() * (ID_BYTES + Integer.BYTES));
    out.put(previous.orElse(NO_LIST).bytes()).putInt(attachments.size());
    attachments.forEach(id -> out.put(id.bytes()));
    chunks.forEach((hash, length) -> out.put(hash.bytes()).putInt(length));
    return out.array();
  }

  /** Returns empty if the object is missing or malformed. */
  static Optional<ChunkList> read(ScopeFolder folder, Digest name) {
    try {
      return folder
          .storage()
          .contents()
          .get(name)
          .map(bytes -> read(ByteBuffer.wrap(folder.cipher().decrypt(bytes))));
    } catch (MalformedException | BufferUnderflowException _) {
      return Optional.empty();
    }
  }

  private static ChunkList read(ByteBuffer in) {
    Optional<Digest> previous = Optional.of(readId(in)).filter(id -> !id.equals(NO_LIST));
    List<Digest> attachments = new ArrayList<>();
    for (int count = in.getInt(); count > 0; count--) {
      attachments.add(readId(in));
    }
    Map<Digest, Integer> chunks = new LinkedHashMap<>();
    while (in.hasRemaining()) {
      chunks.put(readId(in), in.getInt());
    }
    return new ChunkList(previous, attachments, chunks);
  }

  private static Digest readId(ByteBuffer in) {
    byte[] id = new byte[ID_BYTES];
    in.get(id);
    return Digest.of(id);
  }
}
