package dev.pleach.test.model;

import dev.pleach.docdb.Attachment;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the attachments that an undo has restored, although the device that added them had not
 * referenced them for a day. docs/how-to/history-and-undo.md allows that a purge deletes their
 * bytes.
 */
final class AttachmentExpiry {
  private final Map<Attachment, String> authors = new HashMap<>();
  private final Map<Attachment, Duration> unreferencedSince = new HashMap<>();
  private final Set<Attachment> expired = new HashSet<>();
  private final Set<Attachment> restored = new HashSet<>();
  private final Set<Attachment> discarded = new HashSet<>();

  /**
   * Records that a device has discarded its data, which may include the only copy of its
   * attachments.
   */
  void onDiscarded(String device) {
    authors.keySet().stream()
        .filter(one -> authors.get(one).equals(device))
        .forEach(discarded::add);
  }

  void onAdded(String device, Attachment attachment) {
    authors.put(attachment, device);
  }

  void onRestored(Attachment attachment) {
    restored.add(attachment);
  }

  /** Records which attachments the documents of a device reference at a time. */
  void observe(String device, Set<Attachment> referenced, Duration now) {
    authors.forEach(
        (attachment, author) -> {
          if (!author.equals(device)) {
            return;
          }
          if (referenced.contains(attachment)) {
            unreferencedSince.remove(attachment);
          } else if (now.minus(unreferencedSince.computeIfAbsent(attachment, any -> now)).toDays()
              > 0) {
            expired.add(attachment);
          }
        });
  }

  boolean mayBeDeleted(Attachment attachment, boolean hasPurges) {
    return Exemption.ONLY_COPY.covers(discarded.contains(attachment))
        || Exemption.ATTACHMENT.covers(
            hasPurges && restored.contains(attachment) && expired.contains(attachment));
  }
}
