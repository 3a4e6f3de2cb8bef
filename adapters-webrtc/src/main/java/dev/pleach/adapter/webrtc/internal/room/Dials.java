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
final class Dials {
  private static final int TRIED_MAX = 8;

  private final Rooms rooms;
  private final Map<PeerId, Waiting> all = new HashMap<>();

  Dials(Rooms rooms) {
    this.rooms = rooms;
  }

  /** The pending dials to one peer. */
  final class Waiting {
    private final List<CompletableFuture<PeerId>> results = new ArrayList<>();
    private final List<String> guestRooms = new ArrayList<>();
    private final Set<Rooms.Presence> tried = new HashSet<>();

    void add(CompletableFuture<PeerId> result) {
      results.add(result);
    }

    /**
     * Joins a room for the duration of the dial. Returns false if the limit on rooms is reached.
     */
    boolean enter(String room) {
      return rooms.enter(room) && guestRooms.add(room);
    }

    /**
     * Records a route on which an offer was not answered. Returns false if too many routes have
     * been tried.
     */
    boolean tried(Rooms.Presence presence) {
      return tried.size() < TRIED_MAX && tried.add(presence);
    }

    Set<Rooms.Presence> tried() {
      return tried;
    }

    void complete(PeerId peer) {
      results.forEach(result -> result.complete(peer));
    }

    void leaveRooms() {
      guestRooms.forEach(rooms::leave);
    }
  }

  /** Returns the pending dials to a peer, and creates an empty entry if there is none. */
  Waiting of(PeerId peer) {
    return all.computeIfAbsent(peer, key -> new Waiting());
  }

  boolean isAwaited(PeerId peer) {
    return all.containsKey(peer);
  }

  boolean isStill(PeerId peer, Waiting waiting) {
    return all.get(peer) == waiting;
  }

  /** Removes and returns the pending dials to a peer, so that the caller can complete them. */
  Optional<Waiting> end(PeerId peer) {
    return Optional.ofNullable(all.remove(peer));
  }

  void fail(PeerId peer, String reason) {
    end(peer)
        .ifPresent(
            waiting -> {
              waiting.results.forEach(
                  result -> result.completeExceptionally(new TransportException(reason)));
              waiting.leaveRooms();
            });
  }

  void failAll(String reason) {
    List.copyOf(all.keySet()).forEach(peer -> fail(peer, reason));
  }
}
