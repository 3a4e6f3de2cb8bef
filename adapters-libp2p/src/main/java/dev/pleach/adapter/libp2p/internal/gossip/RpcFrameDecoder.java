package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.bytes.ByteQueue;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a stream of length-prefixed RPCs ({@code LP(RPC)}) into RPCs. An RPC that is too long is
 * skipped without being buffered, because other implementations allow larger RPCs and the following
 * RPCs are still useful.
 */
final class RpcFrameDecoder {
  /** The maximum size of an RPC that is decoded. go-libp2p has the same limit. */
  static final int BYTES_MAX = 1024 * 1024;

  private static final int PREFIX_BYTES_MAX = 9;

  private final ByteQueue body = new ByteQueue();
  private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES_MAX);
  private long remainingBytes;
  private boolean isBuffered;

  /** Adds received bytes and returns the RPCs that are now complete. Empty RPCs are omitted. */
  List<Rpc> add(ByteBuffer bytes) throws WireFault {
    List<Rpc> complete = new ArrayList<>();
    while (bytes.hasRemaining()) {
      if (remainingBytes == 0) {
        readPrefix(bytes);
      } else {
        readBody(bytes);
        if (remainingBytes == 0 && isBuffered) {
          complete.add(Rpc.decode(body.take((int) body.size())));
        }
      }
    }
    return complete;
  }

  private void readPrefix(ByteBuffer bytes) throws WireFault {
    prefix.put(bytes.get());
    long length = Varint.tryRead(prefix.duplicate().flip());
    if (length != Varint.INCOMPLETE) {
      prefix.clear();
      remainingBytes = length;
      isBuffered = length <= BYTES_MAX;
    }
  }

  private void readBody(ByteBuffer bytes) {
    int size = (int) Math.min(remainingBytes, bytes.remaining());
    if (isBuffered) {
      body.add(bytes.slice().limit(size));
    }
    bytes.position(bytes.position() + size);
    remainingBytes -= size;
  }
}
