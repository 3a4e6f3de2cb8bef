package dev.pleach.test.year;

import dev.pleach.docdb.Attachment;
import dev.pleach.test.TestDevice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tracks which disks contain the club's receipts. Without a host, a receipt is on few devices, so
 * the class checks that Pleach never deletes the last copy, and that "saved" means a second copy.
 */
final class ClubReceipts {
  /** The photo of one expense. */
  private static final class Receipt {
    final String book;
    final Attachment attachment;
    final Device<ClubApp> author;
    List<TestDevice> holders;
    boolean hasLostHolder;

    /** True if a holder has deleted its copy or has tried to, which needs another holder. */
    boolean wasOffered;

    /** True if the author has synced with the host, whose encrypted copies cannot be inspected. */
    boolean isHosted;

    Receipt(String book, Attachment attachment, Device<ClubApp> author) {
      this.book = book;
      this.attachment = attachment;
      this.author = author;
      holders = List.of(author.simulated);
    }

    @Override
    public String toString() {
      return Photo.of(attachment).field();
    }
  }

  private final Findings findings;
  private final Devices<ClubApp> devices;

  /** The receipts that had a copy at the last inspection. */
  private final List<Receipt> receipts = new ArrayList<>();

  /** The receipts whose only holder was just reset or restored, each with the resulting finding. */
  private final Map<Receipt, Finding> possibleLosses = new LinkedHashMap<>();

  private int added;

  ClubReceipts(Findings findings, Devices<ClubApp> devices) {
    this.findings = findings;
    this.devices = devices;
  }

  void add(String book, Attachment attachment, Device<ClubApp> author) {
    added++;
    receipts.add(new Receipt(book, attachment, author));
  }

  /** Looks at all disks, and reports the receipts whose last copy has vanished. */
  void inspect() {
    resolveLosses();
    List<TestDevice> disks = devices.all().stream().map(device -> device.simulated).toList();
    for (Receipt receipt : List.copyOf(receipts)) {
      List<TestDevice> holders = disks.stream().filter(disk -> stores(disk, receipt)).toList();
      if (holders.isEmpty() && !receipt.isHosted) {
        findings.add(Symptom.PHOTO_DESTROYED, receipt, describeDeletion(receipt));
        receipts.remove(receipt);
      }
      receipt.wasOffered |= !holders.containsAll(receipt.holders);
      receipt.holders = holders;
    }
  }

  /** Reports the receipts that are lost with a device, unless a restored backup has a copy. */
  void resolveLosses() {
    List<TestDevice> disks = devices.all().stream().map(device -> device.simulated).toList();
    possibleLosses.forEach(
        (receipt, finding) -> {
          receipt.holders = disks.stream().filter(disk -> stores(disk, receipt)).toList();
          if (receipt.holders.isEmpty()) {
            findings.add(finding);
          } else {
            receipts.add(receipt);
          }
        });
    possibleLosses.clear();
  }

  private static boolean stores(TestDevice disk, Receipt receipt) {
    return disk.isRunning()
        ? disk.pleach().attachments().isLocal(receipt.attachment)
        : receipt.holders.contains(disk);
  }

  private String describeDeletion(Receipt receipt) {
    List<Device<ClubApp>> lastHolders =
        devices.all().stream().filter(one -> receipt.holders.contains(one.simulated)).toList();
    boolean isEvicted = lastHolders.stream().anyMatch(one -> hasEvicted(one, receipt));
    String cause = isEvicted ? "by an eviction" : "by the storage limit";
    boolean wasOnAuthor = lastHolders.contains(receipt.author);
    return String.format(
        "%s, %s: %s of %s was on %s",
        cause,
        wasOnAuthor ? "on the author's device" : "which the author's device no longer had",
        receipt.book,
        receipt.author,
        receipt.holders);
  }

  private static boolean hasEvicted(Device<ClubApp> device, Receipt receipt) {
    return device.copy.evictedCollections.contains(receipt.book);
  }

  /**
   * Removes a device from the holders, before the device is reset or restored.
   *
   * @param isSaved true if the device has last shown "saved"
   */
  void beforeDataLoss(Device<ClubApp> device, boolean isSaved) {
    inspect();
    for (Receipt receipt : List.copyOf(receipts)) {
      if (receipt.holders.equals(List.of(device.simulated)) && !receipt.isHosted) {
        receipts.remove(receipt);
        receipt.holders = List.of();
        possibleLosses.put(receipt, describeLoss(receipt, device, isSaved));
      } else if (receipt.holders.contains(device.simulated)) {
        receipt.hasLostHolder = true;
        receipt.holders =
            receipt.holders.stream().filter(one -> !one.equals(device.simulated)).toList();
      }
    }
  }

  private static Finding describeLoss(Receipt receipt, Device<ClubApp> device, boolean isSaved) {
    return isSaved && receipt.author.equals(device) && !receipt.hasLostHolder
        ? new Finding(
            Symptom.SAVED_WORK_LOST,
            receipt.toString(),
            "a peer has deleted its copy of the photo of " + device)
        : new Finding(Symptom.UNSAVED_WORK_LOST, device.toString(), "the only copy of " + receipt);
  }

  /** Records that a device has had time to upload its receipts to the host. */
  void markHosted(Device<ClubApp> author) {
    receipts.stream().filter(one -> one.author.equals(author)).forEach(one -> one.isHosted = true);
  }

  /** The devices that are connected, and whether they reach the host. */
  record Sources(List<TestDevice> devices, boolean hasHost) {
    private boolean have(Receipt receipt) {
      return (hasHost && receipt.isHosted)
          || devices.stream().anyMatch(disk -> disk.isRunning() && stores(disk, receipt));
    }
  }

  boolean canBeRead(Attachment attachment, Sources sources) {
    return receipts.stream()
        .anyMatch(one -> one.attachment.equals(attachment) && sources.have(one));
  }

  /** Returns true if the host or a keeper who syncs their books has all receipts of a device. */
  boolean areKept(Device<ClubApp> author, Optional<Device<ClubApp>> keeper, boolean hasHost) {
    return receipts.stream()
        .filter(one -> one.author.equals(author) && !(hasHost && one.isHosted))
        .allMatch(
            one ->
                keeper
                    .filter(peer -> !hasEvicted(peer, one) && stores(peer.simulated, one))
                    .isPresent());
  }

  /** Records that a device evicts a book, and so offers its receipts to the other devices. */
  void markOffered(Device<ClubApp> device, String book) {
    storedOn(device).filter(one -> one.book.equals(book)).forEach(one -> one.wasOffered = true);
  }

  /**
   * Returns true if a peer has each receipt that a device may have accepted from another holder.
   * Such a receipt counts as unsent until a further device has a copy.
   */
  boolean areAcceptedKept(Device<ClubApp> device, List<Device<ClubApp>> peers) {
    return storedOn(device)
        .filter(one -> one.wasOffered || !one.holders.stream().allMatch(disk -> stores(disk, one)))
        .allMatch(one -> isOnAny(peers, one));
  }

  /**
   * Returns true if some peers have a device's receipts of a book, or one has room for the rest.
   */
  boolean canBeAccepted(Device<ClubApp> device, String book, List<Device<ClubApp>> peers) {
    long lacking =
        storedOn(device).filter(one -> one.book.equals(book) && !isOnAny(peers, one)).count();
    return lacking == 0
        || peers.stream().anyMatch(peer -> fit(storedOn(peer).count() + lacking, peer.user));
  }

  /** Downloads leave a tenth of the limit free, and a stored receipt has some overhead. */
  static boolean fit(long count, String user) {
    return count <= ClubMembers.receiptsMax(user) * 3 / 4;
  }

  private Stream<Receipt> storedOn(Device<ClubApp> device) {
    return receipts.stream().filter(one -> stores(device.simulated, one));
  }

  private static boolean isOnAny(List<Device<ClubApp>> peers, Receipt receipt) {
    return peers.stream()
        .anyMatch(peer -> !hasEvicted(peer, receipt) && stores(peer.simulated, receipt));
  }

  /** Counts the receipts on a device that other devices have added. */
  long countDownloads(Device<ClubApp> device) {
    return receipts.stream()
        .filter(one -> !one.author.equals(device) && stores(device.simulated, one))
        .count();
  }

  /** Returns the number of receipts that the members have added, including the lost receipts. */
  int countAdded() {
    return added;
  }

  /** Reports the receipts that a keeper lacks, although their authors are connected. */
  List<Finding> findNotKept(Device<ClubApp> keeper, List<Device<ClubApp>> connected) {
    return receipts.stream()
        .filter(one -> connected.contains(one.author) && !stores(keeper.simulated, one))
        .filter(one -> !hasEvicted(keeper, one) && !hasEvicted(one.author, one))
        .map(
            one ->
                new Finding(Symptom.PHOTO_NOT_KEPT, keeper.toString(), one + " of " + one.author))
        .toList();
  }

  /**
   * Returns true if no receipt is lost, some sources have all receipts, and the keeper has room.
   */
  boolean canAllBeKept(Sources sources) {
    return receipts.size() == added
        && fit(added, ClubApp.TREASURER)
        && receipts.stream().allMatch(sources::have);
  }
}
