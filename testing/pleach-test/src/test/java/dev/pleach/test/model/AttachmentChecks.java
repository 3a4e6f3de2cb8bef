package dev.pleach.test.model;

import dev.pleach.docdb.Attachment;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks that some copy of each referenced attachment remains, regardless of its author. */
final class AttachmentChecks {
  private final Run run;

  /** The attachment that each write has set. */
  private final Map<Write, Attachment> attached = new LinkedHashMap<>();

  /** The devices that stored each attachment at the last check. */
  private final Map<Attachment, Set<String>> stored = new HashMap<>();

  /** For each attachment, the devices whose users have discarded the copy that they still store. */
  private final Map<Attachment, Set<String>> discarded = new HashMap<>();

  /** The attachments whose last copy a user has discarded. */
  private final Set<Attachment> lost = new HashSet<>();

  AttachmentChecks(Run run) {
    this.run = run;
  }

  void onAttached(Write write, Attachment photo) {
    attached.put(write, photo);
  }

  /** Records that the user is about to discard data on a device. */
  void discard(Peer peer) {
    for (Attachment photo : run.model.attachments.keySet()) {
      if (stores(peer.device, photo)) {
        stored.computeIfAbsent(photo, any -> new TreeSet<>()).add(peer.name());
        discarded.computeIfAbsent(photo, any -> new HashSet<>()).add(peer.name());
      }
    }
  }

  /** Returns true if a user has discarded the last copy of an attachment. */
  boolean isDiscarded(Attachment photo) {
    return lost.contains(photo);
  }

  void check() {
    for (Attachment photo : run.model.attachments.keySet()) {
      Set<String> now = new TreeSet<>();
      run.network.devices().stream()
          .filter(device -> stores(device, photo))
          .forEach(device -> now.add(device.name()));
      run.model.holders.computeIfAbsent(photo, any -> new HashSet<>()).addAll(now);
      Set<String> before = stored.getOrDefault(photo, Set.of());
      Set<String> discarders = discarded.computeIfAbsent(photo, any -> new HashSet<>());
      if (now.isEmpty() && !before.isEmpty() && !isInFolder(photo)) {
        onLastCopyDeleted(photo, before, !Collections.disjoint(before, discarders));
      }
      discarders.retainAll(now);
      stored.put(photo, now);
    }
  }

  private void onLastCopyDeleted(Attachment photo, Set<String> devices, boolean isOnPurpose) {
    if (Exemption.ONLY_COPY.covers(isOnPurpose)) {
      lost.add(photo);
      return;
    }
    for (Edit edit : run.ledger.edits(one -> sets(one, photo))) {
      run.check(
          !isStillReferenced(edit),
          Invariant.SAFE_TO_DELETE,
          () -> "the last copy of the attachment of " + edit + " was deleted from " + devices);
    }
  }

  private boolean sets(Edit edit, Attachment photo) {
    return edit.write.map(attached::get).filter(photo::equals).isPresent();
  }

  /** Returns true if no user has done anything that could remove the reference of an edit. */
  private boolean isStillReferenced(Edit edit) {
    Set<Edit> history = run.ledger.edits(one -> one.document.equals(edit.document));
    return run.copies.mustExist(edit)
        && history.stream().noneMatch(one -> run.rights.wasDemoted(one.author))
        && history.stream().noneMatch(one -> !edit.past.contains(one) && mayRemove(one, edit));
  }

  /** A concurrent attachment removes nothing, because the losing value of a conflict is kept. */
  private boolean mayRemove(Edit other, Edit edit) {
    return other.kind == Edit.Kind.DELETE
        || other.target.isPresent()
        || other.write.filter(run.model.replacements::contains).isPresent()
        || (other.past.contains(edit) && other.write.filter(attached::containsKey).isPresent());
  }

  private boolean stores(TestDevice device, Attachment photo) {
    return device.pleach().attachments().isLocal(photo)
        || (run.hasHost()
            && run.isPrivate()
            && device.name().startsWith("host")
            && AttachmentCopies.isHosted(device, photo));
  }

  private boolean isInFolder(Attachment photo) {
    return run.usesFolder()
        && AttachmentCopies.isInFolder(
            NetworkInspector.files(run.network, SharingActions.FOLDER), photo);
  }
}
