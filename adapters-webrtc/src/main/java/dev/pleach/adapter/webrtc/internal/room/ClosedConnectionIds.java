package dev.pleach.adapter.webrtc.internal.room;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Remembers the ids of closed connections, so that a late or replayed offer with such an id cannot
 * disturb a newer connection. The oldest ids are evicted. Confined to the event loop.
 */
public final class ClosedConnectionIds {
  public static final int IDS_MAX = 1_024;

  private final Set<String> ids = new LinkedHashSet<>();

  public void add(String id) {
    ids.remove(id);
    ids.add(id);
    if (ids.size() > IDS_MAX) {
      Iterator<String> oldest = ids.iterator();
      oldest.next();
      oldest.remove();
    }
  }

  public boolean contains(String id) {
    return ids.contains(id);
  }
}
