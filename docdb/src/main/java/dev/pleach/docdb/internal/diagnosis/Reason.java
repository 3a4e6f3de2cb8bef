package dev.pleach.docdb.internal.diagnosis;

import dev.pleach.docdb.Diagnosis.State;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.WriteFinding;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The reason of a write in the report. docs/reference/diagnosis.md lists the codes.
 *
 * @param remedy an explanation and a remedy
 */
record Reason(State state, String code, String remedy) {
  static final Reason DROPPED =
      new Reason(
          State.HIDDEN,
          "collection_dropped",
          "A device has dropped the collection, but this device still stores its documents. Call restoreCollection to get the documents back, or evict the collection.");

  static final Reason NO_NETWORK =
      new Reason(
          State.UNSENT,
          "no_network",
          "No other device has confirmed the write. This instance has no network or remote storage, for example because only its data folder was opened. Start the application, and sync.");

  private static final Set<SyncReason> REFUSALS =
      EnumSet.of(
          SyncReason.REMOVED,
          SyncReason.INVITE_EXPIRED,
          SyncReason.INVITE_USED,
          SyncReason.QUOTA,
          SyncReason.BLOCKED);

  private static final Set<SyncReason> MISSING_CONNECTIONS =
      EnumSet.of(SyncReason.OFFLINE, SyncReason.NO_ROUTE, SyncReason.RELAY_NEEDED);

  /** Returns the reason why a database does not sync, which is also that of its unsent writes. */
  static Reason of(SyncReason reason, boolean hasNetwork) {
    return !hasNetwork && MISSING_CONNECTIONS.contains(reason)
        ? NO_NETWORK
        : new Reason(
            REFUSALS.contains(reason) ? State.REFUSED : State.UNSENT,
            code(reason),
            reason.remedy());
  }

  static Reason of(WriteFinding finding, boolean hasNetwork) {
    return finding
        .obstacle()
        .map(obstacle -> of(obstacle, hasNetwork))
        .orElseGet(() -> of(finding.cause()));
  }

  private static Reason of(WriteFinding.Cause cause) {
    return switch (cause) {
      case UNSENT ->
          new Reason(
              State.UNSENT,
              "sending",
              "A peer or a remote storage is reachable, but has not confirmed the write yet. Stay connected, or call sync.");
      case UNSENT_ATTACHMENT ->
          new Reason(
              State.UNSENT,
              "attachment_not_fetched",
              "No other device has downloaded the attachment. Devices download attachments on demand, so host the database, or give one device the option keepsAttachments.");
      case IN_FOLDER ->
          new Reason(
              State.UNSENT,
              "folder_not_read",
              "The write is in the sync folder, but no other device has read the folder. Check the cloud drive's program, and sync another device through the folder. If the folder alone is a safe copy, append ?saved=written to its address.");
      case AWAITS_TRANSACTION ->
          new Reason(
              State.WAITING,
              "transaction_incomplete",
              "The write is part of a transaction or of a large write, and is invisible until the other parts arrive. Sync with the author's device, or with a device that has all parts. A transaction waits for up to a day, but a large write waits without a limit. If the author's device is lost, remove that device from the private database, or copy the document to a new _id and erase the original.");
      case AWAITS_ANCESTORS ->
          new Reason(
              State.WAITING,
              "earlier_writes_missing",
              "A received write depends on earlier writes that have not arrived. Stay connected, or sync with the author's device.");
      case MISSING_KEY ->
          new Reason(State.WAITING, code(SyncReason.MISSING_KEY), SyncReason.MISSING_KEY.remedy());
      case SPLIT ->
          new Reason(
              State.SPLIT,
              "transaction_split",
              "The document shows one part of a transaction, and another part is missing. Sync with the author's device. If the author may no longer write, ask an admin to call acceptWrites.");
      case OWN_REVOKED ->
          new Reason(
              State.REFUSED,
              code(SyncReason.WRITES_REVOKED),
              "This device lost its write access before an admin received the write, so only this device shows the write. Export the write, or ask an admin to call acceptWrites.");
      case REVOKED ->
          new Reason(
              State.HIDDEN,
              "author_revoked",
              "The author was removed or lost its write access before the deciding admin received the write. An admin can restore the write with acceptWrites.");
      case REVOKED_PURGE ->
          new Reason(
              State.HIDDEN,
              "purge_revoked",
              "The write exists only in a purge whose admin was removed. Sync with a device that has the original write, or ask an admin to call acceptWrites for the purging member.");
      case RULE_VIOLATED ->
          new Reason(
              State.HIDDEN,
              "rule_violated",
              "A rule of the collection or the application's write rule rejects the write. Let a permitted member repeat the write. If the author was demoted meanwhile, an admin can call acceptWrites.");
      case CORRUPT ->
          new Reason(
              State.HIDDEN,
              "document_damaged",
              "The stored document is corrupt. Sync with a device that has the document, or restore a backup, and check the disk.");
    };
  }

  /** Returns a copy with a further sentence. */
  Reason withDetail(String sentence) {
    return new Reason(state, code, remedy + " " + sentence);
  }

  static String code(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
