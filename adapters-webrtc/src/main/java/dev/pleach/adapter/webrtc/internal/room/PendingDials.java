package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks the pending dials for each peer, and the rooms that were joined only for those dials.
 * Confined to the event loop.
 */
final class PendingDials {
  private static final int TRIED_MAX = 8;

  private final RoomTracker rooms;
  private final Map<PeerId, PeerDials> byPeer = new HashMap<>();

  PendingDials(RoomTracker rooms) {
    this.rooms = rooms;
  }

  /** The pending dials to one peer. */
  final class PeerDials {
    private final List<CompletableFuture<PeerId>> results = new ArrayList<>();
    private final List<String> temporaryRooms = new ArrayList<>();
    private final Set<RoomTracker.Presence> tried = new HashSet<>();

    void add(CompletableFuture<PeerId> result) {
      results.add(result);
    }

    /**
     * Joins a room for the duration of the dial. Returns false if the limit on rooms is reached.
     */
    boolean enter(String room) {
      return rooms.enter(room) && temporaryRooms.add(room);
    }

    /**
     * Records a route on which an offer was not answered. Returns false if too many routes have
     * been tried.
     */
    boolean tried(RoomTracker.Presence presence) {
      return tried.size() < TRIED_MAX && tried.add(presence);
    }

    Set<RoomTracker.Presence> tried() {
      return tried;
    }

    void complete(PeerId peer) {
      results.forEach(result -> result.complete(peer));
    }

    void leaveRooms() {
      temporaryRooms.forEach(rooms::leave);
    }
  }

  /** Returns the pending dials to a peer, and creates an empty entry if there is none. */
  PeerDials forPeer(PeerId peer) {
    return byPeer.computeIfAbsent(peer, _ -> new PeerDials());
  }

  boolean isAwaited(PeerId peer) {
    return byPeer.containsKey(peer);
  }

  boolean isCurrent(PeerId peer, PeerDials pending) {
    return byPeer.get(peer) == pending;
  }

  /** Removes and returns the pending dials to a peer, so that the caller can complete them. */
  Optional<PeerDials> remove(PeerId peer) {
    return Optional.ofNullable(byPeer.remove(peer));
  }

  void fail(PeerId peer, String reason) {
    remove(peer)
        .ifPresent(
            pending -> {
              pending.results.forEach(
                  result -> result.completeExceptionally(new TransportException(reason)));
              pending.leaveRooms();
            });
  }

  void failAll(String reason) {
    List.copyOf(byPeer.keySet()).forEach(peer -> fail(peer, reason));
  }
}
