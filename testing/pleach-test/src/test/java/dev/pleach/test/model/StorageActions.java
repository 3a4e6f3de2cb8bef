package dev.pleach.test.model;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.simulator.SeededRandom;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Performs the actions that fill and free the store of a device, and that change its selection. */
final class StorageActions {
  /** A storage limit that has space for only one large attachment. */
  static final long LIMIT_BYTES = 400_000;

  private StorageActions() {}

  static boolean hasLimit(Run run, String device) {
    return run.has(Feature.STORAGE_LIMITS) && !device.equals(Run.OWNER);
  }

  static void openAttachments(Run run, SeededRandom random) {
    openAttachments(run, run.drawPeer(random));
  }

  /** Downloads the attachments that a device shows, while all devices are connected. */
  static void openAttachments(Run run, Peer peer) {
    run.log("all devices connect, and " + peer + " opens its attachments");
    run.connectAll();
    try {
      run.network.settle();
      run.startCrashedDevices();
      for (DocumentLocation location : DocumentLocation.ALL) {
        Optional<Attachment> photo = peer.read(location).flatMap(one -> one.attachment("photo"));
        if (photo.isPresent()) {
          peer.device.pleach().attachments().fetch(photo.orElseThrow());
        }
      }
    } catch (IOException e) {
      run.logResult("an attachment is unavailable"); // The final checks read each attachment.
    } finally {
      run.resetLinks();
    }
  }

  static void freeSpace(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = random.pick(DocumentLocation.COLLECTIONS);
    UnsentChanges unsent = random.pick(List.of(UnsentChanges.values()));
    if (peer.find(name).isPresent()) {
      freeSpace(run, peer, name, unsent);
    }
  }

  /** Evicts a collection beside all other devices, compacts, and creates the collection again. */
  static void freeSpace(Run run, Peer peer, String name, UnsentChanges unsent) {
    run.log("all devices connect");
    run.connectAll();
    try {
      run.network.settle();
      run.conservation.check();
      RemovalActions.evict(run, peer, name, unsent, false);
      run.log(peer + " compacts, and creates " + name + " again");
      peer.device.pleach().compact();
      peer.createOrRestore(name);
    } finally {
      run.resetLinks();
    }
  }

  /**
   * Lets a member's device select one collection, which often precedes an eviction of the other.
   */
  static void changeSelection(Run run, SeededRandom random) throws IOException {
    Peer peer = run.peers.get(random.between(1, 2));
    int index = random.nextInt(2);
    String selected = DocumentLocation.COLLECTIONS.get(index);
    String other = DocumentLocation.COLLECTIONS.get(1 - index);
    boolean evicts = random.chance(0.7);
    if (peer.isDiskFull) {
      return; // The device could not join again.
    }
    switch (random.nextInt(4)) {
      case 0 -> {
        run.log(peer + " selects only " + selected);
        peer.closed.add(other);
        peer.database().setSyncedCollections(List.of(selected));
      }
      case 1 -> restoreWithSelection(run, peer, selected);
      default -> leaveAndJoin(run, peer, random.pick(List.of(UnsentChanges.values())), selected);
    }
    if (evicts && peer.database().collectionNames().contains(other)) {
      RemovalActions.evict(run, peer, other, UnsentChanges.KEEP, random.chance(0.5));
    }
  }

  /** The documents stay in the store, so {@code DISCARD} gives up no edit. */
  static void leaveAndJoin(Run run, Peer peer, UnsentChanges unsent, String selected) {
    run.log(peer + " leaves with " + unsent + ", and joins again for " + selected);
    DatabaseId id = peer.database().id();
    peer.beforeLeave();
    run.attempt(() -> peer.device.pleach().leaveDatabase(id, unsent));
    run.attempt(() -> join(peer, id, selected));
    if (peer.device.pleach().databaseCount() == 0) {
      run.attempt(() -> join(peer, id, selected)); // A fault has interrupted the first attempt.
    }
  }

  /** Replaces the data of a device by its backup, which must lose nothing. */
  static void restoreWithSelection(Run run, Peer peer, String selected) throws IOException {
    if (run.mayFailToStore() || !Checks.mayWrite(peer)) {
      return; // A fault between the deletion and the restore would lose the data.
    }
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    if (!peer.database().backup(archive).warnings().isEmpty()) {
      return;
    }
    run.log(peer + " deletes the database, selects " + selected + " and restores a new backup");
    DatabaseId id = peer.database().id();
    Pleach pleach = peer.device.pleach();
    peer.beforeLeave();
    run.model.discards.merge(peer.name(), 1, Integer::sum);
    pleach.deleteDatabase(id, UnsentChanges.DISCARD);
    join(peer, id, selected);
    pleach.restore(new ByteArrayInputStream(archive.toByteArray()));
    run.copies.check();
  }

  private static void join(Peer peer, DatabaseId id, String selected) {
    peer.device.pleach().join(new Invite(id, List.of()), peer.name(), List.of(selected));
    peer.readAll();
  }
}
