package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import dev.pleach.adapter.libp2p.internal.stream.WireStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A link that carries gossip: on one stream, which we open, we speak; on another, which the peer
 * opens, it does. With either of them the peering ends, and the link goes on. {@link #send} may be
 * called by any thread, all else is for that of the link.
 */
final class Peering {
  /** Bytes waiting to be sent, from which on messages are dropped. */
  static final int UNSENT_BYTES_HIGH = 4 * 1024 * 1024;

  /** The same, at which the peer is given up, since it does not read. */
  static final int UNSENT_BYTES_MAX = 8 * 1024 * 1024;

  /** Told of a peering, on the thread of its link. */
  interface Owner {
    /** The peer has said something; the task is to be run when it has been dealt with. */
    void heard(Peering from, List<Rpc> said, Runnable then);

    void ended(Peering peering);
  }

  private final Link link;
  private final Owner owner;
  private final Neighbour neighbour;
  private final Queue<byte[]> unsent = new ConcurrentLinkedQueue<>();
  private final AtomicLong unsentBytes = new AtomicLong();
  private boolean isAsked;
  private Optional<Speaker> speaker = Optional.empty();
  private boolean hasEnded;

  Peering(Link link, Owner owner) {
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

  /** Opens our stream, unless that was done. */
  void speak() {
    if (!isAsked) {
      isAsked = true;
      if (!link.open(Gossip.PROTOCOLS, false, Speaker::new)) {
        end();
      }
    }
  }

  /** Takes the peer's stream. */
  StreamHandler hear(WireStream stream) {
    return new Hearer(stream);
  }

  /** Returns false if it is left out, as may be done with some. */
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
    link.execute(() -> speaker.ifPresent(Speaker::sendOn));
    return true;
  }

  private void end() {
    if (!hasEnded) {
      hasEnded = true;
      speaker.ifPresent(open -> open.stream.reset());
      unsent.clear();
      owner.ended(this);
    }
  }

  /** Our stream. */
  private final class Speaker implements StreamHandler {
    private final WireStream stream;
    private boolean isWritable = true;

    Speaker(WireStream stream) {
      this.stream = stream;
    }

    @Override
    public void opened() {
      speaker = Optional.of(this);
      sendOn();
    }

    void sendOn() {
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
      sendOn();
    }

    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      throw WireFault.malformed("gossip: an answer on the stream on which we speak");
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
    public boolean holdsLink() {
      return false;
    }
  }

  /** The peer's stream. */
  private final class Hearer implements StreamHandler {
    private final WireStream stream;
    private final RpcFrames frames = new RpcFrames();

    Hearer(WireStream stream) {
      this.stream = stream;
    }

    @Override
    public void opened() {
      speak();
    }

    /** What was heard counts against the peer's window until it has been dealt with. */
    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      int size = bytes.remaining();
      List<Rpc> said = frames.add(bytes);
      if (said.isEmpty()) {
        stream.consumed(size);
      } else {
        owner.heard(Peering.this, said, () -> link.execute(() -> stream.consumed(size)));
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
    public boolean holdsLink() {
      return false;
    }
  }
}
