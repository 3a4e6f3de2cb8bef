package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.internal.Archives;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.TestDevice;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Restores, empties and replaces the host. The final checks then expect that the devices have
 * refilled the host without a call.
 */
final class HostLossActions {
  private HostLossActions() {}

  /**
   * Restores the host from a new archive, which must lose nothing, or from the previous archive.
   */
  static void restore(Run run, SeededRandom random) {
    if (run.model.emptyHost.isEmpty()) {
      return;
    }
    boolean isOld = random.chance(0.5) && run.model.hostArchive.isPresent() && hasOtherCopies(run);
    run.log("the host is restored from " + (isOld ? "its previous" : "a new") + " archive");
    run.network.disconnectAll();
    run.network.pass(Duration.ofSeconds(3));
    Set<Edit> edits = run.ledger.editsOn(run.host());
    List<Attachment> photos = photosOnHost(run);
    try {
      if (!isOld) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        run.host().pleach().backup(out, options(random));
        run.model.hostArchive = Optional.of(out.toByteArray());
      }
      run.host().restore(run.model.emptyHost.orElseThrow());
      run.host().pleach().restore(new ByteArrayInputStream(run.model.hostArchive.orElseThrow()));
      checkCutArchiveIsRejected(run, run.model.hostArchive.orElseThrow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    run.check(
        run.host().pleach().hostedUsers().size() == 1
            && (isOld
                || (run.ledger.editsOn(run.host()).containsAll(edits)
                    && photosOnHost(run).containsAll(photos))),
        Invariant.DURABILITY,
        () -> "the restored host lacks its user, an edit or an attachment");
    run.resetLinks();
  }

  private static BackupOptions options(SeededRandom random) {
    BackupOptions options = BackupOptions.defaults();
    return random.chance(0.5) ? options.withDatabasesPerArchive(1) : options;
  }

  /** Cuts an archive after its last document. Only the later sections are CBOR byte strings. */
  private static void checkCutArchiveIsRejected(Run run, byte[] archive) throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream(archive);
    CarReader reader = CarReader.open(in).orThrow();
    int length = 0;
    while ((reader.next().orThrow().orElseThrow().bytes()[0] & 0xe0) != 0x40) {
      length = archive.length - in.available();
    }
    run.check(
        Archives.documents(Arrays.copyOf(archive, length)).refusal().isPresent(),
        Invariant.DURABILITY,
        () -> "the archive of the host is valid without its users and attachments");
  }

  /** Reinstalls the host with its keys. The owner must notice the loss, and hosts again. */
  static void empty(Run run, SeededRandom random) {
    if (!mayCallHost(run) || !hasOtherCopies(run)) {
      return;
    }
    run.log("the host is reinstalled");
    run.host().restore(run.model.emptyHost.orElseThrow());
    Peer owner = run.owner();
    HostActions.sync(run, owner, Duration.ofSeconds(random.between(20, 60)));
    boolean hasOnlyCopy =
        run.ledger.editsOn(owner.device).stream()
            .filter(
                edit ->
                    run.copies.mustExistOn(owner.device, edit)
                        && !SyncStateChecks.mayFollowRevokedErasure(run, edit)
                        && !run.copies.hasReachedFolder(edit))
            .anyMatch(
                edit ->
                    run.recorder.devicesOf(edit.cid).stream()
                        .allMatch(
                            name -> name.equals(owner.name()) || name.equals(run.model.hostName)));
    run.check(
        !hasOnlyCopy || !owner.database().syncState().isSaved(),
        Invariant.DELIVERED,
        () -> owner + " reports its only copy as saved");
    connect(run, run.host());
    owner.database().hostAt(run.host().address().text(), Run.OWNER);
    run.resetLinks();
  }

  /** Moves the database by the guide, while all other devices are offline. */
  static void replace(Run run, SeededRandom random) {
    if (!mayCallHost(run) || !run.model.hostName.equals("host")) {
      return;
    }
    run.log("the owner replaces the host");
    TestDevice former = run.host();
    run.model.hostName = "host2";
    run.model.emptyHost = Optional.of(run.host().snapshot());
    run.model.hostArchive = Optional.empty();
    String address = Setup.startHosting(run.host(), Integer.MAX_VALUE);
    connect(run, former);
    try {
      run.owner().database().hostAt(address, Run.OWNER);
      run.network.pass(Duration.ofSeconds(random.between(0, 3)));
      run.attachments.check();
      run.owner().database().stopHostingAt(former.address().text(), Run.OWNER, UnsentChanges.KEEP);
    } catch (NotHostedException e) {
      run.logResult("is refused"); // A refusal loses nothing, and both hosts go on.
    }
    run.resetLinks();
  }

  /** Returns false if a fault could interrupt the owner, so that no host would remain. */
  private static boolean mayCallHost(Run run) {
    return run.model.emptyHost.isPresent()
        && Stream.of(
                Feature.CRASHES,
                Feature.FULL_DISK,
                Feature.IN_DOUBT_COMMITS,
                Feature.FRAME_LOSS,
                Feature.BANDWIDTH,
                Feature.CLOCKS)
            .noneMatch(run::has);
  }

  private static void connect(Run run, TestDevice former) {
    run.network.heal();
    run.network.partition(
        run.owner().device, Stream.of(former, run.host()).distinct().toArray(TestDevice[]::new));
    run.network.devices().stream()
        .filter(one -> one != former && one != run.host() && one != run.owner().device)
        .forEach(run.network::partition);
    run.network.pass(
        Duration.ofSeconds(15)); // A dial from the time of the partition must fail first.
  }

  /** Returns true if writers that keep their data have everything that the host has. */
  static boolean hasOtherCopies(Run run) {
    List<Peer> writers =
        run.honestPeers().stream()
            .filter(
                peer ->
                    !run.rights.wasDemoted(peer.name())
                        && DocumentLocation.COLLECTIONS.stream().noneMatch(peer::mayLack))
            .toList();
    Set<Cid> blocks = new HashSet<>();
    writers.forEach(peer -> blocks.addAll(run.ledger.blocksOn(peer.device)));
    return run.ledger.editsOn(run.host()).stream().allMatch(edit -> blocks.contains(edit.cid))
        && photosOnHost(run).stream()
            .allMatch(
                photo ->
                    writers.stream()
                        .filter(peer -> !StorageActions.hasLimit(run, peer.name()))
                        .anyMatch(peer -> peer.device.pleach().attachments().isLocal(photo)));
  }

  private static List<Attachment> photosOnHost(Run run) {
    return run.model.attachments.keySet().stream()
        .filter(photo -> AttachmentCopies.isHosted(run.host(), photo))
        .toList();
  }
}
