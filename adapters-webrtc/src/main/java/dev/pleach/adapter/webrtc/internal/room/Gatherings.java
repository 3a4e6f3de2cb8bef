package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.adapter.webrtc.internal.address.RoomAddress;
import dev.pleach.adapter.webrtc.internal.lane.TransportLoop;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.support.Lane;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements peer discovery by mapping each topic to a signalling room. Joining a topic joins its
 * room.
 */
final class Gatherings implements PeerDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(Gatherings.class);

  private final Rooms rooms;
  private final TransportLoop loop;
  private final int patienceMillis;
  private final List<Gathered> all = new CopyOnWriteArrayList<>();

  /**
   * Creates a discovery service that uses the given rooms.
   *
   * @param patienceMillis the time that a server has to admit this node before the room is reported
   *     as unreachable
   */
  Gatherings(Rooms rooms, TransportLoop loop, int patienceMillis) {
    this.rooms = rooms;
    this.loop = loop;
    this.patienceMillis = patienceMillis;
  }

  @Override
  public Gathering join(Topic topic, Listener listener) {
    Gathered gathered = new Gathered(RoomAddress.roomOf(topic), listener);
    loop.execute(gathered::enter);
    return gathered;
  }

  void came(String room, PeerId peer) {
    all.forEach(one -> one.in(room, () -> one.found(peer)));
  }

  void left(String room, PeerId peer) {
    all.forEach(one -> one.in(room, () -> one.lost(peer)));
  }

  void reachable(String room, boolean isReachable, String reason) {
    all.forEach(one -> one.in(room, () -> one.reachable(isReachable, reason)));
  }

  void close() {
    all.forEach(Gathered::close);
  }

  /**
   * The registration of one listener for one topic. Confined to the event loop, except for {@link
   * #close}.
   */
  private final class Gathered implements Gathering {
    private final String room;
    private final Listener listener;
    private final Lane lane;
    private final Set<PeerId> known = new HashSet<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private boolean entered;

    /** True once the listener has been notified of whether the room is reachable. */
    private boolean isSaid;

    Gathered(String room, Listener listener) {
      this.room = room;
      this.listener = listener;
      this.lane =
          new Lane(loop.listeners(), e -> LOG.error("a listener of room {} failed", room, e));
    }

    void enter() {
      if (closed.get()) {
        return;
      }
      entered = rooms.enter(room);
      all.add(this);
      if (!entered) {
        reachable(false, "we are in too many rooms");
        return;
      }
      if (rooms.isPending(room)) {
        loop.after(patienceMillis, this::sayIfUnsaid);
      } else {
        sayIfUnsaid();
      }
      rooms.peers(room).forEach(this::found);
    }

    private void sayIfUnsaid() {
      if (!isSaid) {
        boolean isReachable = rooms.isReachable(room);
        reachable(isReachable, isReachable ? "" : rooms.reason(room));
      }
    }

    void in(String where, Runnable task) {
      if (room.equals(where)) {
        task.run();
      }
    }

    void found(PeerId peer) {
      if (known.add(peer)) {
        PeerAddress address = new RoomAddress(room, Optional.of(peer)).toPeerAddress();
        tell(() -> listener.found(peer, address));
      }
    }

    void lost(PeerId peer) {
      if (known.remove(peer)) {
        tell(() -> listener.lost(peer));
      }
    }

    void reachable(boolean isReachable, String reason) {
      isSaid = true;
      tell(() -> listener.reachable(isReachable, reason));
    }

    private void tell(Runnable call) {
      lane.run(
          () -> {
            if (!closed.get()) {
              call.run();
            }
          });
    }

    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        loop.execute(
            () -> {
              all.remove(this);
              if (entered) {
                rooms.leave(room);
              }
            });
      }
    }
  }
}
