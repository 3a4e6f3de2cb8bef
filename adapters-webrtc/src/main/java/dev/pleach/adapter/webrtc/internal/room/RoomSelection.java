package dev.pleach.adapter.webrtc.internal.room;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts the references to rooms, and selects the rooms to join within the limit. The rooms that
 * the application has named take precedence over the rooms of databases, so that a device with many
 * databases does not lose its topics. Not thread-safe.
 */
final class RoomSelection {
  private final int roomsMax;
  private final Map<String, Integer> named = new LinkedHashMap<>();
  private final Map<String, Integer> ofDatabases = new LinkedHashMap<>();

  RoomSelection(int roomsMax) {
    this.roomsMax = roomsMax;
  }

  /** Adds a reference to a room. Returns false if named rooms alone would exceed the limit. */
  boolean add(String room, boolean isOfDatabase) {
    if (!isOfDatabase && !named.containsKey(room) && named.size() >= roomsMax) {
      return false;
    }
    (isOfDatabase ? ofDatabases : named).merge(room, 1, Integer::sum);
    return true;
  }

  /** Removes a reference that {@link #add} has accepted. */
  void remove(String room, boolean isOfDatabase) {
    Map<String, Integer> counts = isOfDatabase ? ofDatabases : named;
    if (counts.merge(room, -1, Integer::sum) == 0) {
      counts.remove(room);
    }
  }

  boolean isOfDatabase(String room) {
    return ofDatabases.containsKey(room);
  }

  /**
   * Returns the named rooms, followed by as many rooms of databases as the limit allows. The rooms
   * that were added last are preferred, because the application has opened their databases last.
   */
  Set<String> selected() {
    Set<String> rooms = new LinkedHashSet<>(named.keySet());
    List<String> others = ofDatabases.keySet().stream().filter(r -> !rooms.contains(r)).toList();
    int omitted = Math.max(0, rooms.size() + others.size() - roomsMax);
    rooms.addAll(others.subList(omitted, others.size()));
    return rooms;
  }
}
