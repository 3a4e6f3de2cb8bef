package dev.pleach.adapter.libp2p.internal.gossip;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Caches recent gossip messages and their ids. The ids prevent a message from being accepted twice.
 * The messages are retained for a few heartbeats, for neighbours that have missed them.
 */
final class MessageCache {
  /**
   * The maximum number of cached ids, regardless of their age. A message propagates for only a few
   * seconds.
   */
  static final int IDS_MAX = 32_768;

  /** The number of heartbeats for which a message can be requested. */
  static final int CACHED_HEARTBEATS = 5;

  /**
   * The number of heartbeats at which a message is offered. A request in response to the last offer
   * still finds the message.
   */
  static final int OFFERED_HEARTBEATS = 3;

  /** The maximum total size of the cached messages. The oldest messages are evicted first. */
  static final int CACHED_BYTES_MAX = 8 * 1024 * 1024;

  private record Entry(MessageId id, String topic, byte[] encoded, long onHeartbeat) {}

  private final Set<MessageId> ids = new LinkedHashSet<>();
  private final Map<MessageId, Entry> entries = new LinkedHashMap<>();
  private long cachedBytes;
  private long heartbeat;

  boolean hasMessages() {
    return !entries.isEmpty();
  }

  boolean contains(MessageId id) {
    return ids.contains(id);
  }

  /** Adds a message that was not in the cache. */
  void add(MessageId id, String topic, byte[] encoded) {
    ids.add(id);
    if (ids.size() > IDS_MAX) {
      Iterator<MessageId> oldest = ids.iterator();
      oldest.next();
      oldest.remove();
    }
    entries.put(id, new Entry(id, topic, encoded, heartbeat));
    cachedBytes += encoded.length;
    evictOldest();
  }

  /** Advances to the next heartbeat and evicts expired messages. */
  void onHeartbeat() {
    heartbeat++;
    evictOldest();
  }

  private void evictOldest() {
    Iterator<Entry> oldest = entries.values().iterator();
    while (oldest.hasNext()) {
      Entry next = oldest.next();
      if (cachedBytes <= CACHED_BYTES_MAX && heartbeat - next.onHeartbeat < CACHED_HEARTBEATS) {
        return;
      }
      cachedBytes -= next.encoded.length;
      oldest.remove();
    }
  }

  Optional<byte[]> find(MessageId id) {
    return Optional.ofNullable(entries.get(id)).map(Entry::encoded);
  }

  /** Returns the ids of the messages to offer at this heartbeat, by topic. */
  Map<String, List<MessageId>> offers() {
    Map<String, List<MessageId>> offers = new LinkedHashMap<>();
    for (Entry message : entries.values()) {
      if (heartbeat - message.onHeartbeat < OFFERED_HEARTBEATS) {
        offers.computeIfAbsent(message.topic, _ -> new ArrayList<>()).add(message.id);
      }
    }
    return offers;
  }
}
