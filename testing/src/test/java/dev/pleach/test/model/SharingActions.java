package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Update;
import dev.pleach.replica.StorageSync;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Performs the actions that change which devices have the data, and how the data is transferred.
 */
final class SharingActions {
  static final String FOLDER = "folder:shared";
  private static final int PEERS_MAX = 5;

  private SharingActions() {}

  static void fetchCollection(Run run, SeededRandom random) {
    Peer partial = run.peers.get(2);
    run.log(partial + " requests " + DocumentLocation.NOTES);
    partial.database().collection(DocumentLocation.NOTES);
  }

  /** Lets the owner remove a member, make the member a reader, or give the rights back. */
  static void changeRole(Run run, SeededRandom random) {
    Peer member = run.peers.get(random.between(1, 2));
    Optional<Role> role =
        random.pick(
            List.of(
                Optional.empty(),
                Optional.empty(),
                Optional.of(Role.READ),
                Optional.of(Role.ADMIN),
                Optional.of(Role.ADMIN)));
    changeRole(run, member, role);
  }

  static void changeRole(Run run, Peer member, Optional<Role> role) {
    Members members = run.owner().database().members();
    if (members.list().stream()
        .anyMatch(one -> one.name().equals(member.name()) && one.role().equals(role))) {
      return;
    }
    run.log(Run.OWNER + role.map(one -> " grants " + one + " to ").orElse(" removes ") + member);
    if (role.filter(Role::mayWrite).isEmpty()) {
      run.model.forgetEvictedWrites(); // The member may have the only copy.
      Set<Write> seen = new HashSet<>(run.model.writesOn(Run.OWNER));
      if (run.has(Feature.PARTIAL_DEVICE)
          || run.has(Feature.SUBSCRIPTIONS)
          || run.has(Feature.DROP_COLLECTION)
          || run.has(Feature.DELETE_DATABASE)
          || run.has(Feature.DROP_EVERYWHERE)) {
        // The owner may show a part of a transaction, which the removal revokes with the rest.
        seen.removeAll(run.model.transactional);
      }
      run.model.demoted.computeIfAbsent(member.name(), any -> seen).retainAll(seen);
    }
    role.ifPresentOrElse(
        one -> members.grant(member.name(), one, List.of()), () -> members.revoke(member.name()));
  }

  static void attach(Run run, SeededRandom random) throws IOException {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    byte[] bytes = new byte[random.pick(List.of(10, 5_000, 300_000))];
    random.fill(bytes);
    run.log(peer + " stores an attachment of " + bytes.length + " bytes");
    Attachment photo =
        peer.device.pleach().attachments().put(new ByteArrayInputStream(bytes), "image/png");
    run.model.attachments.put(photo, bytes);
    run.model.attachmentExpiry.onAdded(peer.name(), photo);
    EditActions.update(
        run, peer, location, "attaches it", (write, seen) -> Update.set("photo", photo));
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
    peer.database().backup(archive);
    peer.backup = Optional.of(archive.toByteArray());
    if (!Checks.hasHiddenChanges(run, peer) && Checks.hasOnlyAcceptedWrites(peer)) {
      checkBackup(run, peer, archive.toByteArray());
    }
  }

  private static void checkBackup(Run run, Peer peer, byte[] archive) throws IOException {
    Map<String, List<Document>> expected = peer.readAll();
    try (TestNetwork elsewhere = TestNetwork.of(0)) {
      TestDevice fresh = elsewhere.device("restored");
      Database database =
          fresh.pleach().restore(new ByteArrayInputStream(archive)).databases().get(0);
      elsewhere.settle();
      Map<String, List<Document>> restored = new Peer(fresh, database.id()).readAll();
      run.check(
          restored.entrySet().containsAll(expected.entrySet()),
          Invariant.BACKUP_RESTORES,
          () ->
              peer
                  + " has "
                  + Checks.abbreviate(expected)
                  + ", its backup "
                  + Checks.abbreviate(restored));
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
    if (run.peers.size() < PEERS_MAX) {
      String name = "joiner" + run.peers.size();
      run.log(name + " joins");
      run.join(name, Role.WRITE, "*");
    }
  }

  /**
   * Adds a device with a copy of another device's store. The copy has new keys, so only a public
   * database accepts the copy as a device.
   */
  static void copyStore(Run run, SeededRandom random) {
    Peer original = run.drawPeer(random);
    if (run.peers.size() < PEERS_MAX && !run.has(Feature.MEMBERS)) {
      String name = "copy" + run.peers.size();
      run.log(name + " starts with a copy of the store of " + original);
      Database database = original.database();
      if (run.model.subscribers.contains(original.name())) {
        run.model.subscribers.add(name);
      }
      run.add(run.network.copy(original.device, name), database.id());
    }
  }
}
