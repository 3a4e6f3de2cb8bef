package dev.pleach.crdt.internal.container;

/** Detects purged content in one field of a document. */
public final class PurgedFields {
  private PurgedFields() {}

  /** Returns true if a purge has removed the key of a field, or content of one of its values. */
  public static boolean lacksContent(Container parent, String step) {
    LiveContent live = new LiveContent();
    parent.visibleSlot(step).ifPresent(slot -> slot.collectLive(live));
    if (parent instanceof MapContainer map) {
      map.unnamedSlot(step)
          .ifPresent(
              slot -> {
                live.addPurged(slot.isVisible());
                slot.collectLive(live);
              });
    }
    return live.lacksPurgedContent();
  }
}
