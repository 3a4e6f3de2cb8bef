package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.replica.StorageSync;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Performs the actions that change which devices have the data, and how the data is transferred.
 */
final class SharingActions {
  static final String FOLDER = "folder:shared";

  private SharingActions() {}

  static void fetchCollection(Run run, SeededRandom random) {
    Peer partial = run.peers.get(2);
    run.log(partial + " requests " + DocumentLocation.NOTES);
    partial.database().collection(DocumentLocation.NOTES);
  }

  static void attach(Run run, SeededRandom random) throws IOException {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    byte[] bytes = new byte[random.pick(List.of(10, 5_000, 300_000))];
    random.fill(bytes);
    attach(run, peer, location, bytes);
  }

  static void attach(Run run, Peer peer, DocumentLocation location, byte[] bytes)
      throws IOException {
    run.log(peer + " stores an attachment of " + bytes.length + " bytes");
    Attachment photo =
        peer.device.pleach().attachments().put(new ByteArrayInputStream(bytes), "image/png");
    run.model.attachments.put(photo, bytes);
    run.model.attachmentExpiry.onAdded(peer.name(), photo);
    EditActions.update(
        run,
        peer,
        location,
        "attaches it",
        (write, seen) -> {
          run.attachments.onAttached(write, photo);
          return Change.set("photo", photo);
        });
  }

  /** Makes a backup and restores the backup on a new device, or merges an older backup. */
  static void backUp(Run run, SeededRandom random) throws IOException {
    Peer peer = run.drawPeer(random);
    if (random.chance(0.3) && peer.backup.isPresent()) {
      run.log(peer + " restores its last backup");
      peer.device.pleach().restore(new ByteArrayInputStream(peer.backup.orElseThrow()));
      return;
    }
    if (!Checks.mayWrite(peer)) {
      return;
    }
    run.log(peer + " makes a backup");
    run.network.settle();
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    if (peer.database().backup(archive).warnings().isEmpty()) {
      peer.database()
          .localCollections()
          .forEach(name -> run.claims.checkComplete(peer, name, "the backup"));
    }
    peer.backup = Optional.of(archive.toByteArray());
    checkBackup(run, peer, archive.toByteArray());
  }

  private static void checkBackup(Run run, Peer peer, byte[] archive) throws IOException {
    Map<String, List<Document>> expected = peer.readAll();
    try (TestNetwork elsewhere = TestNetwork.of(0)) {
      TestDevice fresh = elsewhere.device("restored", run::addWriteRule);
      Database database =
          fresh.pleach().restore(new ByteArrayInputStream(archive)).databases().get(0);
      elsewhere.settle();
      Map<String, List<Document>> restored =
          new Peer(fresh, database.id(), peer.initialRole).readAll();
      for (String name : expected.keySet()) {
        List<Document> inBackup = restored.getOrDefault(name, List.of());
        if (!Checks.difference(expected.get(name), inBackup)
            .allMatch(one -> Checks.hasLocalState(run, peer, name, one, inBackup))) {
          run.fail(
              Invariant.BACKUP_RESTORES,
              Optional.empty(),
              peer + " has " + expected.get(name) + ", and its backup has " + restored.get(name));
        }
      }
    }
  }

  /** Syncs through a folder once, as with a USB stick, or until the device's next restart. */
  static void syncFolder(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    boolean keepsSyncing = random.chance(0.15);
    run.log(
        peer + (keepsSyncing ? " begins to sync with the folder" : " syncs with the folder once"));
    StorageSync sync = peer.device.pleach().syncThrough(FOLDER);
    run.network.settle();
    if (!keepsSyncing) {
      sync.close();
    }
    run.checkSettled();
  }

  static void meetHost(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    if (random.chance(0.15)) {
      run.log("the host restarts");
      run.host().restart();
    }
    run.log(peer + " meets the host");
    run.network.meet(peer.device, run.host());
    run.checkSettled();
  }

  static void joinLate(Run run, SeededRandom random) {
    if (run.countPeers() < Run.PEERS_MAX) {
      String name = "joiner" + run.peers.size();
      run.log(name + " joins");
      Peer joiner = run.join(name, run.has(Feature.ADMINS) ? Role.ADMIN : Role.WRITE, "*");
      if (random.chance(0.5)) {
        NetworkActions.meetInterrupted(run, joiner, run.owner(), random.between(5, 40));
      }
    }
  }

  /**
   * Adds a device with a copy of another device's store. The copy has new keys, so only a public
   * database accepts the copy as a device.
   */
  static void copyStore(Run run, SeededRandom random) {
    Peer original = run.drawPeer(random);
    if (run.countPeers() < Run.PEERS_MAX && !run.isPrivate()) {
      String name = "copy" + run.peers.size();
      run.log(name + " starts with a copy of the store of " + original);
      Database database = original.database();
      Peer copy =
          run.add(run.network.copy(original.device, name), database.id(), original.initialRole);
      copy.closed.addAll(original.closed);
      copy.subscribed.addAll(original.subscribed);
      copy.hasJoinedLate = original.hasJoinedLate;
    }
  }
}
