package dev.pleach.replica.internal.feature.purge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.Histories;
import dev.pleach.replica.InstrumentedDevice;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.PackageAccess;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.SubscribedReplica;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.PurgeResult;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.UnpackedBlocks;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests purges with invalid input, corrupt data and failing writes. */
@Tag("long")
class PurgeGuardsTest {
  private static final DocumentName NAME = Histories.NAME;
  private static final DocumentName OTHER = Histories.name("other");
  private static final DocumentId ID = NAME.documentId();
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final PurgeMask ALL_OPS =
      PurgeMask.read(ByteBuffer.wrap(HexFormat.of().parseHex("020080808002")));

  private final SubscribedReplica source = new SubscribedReplica(1);
  private final SubscribedReplica device = new SubscribedReplica(2);

  /** The document of a purge record. */
  private record RecordDocument(DocumentName name, SignedBlock block) {
    void sendTo(SubscribedReplica receiver) {
      receiver.receive(name, List.of(block));
    }
  }

  /** Writes a history whose first two blocks each contain a dead value. */
  private static List<SignedBlock> writeHistory(SubscribedReplica replica) {
    replica.await(
        replica.replica.edit(
            NAME,
            (editor, now) ->
                editor
                    .set(Path.of("title"), Value.of("one"))
                    .set(Path.of("kept"), Value.of(true))));
    replica.setTitle("doc", "two").join();
    replica.setTitle("doc", "three").join();
    return replica.storedBlocks(ID);
  }

  private static PurgeResult purge(SubscribedReplica replica) {
    return replica.await(replica.replica.internal().purges().purge(List.of(NAME)));
  }

  private static List<RecordDocument> records(SubscribedReplica replica) {
    LocalStore local = PackageAccess.engine(replica.replica).localStore();
    return local.documentsOf(NAME.scope()).stream()
        .map(id -> local.name(id).orElseThrow())
        .filter(name -> name.rootType() == PurgeRecord.ROOT_TYPE)
        .map(name -> new RecordDocument(name, replica.storedBlocks(name.documentId()).get(0)))
        .toList();
  }

  private static long stubCount(SubscribedReplica replica) {
    return replica.storedBlocks(ID).stream().filter(one -> one.block().isStub()).count();
  }

  private static Value read(SubscribedReplica replica) {
    return replica.await(replica.replica.read(ID)).orElseThrow().toValue();
  }

  private void assertPurgedLikeSource(SubscribedReplica replica) {
    assertThat(stubCount(replica)).isPositive().isEqualTo(stubCount(source));
    assertThat(read(replica)).isEqualTo(read(source));
    assertThat(replica.await(replica.replica.internal().purges().problems())).isEmpty();
    assertThat(StoreCheck.run(replica.store, blocks -> {}).findings()).isEmpty();
  }

  private static PurgeRecord.Row row(Block block, PurgeMask mask, Payload ops) {
    return new PurgeRecord.Row(PurgeRecord.StubKey.of(block), block.height(), mask, ops.bytes());
  }

  private static PurgeRecord.Row blankRow(Block block) {
    return row(block, ALL_OPS, Payload.of(block).blank(block.document(), ALL_OPS));
  }

  /** Signs a record without checking its rows or the rights of its author. */
  private static RecordDocument sign(
      DocumentName target, SigningKey key, List<Cid> memberState, PurgeRecord.Row... rows) {
    AuthorId author = AuthorId.of(key.publicKey());
    byte[] payload =
        PurgeRecord.encode(
            target.documentId(),
            1,
            Frontier.EMPTY,
            List.of(rows),
            author,
            UnaryOperator.identity());
    Function<DocumentName, Block> blockOf =
        name ->
            Block.of(
                new BlockFields(
                    author,
                    Optional.empty(),
                    memberState,
                    name.documentId(),
                    1,
                    1,
                    1,
                    payload,
                    List.of(),
                    1,
                    Block.TYPE_PURGE));
    DocumentName name = PurgeRecord.nameFor(target, blockOf.apply(target), 0);
    return new RecordDocument(name, SignedBlock.sign(blockOf.apply(name), key));
  }

  private static RecordDocument sign(DocumentName target, PurgeRecord.Row... rows) {
    return sign(target, Histories.key(7), List.of(), rows);
  }

  private static SignedBlock stubOf(SignedBlock signed) {
    return new SignedBlock(signed.block().toStub(), signed.signature());
  }

  /** Lets a device detect the corruption of the document or of its record. */
  private static void detectCorruption(SubscribedReplica replica) {
    replica.crash();
    assertThat(replica.run(replica.replica.read(ID))).isCompletedExceptionally();
  }

  @Test
  void stub_listedByNoRecord_isRefusedUntilTheRecordArrives() {
    writeHistory(source);
    purge(source);
    assertThat(device.receive(NAME, source.storedBlocks(ID)).isRefused()).isTrue();
    assertThat(device.storedBlocks(ID)).isEmpty();

    records(source).get(0).sendTo(device);
    device.receive(source, "doc");
    assertPurgedLikeSource(device);
  }

  @Test
  @Tag("extended")
  void record_ofNonAdmin_isDeletedAndAdmitsNoStub() {
    ManualScheduler scheduler = new ManualScheduler();
    InMemNetwork network = InMemNetwork.on(scheduler::run);
    InstrumentedDevice admin = new InstrumentedDevice(scheduler, network, 1);
    InstrumentedDevice writer = new InstrumentedDevice(scheduler, network, 2);
    MembersHandle members =
        scheduler.await(admin.replica.internal().createPrivateDatabase("Alice"));
    byte[] secret = new byte[32];
    scheduler.await(
        members.write(
            (entries, now) ->
                List.of(
                    entries.invite(now, Role.WRITE, Set.of(), OptionalLong.empty(), "x", secret))));
    scheduler.await(
        scheduler
            .await(writer.replica.internal().members(members.database()))
            .accept(secret, "Bob"));
    scheduler.await(writer.replica.connect(admin.address()));
    scheduler.advance(MINUTE);
    scheduler.await(writer.replica.disconnect(admin.replica.peerId()));
    ScopeMembership scope =
        ScopeMembership.closed(
            scheduler.await(members.names()).orElseThrow().scopeSecret("notes"),
            members.database());
    scheduler.await(admin.replica.join(scope));
    scheduler.await(writer.replica.join(scope));
    DocumentName name = scope.document("note");
    Cid written =
        scheduler
            .await(
                writer.replica.edit(name, (editor, now) -> editor.set(Path.of("k"), Value.of(1))))
            .commits()
            .get(0);
    SignedBlock original =
        StoredMarks.logicalView(writer.store).blocks().get(written).orElseThrow();
    RecordDocument record =
        sign(
            name,
            writer.keys.authorKey(),
            original.block().fields().authority(),
            row(original.block(), ALL_OPS, Payload.EMPTY));

    // Both deliveries are processed before the record is examined.
    var first = SubscribedReplica.deliver(admin.replica, record.name(), List.of(record.block()));
    var second = SubscribedReplica.deliver(admin.replica, name, List.of(stubOf(original)));
    assertThat(scheduler.await(first).added()).isOne();
    assertThat(scheduler.await(second).isRefused()).isTrue();
    assertThat(scheduler.await(admin.replica.history(record.name().documentId()))).isEmpty();
    assertThat(
            scheduler
                .await(SubscribedReplica.deliver(admin.replica, name, List.of(original)))
                .added())
        .isOne();
  }

  @Test
  void record_rowChangesContent_keepsThatOriginal() {
    List<SignedBlock> history = writeHistory(device);
    Value before = read(device);
    sign(
            NAME,
            row(history.get(2).block(), PurgeMask.NONE, Payload.of(history.get(1).block())),
            blankRow(history.get(1).block()))
        .sendTo(device);
    assertThat(device.storedBlocks(ID))
        .extracting(one -> one.block().isStub())
        .containsExactly(false, true, false);
    assertThat(read(device)).isEqualTo(before);
  }

  @Test
  @Tag("extended")
  void consolidation_outdatedRecordListsUnknownBlock_ends() {
    Block dead = writeHistory(device).get(1).block();
    Block unknown = new Histories(NAME).next(3).block();
    sign(NAME, row(dead, PurgeMask.NONE, Payload.of(dead)), row(unknown, ALL_OPS, Payload.EMPTY))
        .sendTo(device);
    sign(NAME, blankRow(dead)).sendTo(device);
    device.scheduler.advance(MINUTE);
    List<RecordDocument> before = records(device);
    device.scheduler.advance(MINUTE);
    assertThat(records(device)).isEqualTo(before);
  }

  /** Returns a listed stub of the document {@link #OTHER} that claims a CID. */
  private SignedBlock falseStub(Cid claimed, SignedBlock back, List<Block> parents) {
    Block stub =
        Block.append(
                back.block().author(),
                OTHER.documentId(),
                Optional.of(back.block()),
                parents,
                Block.TYPE_STUB,
                0,
                claimed.digest().bytes())
            .resolveStub();
    sign(OTHER, row(stub, ALL_OPS, Payload.EMPTY)).sendTo(device);
    return SignedBlock.sign(stub, Histories.key(7));
  }

  private static SignedBlock firstOfOther(int author) {
    return SignedBlock.sign(
        Block.append(
            Histories.author(author),
            OTHER.documentId(),
            Optional.empty(),
            List.of(),
            Block.TYPE_PURGE,
            0,
            new byte[0]),
        Histories.key(author));
  }

  /** A stub that lacks a parent is both an orphan and the signature block of its {@code back}. */
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void stub_claimsCidOfAnotherDocument_doesNotAffectThatDocument(
      boolean arrivesFirst, boolean lacksParent) {
    List<SignedBlock> history = writeHistory(source);
    if (!arrivesFirst) {
      device.receive(NAME, history);
    }
    Cid claimed = history.get(1).block().cid();
    SignedBlock first = firstOfOther(7);
    SignedBlock stub =
        falseStub(claimed, first, List.of(lacksParent ? firstOfOther(8).block() : first.block()));
    assertThat(
            device
                .receive(OTHER, List.of(new SignedBlock(first.block(), Optional.empty()), stub))
                .added())
        .isEqualTo(lacksParent ? 1 : 2);
    LocalStore local = PackageAccess.engine(device.replica).localStore();
    assertThat(local.blocks().get(OTHER.documentId(), claimed)).contains(stub);
    assertThat(local.signatureBlocks().contains(OTHER.documentId(), claimed))
        .isEqualTo(lacksParent);

    assertThat(device.receive(NAME, history).added()).isEqualTo(arrivesFirst ? 3 : 0);
    assertThat(StoreCheck.run(device.store, blocks -> {}).findings()).isEmpty();
    device.await(
        device.replica.erasures().erase(OTHER.scope(), StandaloneReplica.SCOPE, List.of(OTHER)));
    assertThat(local.blocks().get(OTHER.documentId(), claimed)).isEmpty();
    device.crash();
    assertThat(read(device)).isEqualTo(read(source));
    assertThat(StoreCheck.run(device.store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void bufferedStub_linksToBlockOfAnotherDocument_doesNotAuthenticateThatBlock() {
    Block unsigned =
        Block.append(
            Histories.author(7), ID, Optional.empty(), List.of(), Block.TYPE_PURGE, 0, new byte[0]);
    Block stub =
        Block.of(
                new BlockFields(
                    unsigned.author(),
                    Optional.of(unsigned.cid()),
                    List.of(),
                    OTHER.documentId(),
                    1,
                    2,
                    0,
                    new byte[32],
                    List.of(),
                    2,
                    Block.TYPE_STUB))
            .resolveStub();
    sign(OTHER, row(stub, ALL_OPS, Payload.EMPTY)).sendTo(device);
    assertThat(device.receive(OTHER, List.of(SignedBlock.sign(stub, Histories.key(7)))).missing())
        .containsExactly(unsigned.cid());
    device.receive(NAME, List.of(new SignedBlock(unsigned, Optional.empty())));
    assertThat(device.storedBlocks(ID)).isEmpty();
  }

  @Test
  void stub_withWrongHeader_isRejectedAndTheOriginalIsAccepted() {
    List<SignedBlock> history = writeHistory(source);
    BlockFields wrongHeight =
        new BlockFields(
            Histories.author(7),
            Optional.empty(),
            List.of(),
            ID,
            1,
            9,
            0,
            history.get(0).block().cid().digest().bytes(),
            List.of(),
            1,
            Block.TYPE_STUB);
    Block stub = Block.of(wrongHeight).resolveStub();
    sign(NAME, row(stub, ALL_OPS, Payload.EMPTY)).sendTo(device);
    device.receive(NAME, history.subList(1, 3));
    assertThat(device.receive(NAME, List.of(SignedBlock.sign(stub, Histories.key(7)))).rejections())
        .hasSize(3);
    device.receive(NAME, history);
    assertThat(read(device)).isEqualTo(read(source));
  }

  @Test
  void original_ofStubThatOnlyAuthenticatesAncestors_isAccepted() {
    SubscribedReplica other = new SubscribedReplica(3);
    source.setTitle("doc", "one").join();
    other.receive(source, "doc");
    other.setTitle("doc", "two").join();
    source.receive(other, "doc");
    source.setTitle("doc", "three").join();
    source.setTitle("doc", "four").join();
    List<SignedBlock> history = source.storedBlocks(ID);
    purge(source);
    records(source).get(0).sendTo(device);

    // The stub lacks a parent, but its signature authenticates the first block.
    device.receive(
        NAME,
        List.of(new SignedBlock(history.get(0).block(), Optional.empty()), stubOf(history.get(2))));
    assertThat(
            PackageAccess.engine(device.replica)
                .localStore()
                .signatureBlocks()
                .contains(ID, history.get(2).block().cid()))
        .isTrue();
    device.receive(NAME, history);
    assertPurgedLikeSource(device);
  }

  @Test
  void corruptStubRow_isDetectedAndRepaired() {
    Cid first = writeHistory(source).get(0).block().cid();
    device.receive(source, "doc");
    purge(source);
    records(source).get(0).sendTo(device);
    byte[] key = UnpackedBlocks.key(ID, first);
    byte[] row = device.store.indexes().get(StoreSchema.Tables.STUBS, key).orElseThrow();
    row[row.length - 1]++;
    device.store.commit(
        new Batch(
            List.of(),
            List.of(),
            List.of(IndexRow.put(StoreSchema.Tables.STUBS, key, row)),
            List.of()));
    assertThat(StoreCheck.run(device.store, blocks -> {}).findings())
        .anyMatch(finding -> finding.contains("stub"));

    detectCorruption(device);
    device.receive(source, "doc");
    assertPurgedLikeSource(device);
  }

  @Test
  void corruptOriginal_peersHaveOnlyItsStub_isReplaced() {
    Cid first = writeHistory(source).get(0).block().cid();
    device.receive(source, "doc");
    purge(source);
    device.store.corrupt(first);
    detectCorruption(device);
    records(source).get(0).sendTo(device);
    device.receive(source, "doc");
    assertPurgedLikeSource(device);
  }

  @Test
  void corruptStub_repairedWithItsOriginalJustBeforeCrash_isPurgedAgain() {
    List<SignedBlock> history = writeHistory(source);
    purge(source);
    source.store.commit(
        new Batch(
            List.of(),
            List.of(),
            List.of(
                IndexRow.put(
                    StoreSchema.Tables.STUBS,
                    UnpackedBlocks.key(ID, history.get(0).block().cid()),
                    new byte[1])),
            List.of()));
    detectCorruption(source);
    var _ = SubscribedReplica.deliver(source.replica, NAME, history);
    source.scheduler.runTasks(1);
    source.crash();
    assertThat(stubCount(source)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void corruptRecord_isRepairedOrReplacedByItsSuccessor(boolean isSuperseded) {
    writeHistory(source);
    purge(source);
    RecordDocument record = records(source).get(0);
    record.sendTo(device);
    device.receive(source, "doc");
    device.store.corrupt(record.block().block().cid());
    detectCorruption(device);
    if (isSuperseded) {
      source.setTitle("doc", "four").join();
      purge(source);
      assertThat(records(source)).doesNotContain(record);
    }
    records(source).get(0).sendTo(device);
    device.receive(source, "doc");
    assertPurgedLikeSource(device);
  }

  @Test
  void record_storedByAnEarlierFormatWithoutIndexRows_isAppliedAfterTheUpgrade() {
    writeHistory(source);
    device.receive(source, "doc");
    purge(source);
    RecordDocument record = records(source).get(0);
    var _ = SubscribedReplica.deliver(device.replica, record.name(), List.of(record.block()));
    device.scheduler.runTasks(1);
    List<IndexRow> deletions =
        PurgeIndex.rowsFor(record.name(), record.block().block()).stream()
            .map(row -> IndexRow.delete(row.index(), row.key()))
            .toList();
    device.store.commit(
        new Batch(
            List.of(), List.of(), deletions, List.of(StateRecord.delete(StoreFormat.RECORD))));
    assertThat(stubCount(device)).isZero();

    device.crash();
    assertPurgedLikeSource(device);
  }

  /** The second purge also deletes the record of the first purge. */
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  @Tag("extended")
  void purge_failsAtEveryWrite_completesLater(boolean isWritten, boolean crashes) {
    for (int write = 0; ; write++) {
      SubscribedReplica replica = new SubscribedReplica(3);
      writeHistory(replica);
      purge(replica);
      replica.setTitle("doc", "four").join();
      Value before = read(replica);
      AtomicInteger remaining = new AtomicInteger(write);
      Predicate<Batch> fails = batch -> remaining.getAndDecrement() == 0;
      if (isWritten) {
        replica.failAfterWriting(fails);
      } else {
        replica.failBeforeWriting(fails);
      }
      assertThat(replica.run(replica.replica.internal().purges().purge(List.of(NAME)))).isDone();
      if (remaining.get() >= 0) {
        assertThat(write).isGreaterThan(1);
        return;
      }
      if (crashes) {
        replica.crash();
      }
      replica.scheduler.advance(MINUTE);
      assertThat(stubCount(replica))
          .as("write %d", write)
          .isEqualTo(write > 0 || isWritten ? 3 : 2);
      assertThat(records(replica)).hasSize(1);
      assertThat(read(replica)).isEqualTo(before);
      assertThat(StoreCheck.run(replica.store, blocks -> {}).findings()).isEmpty();
    }
  }

  @Test
  @Tag("extended")
  void purge_remainingContentIsTooLarge_reportsTheDocumentAsSkipped() {
    byte[] noise = new byte[Block.PAYLOAD_BYTES_MAX - 100];
    new Random(1).nextBytes(noise);
    source.await(
        source.replica.edit(
            NAME,
            (editor, now) ->
                editor
                    .set(Path.of("title"), Value.of("one"))
                    .set(Path.of("noise"), Value.of(noise))));
    source.setTitle("doc", "two").join();
    source.setTitle("doc", "three").join();
    Value before = read(source);
    PurgeResult result = purge(source);
    assertThat(result.purged()).isZero();
    assertThat(result.skipped().get(ID)).contains("too large");
    assertThat(source.storedBlocks(ID))
        .extracting(one -> one.block().isStub())
        .containsExactly(false, true, false);
    assertThat(read(source)).isEqualTo(before);
  }

  @Test
  @Tag("extended")
  void purge_moreCommitsThanOneRecordLists_purgesAllOnEveryDevice() {
    int commits = PurgeRecord.ROWS_MAX + 100;
    source.await(
        source
            .replica
            .internal()
            .editMany(
                IntStream.range(0, commits)
                    .mapToObj(i -> SubscribedReplica.titleEdit("doc", "title " + i))
                    .toList()));
    source.scheduler.advance(MINUTE);
    device.receive(source, "doc");
    assertThat(purge(source).purged()).isOne();
    assertThat(stubCount(source)).isEqualTo(commits - 1);
    assertThat(records(source)).hasSize(2);

    records(source).forEach(record -> record.sendTo(device));
    device.scheduler.advance(MINUTE);
    assertPurgedLikeSource(device);
    source.crash();
    assertPurgedLikeSource(source);
  }

  @Test
  @Tag("extended")
  void purge_longHistoryThatIsNotPackedYet_packsTheHistoryFirst() {
    int commits = PurgeRecord.ROWS_MAX + 100;
    source.await(
        source
            .replica
            .internal()
            .editMany(
                IntStream.range(0, commits)
                    .mapToObj(i -> SubscribedReplica.titleEdit("doc", "title " + i))
                    .toList()));
    assertThat(purge(source).purged()).isOne();
    assertThat(stubCount(source)).isEqualTo(commits - 1);

    List<byte[]> unpackedStubs = new ArrayList<>();
    source
        .store
        .indexes()
        .scan(
            StoreSchema.Tables.STUBS,
            new byte[0],
            new byte[0],
            (key, value) -> unpackedStubs.add(key));
    assertThat(unpackedStubs).isEmpty();
  }
}
