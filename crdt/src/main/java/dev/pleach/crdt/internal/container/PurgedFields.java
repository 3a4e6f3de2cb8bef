package dev.pleach.crdt.internal.container;

/** Detects purged content in one field of a document. */
public final class PurgedFields {
  private PurgedFields() {}

  /** Returns true if any value of a slot would contain content that a purge has removed. */
  public static boolean lacksContent(Slot slot) {
    LiveContent live = new LiveContent();
    slot.collectLive(live);
    return live.lacksPurgedContent();
  }
}
