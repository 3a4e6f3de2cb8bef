package dev.pleach.test.model;

import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.PurgeProblem;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.StubKey;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import dev.pleach.test.model.TwinChecks.Copy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the purges of a run after all devices have synced. */
final class PurgeChecks {
  /** The mask of item 2^37, as specified in docs/spec/purges.md. */
  private static final PurgeMask NONCE =
      PurgeMask.read(ByteBuffer.wrap(HexFormat.of().parseHex("0280808080800401")));

  private final Run run;
  private final BlockRecorder recorder;
  private final List<Peer> compared;
  private final boolean areAllWritesAuthorized;

  PurgeChecks(Run run, List<Peer> compared, boolean areAllWritesAuthorized) {
    this.run = run;
    this.recorder = run.recorder;
    this.compared = compared;
    this.areAllWritesAuthorized = areAllWritesAuthorized;
  }

  /** Returns the payload of a decrypted block, with one character for each byte. */
  static String textOf(Block block) {
    return new String(block.payload(), StandardCharsets.ISO_8859_1);
  }

  void check() {
    Map<DocumentId, Copy> firstCopies = new LinkedHashMap<>();
    for (Peer peer : compared) {
      for (Copy copy : run.twin.purgedCopies(peer)) {
        checkCopy(copy, firstCopies.computeIfAbsent(copy.id(), any -> copy));
      }
    }
    if (areAllWritesAuthorized) {
      firstCopies.values().forEach(this::checkRecords);
      firstCopies.values().forEach(this::checkValuesAreGone);
      compared.forEach(this::checkInSync);
    }
    if (recorder.hasRestoredOriginal()) {
      run.milestones.add(Milestone.ORIGINAL_RESTORED);
    }
  }

  private void checkCopy(Copy copy, Copy first) {
    run.check(
        copy.history().stream().allMatch(block -> !block.isStub() || block.isOpened()),
        Invariant.TWIN,
        () -> copy + " has a stub without a readable purge record");
    if (copy.isReadable()) {
      run.twin.check(copy);
    }
    // If a purge is revoked and one device has an original, all devices must get the original.
    run.check(
        copy.masks().equals(first.masks()),
        Invariant.PURGES_FINISH,
        () -> copy + " has the stubs " + copy.masks() + ", and " + first + " has " + first.masks());
    for (PurgeProblem.Kind kind : run.twin.problemsOf(copy)) {
      run.check(isJustified(kind, copy), Invariant.PURGES_FINISH, () -> copy + " reports " + kind);
      if (kind == PurgeProblem.Kind.REVOKED) {
        run.milestones.add(Milestone.REVOKED_WITHOUT_ORIGINALS);
      }
    }
  }

  private boolean isJustified(PurgeProblem.Kind kind, Copy copy) {
    Set<Cid> stored = copy.history().stream().map(Block::cid).collect(Collectors.toSet());
    Stream<PurgeRecord> records = recorder.recordsOf(copy.id()).stream();
    return switch (kind) {
      case VALUE_MISSING -> TwinChecks.needsPurgedItem(copy, run.twin.twinOf(copy));
      case WAITING -> records.anyMatch(record -> !stored.containsAll(record.heads()));
      case REVOKED -> records.anyMatch(record -> run.isByDemotedMember(record.block()));
      case NEEDS_ADMIN -> false;
    };
  }

  private void checkInSync(Peer peer) {
    Set<PeerId> others =
        compared.stream().map(one -> one.device.peerId()).collect(Collectors.toSet());
    ReplicaStatus status = run.ask(peer, Replica::status);
    Supplier<String> reasons = () -> peer + " " + peer.device.waitingFor();
    run.check(status.damaged().isEmpty(), Invariant.PURGES_FINISH, reasons);
    // A purge must wait for a transaction, and an incomplete transaction is a failure of its own.
    boolean hasIncompleteTransaction =
        compared.stream()
            .anyMatch(one -> !run.ask(one, Replica::documentsAwaitingTransactions).isEmpty());
    run.check(
        status.peers().stream().allMatch(one -> one.isInSync() || !others.contains(one.peer())),
        hasIncompleteTransaction ? Invariant.CONVERGENCE : Invariant.PURGES_FINISH,
        reasons);
  }

  /**
   * Checks that each record blanks only items that are dead at its heads, or were blanked earlier.
   */
  private void checkRecords(Copy copy) {
    List<Block> originals = recorder.originalsOf(copy.scope(), copy.id());
    List<PurgeRecord> records = recorder.recordsOf(copy.id());
    run.milestones.add(Milestone.PURGED);
    if (records.stream().map(record -> record.block().author()).distinct().count() > 1) {
      run.milestones.add(Milestone.PURGED_BY_SEVERAL_DEVICES);
    }
    Map<Cid, PurgeMask> blanked = new HashMap<>();
    for (PurgeRecord record : records) {
      List<Block> version = ancestors(originals, record.heads());
      // A revoked commit may take effect later, so a purge must retain what the commit would show.
      Map<Cid, PurgeMask> dead = MergedHistory.of(version, Set.of()).deadItems();
      // A name is not needed for a field that has reappeared after an earlier purge blanked the
      // field.
      MergedHistory.ofBlanked(version, blanked)
          .deadItems()
          .forEach((cid, items) -> dead.merge(cid, items.names(), PurgeMask::union));
      // A purge blanks the nonce together with any other item.
      dead.replaceAll((cid, items) -> items.isEmpty() ? items : items.union(NONCE));
      for (Block block : version) {
        PurgeMask before = blanked.getOrDefault(block.cid(), PurgeMask.NONE);
        PurgeMask mask = record.maskOf(StubKey.of(block)).orElse(PurgeMask.NONE);
        if (!before.containsAll(mask)) {
          run.check(
              before.union(dead.getOrDefault(block.cid(), PurgeMask.NONE)).containsAll(mask),
              Invariant.PURGES_ONLY_DEAD_VALUES,
              () ->
                  "a purge of " + copy.location() + " blanks a live item of " + Payload.of(block));
          checkExpired(copy, record, block);
          blanked.put(block.cid(), before.union(mask));
        }
      }
    }
  }

  private void checkExpired(Copy copy, PurgeRecord record, Block block) {
    Duration age = recorder.timeOf(record.block().cid()).minus(recorder.timeOf(block.cid()));
    if (!run.has(Feature.PURGE) && age.plusSeconds(1).compareTo(PurgeActions.RETENTION_MIN) < 0) {
      run.fail(
          Invariant.PURGES_ONLY_DEAD_VALUES,
          Optional.empty(),
          "the retention purges a commit of " + copy.location() + " at the age of " + age);
    }
  }

  static List<Block> ancestors(List<Block> causalOrder, List<Cid> heads) {
    Set<Cid> included = new HashSet<>(heads);
    for (int i = causalOrder.size() - 1; i >= 0; i--) {
      if (included.contains(causalOrder.get(i).cid())) {
        included.addAll(causalOrder.get(i).links());
      }
    }
    return causalOrder.stream().filter(block -> included.contains(block.cid())).toList();
  }

  private void checkValuesAreGone(Copy copy) {
    List<Block> originals = recorder.originalsOf(copy.scope(), copy.id());
    List<String> secrets = purgedSecrets(copy, originals);
    if (secrets.isEmpty()) {
      return;
    }
    run.milestones.add(Milestone.PURGED_VALUE_SEARCHED);
    List<TestDevice> devices = new ArrayList<>(compared.stream().map(peer -> peer.device).toList());
    if (run.has(Feature.HOSTING)) {
      devices.add(run.host());
    }
    if (run.has(Feature.RELAY)) {
      devices.add(run.relay());
    }
    for (TestDevice device : devices) {
      SimulatedDisk disk = NetworkInspector.disk(device);
      List<Block> blocks = disk.blocks().values().stream().map(SignedBlock::block).toList();
      String text = plaintext(copy, originals, blocks);
      if (device.equals(copy.peer().device)) {
        requireReadable(copy, text, "the disk of " + device);
      }
      checkAbsent(
          secrets,
          secret -> text.contains(secret) || device.diskContains(secret),
          "the disk of " + device);
    }
    if (run.usesFolder()) {
      List<Block> blocks =
          FolderReader.blocksOf(
              NetworkInspector.files(run.network, SharingActions.FOLDER),
              copy.peer().database().scope(copy.location().collection()));
      String text = plaintext(copy, originals, blocks);
      requireReadable(copy, text, "the folder");
      checkAbsent(secrets, text::contains, "the folder");
    }
  }

  /**
   * Checks that the search finds a live value, so that a failed decoding cannot pass as a purge.
   */
  private void requireReadable(Copy copy, String text, String place) {
    Optional<String> live = copy.peer().read(copy.location()).flatMap(one -> one.text("secret"));
    run.check(
        live.filter(secret -> !text.contains(secret)).isEmpty(),
        Invariant.PURGED_IS_GONE,
        () -> "the search does not find the live secret of " + copy.location() + " on " + place);
  }

  private void checkAbsent(List<String> secrets, Predicate<String> isPresent, String place) {
    for (String secret : secrets) {
      run.check(
          !isPresent.test(secret),
          Invariant.PURGED_IS_GONE,
          () -> "the purged " + secret + " is on " + place);
    }
  }

  /**
   * Returns the secrets that a purge must have removed. A purge is lost if its device discards data
   * or is demoted, and undo may write a secret again.
   */
  private List<String> purgedSecrets(Copy copy, List<Block> originals) {
    Model model = run.model;
    List<String> texts = originals.stream().map(PurgeChecks::textOf).toList();
    return model.purges.stream()
        .filter(purge -> purge.document().equals(copy.id()))
        .filter(purge -> purge.discards() == model.discards.getOrDefault(purge.author(), 0))
        .filter(purge -> !run.rights.hasLostAdminRole(purge.author()))
        .flatMap(purge -> purge.deadWrites().stream())
        .distinct()
        .map(Write::secret)
        .filter(secret -> texts.stream().filter(text -> text.contains(secret)).count() == 1)
        .toList();
  }

  /** Returns the decrypted content of the commits and purge records of one document. */
  private String plaintext(Copy copy, List<Block> originals, List<Block> blocks) {
    StringBuilder text = new StringBuilder();
    for (Block block : blocks) {
      if (block.document().equals(copy.id()) && !block.isStub()) {
        text.append(textOf(recorder.original(copy.scope(), block.cid())));
      }
      Optional<PurgeRecord> record =
          recorder.asRecord(block).filter(one -> one.target().equals(copy.id()));
      for (Block original : record.isPresent() ? originals : List.<Block>of()) {
        record
            .orElseThrow()
            .open(
                original.toStub(), StubKey.of(original), one -> recorder.decrypt(copy.scope(), one))
            .ifPresent(row -> text.append(textOf(row)));
      }
    }
    return text.toString();
  }
}
