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
final class MessageMemory {
  /**
   * The maximum number of cached ids, regardless of their age. A message propagates for only a few
   * seconds.
   */
  static final int IDS_MAX = 32_768;

  /** The number of heartbeats for which a message can be requested. */
  static final int KEPT_BEATS = 5;

  /**
   * The number of heartbeats at which a message is offered. A request in response to the last offer
   * still finds the message.
   */
  static final int OFFERED_BEATS = 3;

  /** The maximum total size of the cached messages. The oldest messages are evicted first. */
  static final int KEPT_BYTES_MAX = 8 * 1024 * 1024;

  private record Kept(MessageId id, String topic, byte[] encoded, long beat) {}

  private final Set<MessageId> ids = new LinkedHashSet<>();
  private final Map<MessageId, Kept> kept = new LinkedHashMap<>();
  private long keptBytes;
  private long beat;

  boolean knows(MessageId id) {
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
    kept.put(id, new Kept(id, topic, encoded, beat));
    keptBytes += encoded.length;
    forgetOldest();
  }

  /** Advances to the next heartbeat and evicts expired messages. */
  void beat() {
    beat++;
    forgetOldest();
  }

  private void forgetOldest() {
    Iterator<Kept> oldest = kept.values().iterator();
    while (oldest.hasNext()) {
      Kept next = oldest.next();
      if (keptBytes <= KEPT_BYTES_MAX && beat - next.beat < KEPT_BEATS) {
        return;
      }
      keptBytes -= next.encoded.length;
      oldest.remove();
    }
  }

  Optional<byte[]> find(MessageId id) {
    return Optional.ofNullable(kept.get(id)).map(Kept::encoded);
  }

  /** Returns the ids of the messages to offer at this heartbeat, by topic. */
  Map<String, List<MessageId>> offers() {
    Map<String, List<MessageId>> offers = new LinkedHashMap<>();
    for (Kept message : kept.values()) {
      if (beat - message.beat < OFFERED_BEATS) {
        offers.computeIfAbsent(message.topic, topic -> new ArrayList<>()).add(message.id);
      }
    }
    return offers;
  }
}
