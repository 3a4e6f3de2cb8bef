package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends and receives gossip RPCs on one link. This node writes to a stream that it opens, and reads
 * from a second stream that the peer opens. If either stream ends, gossip with the peer ends, but
 * the link stays open.
 *
 * <p>{@link #send} may be called from any thread. All other methods must be called on the thread of
 * the link.
 */
final class GossipConnection {
  /** The number of unsent bytes above which messages are dropped. */
  static final int UNSENT_BYTES_HIGH = 4 * 1024 * 1024;

  /**
   * The number of unsent bytes above which gossip with the peer ends, because the peer does not
   * read.
   */
  static final int UNSENT_BYTES_MAX = 8 * 1024 * 1024;

  /** Receives the events of a gossip connection, on the thread of its link. */
  interface Owner {
    /** Handles RPCs from the peer. The owner must run the task after it has processed the RPCs. */
    void onRpcsReceived(GossipConnection from, List<Rpc> rpcs, Runnable onProcessed);

    void ended(GossipConnection connection);
  }

  private final Link link;
  private final Owner owner;
  private final Neighbour neighbour;
  private final Queue<byte[]> unsent = new ConcurrentLinkedQueue<>();
  private final AtomicLong unsentBytes = new AtomicLong();
  private boolean isStreamRequested;
  private Optional<RpcWriter> writer = Optional.empty();
  private boolean hasEnded;

  GossipConnection(Link link, Owner owner) {
    this.link = link;
    this.owner = owner;
    this.neighbour = new Neighbour(link.remote(), link.isDialer());
  }

  Link link() {
    return link;
  }

  Neighbour neighbour() {
    return neighbour;
  }

  /** Opens the outbound stream, unless it has been requested already. */
  void openOutboundStream() {
    if (!isStreamRequested) {
      isStreamRequested = true;
      if (!link.open(GossipBroadcaster.PROTOCOLS, false, RpcWriter::new)) {
        end();
      }
    }
  }

  /** Returns the handler for the stream that the peer has opened. */
  StreamHandler acceptInboundStream(MuxedStream stream) {
    return new RpcReader(stream);
  }

  /**
   * Queues an RPC. Returns false if the RPC is dropped, which {@link Rpc#mayBeLost} allows for some
   * RPCs.
   */
  boolean send(Rpc rpc) {
    byte[] bytes = Varint.prefixed(rpc.encode());
    long waiting = unsentBytes.get() + bytes.length;
    if (waiting > UNSENT_BYTES_HIGH && rpc.mayBeLost()) {
      return false;
    }
    if (waiting > UNSENT_BYTES_MAX) {
      link.execute(this::end);
      return true;
    }
    unsentBytes.addAndGet(bytes.length);
    unsent.add(bytes);
    link.execute(() -> writer.ifPresent(RpcWriter::sendQueued));
    return true;
  }

  private void end() {
    if (!hasEnded) {
      hasEnded = true;
      writer.ifPresent(open -> open.stream.reset());
      unsent.clear();
      owner.ended(this);
    }
  }

  /** Writes the queued RPCs to the outbound stream. */
  private final class RpcWriter implements StreamHandler {
    private final MuxedStream stream;
    private boolean isWritable = true;

    RpcWriter(MuxedStream stream) {
      this.stream = stream;
    }

    @Override
    public void opened() {
      writer = Optional.of(this);
      sendQueued();
    }

    void sendQueued() {
      byte[] next = isWritable ? unsent.poll() : null;
      while (next != null) {
        unsentBytes.addAndGet(-next.length);
        isWritable = stream.write(ByteBuffer.wrap(next));
        next = isWritable ? unsent.poll() : null;
      }
    }

    @Override
    public void writable() {
      isWritable = true;
      sendQueued();
    }

    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      throw WireFault.malformed("gossip: received data on the outbound stream");
    }

    @Override
    public void remoteClosed() {
      end();
    }

    @Override
    public void ended(String reason) {
      end();
    }

    @Override
    public boolean keepsLinkOpen() {
      return false;
    }
  }

  /** Reads RPCs from the inbound stream. */
  private final class RpcReader implements StreamHandler {
    private final MuxedStream stream;
    private final RpcFrameDecoder frames = new RpcFrameDecoder();

    RpcReader(MuxedStream stream) {
      this.stream = stream;
    }

    @Override
    public void opened() {
      openOutboundStream();
    }

    /**
     * Decodes received bytes. The bytes count against the peer's window until their RPCs have been
     * processed.
     */
    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      int size = bytes.remaining();
      List<Rpc> rpcs = frames.add(bytes);
      if (rpcs.isEmpty()) {
        stream.consumed(size);
      } else {
        owner.onRpcsReceived(
            GossipConnection.this, rpcs, () -> link.execute(() -> stream.consumed(size)));
      }
    }

    @Override
    public void remoteClosed() {
      stream.closeWrite();
      end();
    }

    @Override
    public void ended(String reason) {
      end();
    }

    @Override
    public boolean keepsLinkOpen() {
      return false;
    }
  }
}
