package dev.pleach.replica.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.Replica;
import dev.pleach.replica.TransferProgress;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.feature.archive.ArchiveFormat;
import dev.pleach.replica.internal.feature.archive.ArchiveImporter;
import dev.pleach.replica.internal.feature.archive.ArchiveReader;
import dev.pleach.replica.internal.feature.archive.ArchiveSnapshot;
import dev.pleach.replica.internal.feature.archive.ArchiveWriter;
import dev.pleach.replica.internal.feature.archive.BlockRun;
import dev.pleach.replica.internal.feature.archive.MemberLogEvictor;
import dev.pleach.replica.internal.feature.archive.RetainedChunks;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
import dev.pleach.replica.internal.feature.remote.BlockingEngineCalls;
import dev.pleach.replica.internal.kernel.event.AttachmentListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Exports and imports archives while a replica is running. The archives have the same format as
 * those of {@link ExportReport} and {@link ImportReport}. Reads, writes and sync continue during an
 * export or import. Blocks beyond 8 MB are buffered in an encrypted temporary file.
 *
 * <p>Thread-safe. All methods block, so they must not be called on the engine thread.
 */
public final class Archives {

  private final Function<ArchiveSnapshot.Layout, ArchiveSnapshot> newSnapshot;
  private final Supplier<RetainedChunks> newRetainedChunks;
  private final MemberLogEvictor evictor;
  private final Function<List<DatabaseId>, ArchiveImporter> newImporter;
  private final ReplicaEvents events;
  private final ChunkTable chunks;
  private final HostedChunks hosted;
  private final BlockingEngineCalls engineCalls;

  /**
   * The selection of data to export.
   *
   * @param databases the database ids to include, so that the importing replica joins these
   *     databases
   * @param invites the invite secrets of the private databases among {@code databases}
   * @param scopes selects the scopes whose documents are exported; called on the engine thread
   * @param chunks finds the chunks that the documents reference, of which only the locally stored
   *     ones are exported, together with the chunks that are kept for evicted documents
   * @param includesAllChunks whether to export all stored chunks, including those that {@code
   *     chunks} does not find
   */
  public record Content(
      List<DatabaseId> databases,
      Map<DatabaseId, InviteSecret> invites,
      Predicate<ScopeId> scopes,
      Optional<ChunkSet.Finder> chunks,
      boolean includesAllChunks) {
    /** Copies the list and the map. */
    public Content {
      databases = List.copyOf(databases);
      invites = Map.copyOf(invites);
    }
  }

  /** Creates the exporter and importer of a replica. */
  public Archives(Replica replica) {
    Engine engine = replica.internal().engine;
    this.chunks = engine.chunks();
    this.hosted = engine.hostedChunks();
    this.events = engine.events();
    this.engineCalls =
        new BlockingEngineCalls(
            replica.internal().executor, engine.localStore().store(), engine.localStore().rows());
    this.evictor = engine.newMemberLogEvictor();
    this.newSnapshot = layout -> engine.newSnapshot(engineCalls, layout);
    this.newRetainedChunks = () -> engine.newRetainedChunks(engineCalls);
    this.newImporter = databases -> engine.newArchiveImporter(engineCalls, evictor, databases);
  }

  /**
   * Writes an archive and flushes the stream. The archive contains a consistent snapshot of the
   * documents, taken at one moment during this call.
   *
   * @throws IOException if the stream or the temporary file fails
   */
  public ExportReport write(Content content, OutputStream out, TransferProgress progress)
      throws IOException {
    return write(content, Map.of(), out, progress);
  }

  /** Writes an archive that also contains the local names of its databases. */
  public ExportReport write(
      Content content, Map<DatabaseId, String> names, OutputStream out, TransferProgress progress)
      throws IOException {
    return write(content, names, Set.of(), out, progress);
  }

  /** Writes an archive that also lists the scopes that this replica does not have completely. */
  public ExportReport write(
      Content content,
      Map<DatabaseId, String> names,
      Set<ScopeId> incompleteScopes,
      OutputStream out,
      TransferProgress progress)
      throws IOException {
    return write(content, names, incompleteScopes, List.of(), out, progress);
  }

  /** Writes an archive that also contains records of the application, each of at most 60 KB. */
  public ExportReport write(
      Content content,
      Map<DatabaseId, String> names,
      Set<ScopeId> incompleteScopes,
      List<byte[]> records,
      OutputStream out,
      TransferProgress progress)
      throws IOException {
    var listing =
        new ArchiveSeries.Listing(
            content.databases(), content.invites(), names, incompleteScopes, records);
    try (ArchiveSeries series = snapshot(content, ArchiveSeries.Plan.SINGLE, progress)) {
      return series.write(0, listing, out, progress);
    }
  }

  /**
   * Takes a consistent snapshot for one or several archives. The caller must close the result.
   *
   * @throws IOException if a temporary file fails
   */
  public ArchiveSeries snapshot(Content content, ArchiveSeries.Plan plan, TransferProgress progress)
      throws IOException {
    ArchiveSnapshot snapshot =
        newSnapshot.apply(new ArchiveSnapshot.Layout(plan.archives(), plan.archiveOf()));
    boolean isTaken = false;
    try {
      boolean hasFinder = content.chunks().isPresent();
      snapshot.copyScopes(
          content.scopes(),
          hasFinder && !content.includesAllChunks() ? content.databases() : List.of(),
          hasFinder ? plan.isSearched() : _ -> false,
          content.chunks().orElse(_ -> List.of()),
          evictor,
          progress);
      RetainedChunks retained = newRetainedChunks.get();
      if (hasFinder && !content.includesAllChunks()) {
        retained.select(content.scopes(), snapshot);
      }
      List<ScopeId> logs = hosted.databases();
      List<ScopeId> selected =
          engineCalls.call(() -> logs.stream().filter(content.scopes()).toList());
      ArchiveSeries series =
          new ArchiveSeries(snapshot, content, plan, chunks, retained, hosted, selected);
      isTaken = true;
      return series;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      if (!isTaken) {
        snapshot.close();
      }
    }
  }

  /**
   * Allows the early eviction of member logs that the caller has used for a backup or a restore.
   */
  public void releaseMemberLogs(List<DatabaseId> databases) {
    engineCalls.run(
        () -> databases.stream().filter(DatabaseId::isPrivate).forEach(evictor::onUsed));
  }

  /**
   * Returns an archive of the given documents, without database ids and chunks. Documents that are
   * not stored locally are omitted.
   *
   * @throws UncheckedIOException if the temporary file fails
   */
  public byte[] save(List<DocumentName> documents) {
    try (ArchiveSnapshot snapshot = newSnapshot.apply(ArchiveSnapshot.Layout.SINGLE)) {
      snapshot.copyDocuments(List.copyOf(documents));
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      var _ =
          new ArchiveWriter(snapshot.part(0), (_, _) -> {})
              .write(List.of(), Map.of(), _ -> {}, 0, 0, out);
      return out.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Lists the documents in an archive. Reads the archive to its end, but imports nothing.
   *
   * @return the names of the documents, or the reason why the archive's hashes or structure are
   *     invalid
   * @throws IllegalArgumentException if a later release has written the archive
   */
  public static Decoded<Set<DocumentName>> documents(byte[] archive) {
    try {
      ArchiveReader reader = open(new ByteArrayInputStream(archive));
      Set<DocumentName> names = new LinkedHashSet<>();
      while (reader.hasList()) {
        reader.nextList().forEach(run -> names.add(run.name()));
      }
      reader.readRest(new ArchiveReader.Receiver() {}, (_, _) -> {});
      return new Decoded.Ok<>(names);
    } catch (MalformedException | IOException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }

  private static ArchiveReader open(InputStream in) throws IOException {
    Decoded<CarReader> opened = CarReader.open(in);
    if (opened.refusal().isPresent()) {
      throw new MalformedException(opened.refusal().get());
    }
    return new ArchiveReader(opened.orThrow());
  }

  /**
   * Imports an archive durably. The blocks are validated, merged, reported to subscribers and
   * forwarded like blocks from a peer. Blocks of scopes that this replica has not joined are
   * retained until it joins the scopes. Importing an archive again is harmless.
   *
   * @return a report of the import, or the reason why the archive was rejected; data imported
   *     before the rejection stays in the store
   * @throws IllegalArgumentException if a later release has written the archive; nothing is
   *     imported
   * @throws IOException if the stream or the temporary file fails
   */
  public Decoded<ImportReport> take(InputStream in, TransferProgress progress) throws IOException {
    return take(in, progress, _ -> {});
  }

  /** Imports an archive, and passes its untrusted records of the application to a consumer. */
  public Decoded<ImportReport> take(
      InputStream in, TransferProgress progress, Consumer<byte[]> records) throws IOException {
    return take(in, progress, records, Optional.empty());
  }

  /**
   * Imports an archive that may be one of several archives of a backup. In that case, the stream is
   * read only to the end of the archive, and the caller must check that no archive is missing.
   *
   * @param positions receives the position of the archive; if empty, only a single archive is valid
   */
  public Decoded<ImportReport> take(
      InputStream in,
      TransferProgress progress,
      Consumer<byte[]> records,
      Optional<Consumer<ArchiveSeries.Position>> positions)
      throws IOException {
    try {
      return new Decoded.Ok<>(take(open(in), progress, new ChunkImporter(records, positions)));
    } catch (MalformedException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Imports blocks of one document, with the same validation as blocks from a peer.
   *
   * @return the number of new blocks, or the reason why blocks were rejected
   */
  public Decoded<Long> importBlocks(DocumentName name, List<SignedBlock> blocks)
      throws IOException {
    try (ArchiveImporter importer = newImporter.apply(List.of())) {
      importer.importRuns(List.of(new BlockRun(name, blocks)));
      importer.finish();
      return importer.erasedDocuments() > 0
          ? new Decoded.Bad<>("the document was erased")
          : new Decoded.Ok<>(importer.added());
    } catch (MalformedException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }

  private ImportReport take(ArchiveReader reader, TransferProgress progress, ChunkImporter rest)
      throws IOException {
    ArchiveFormat.Manifest manifest = reader.manifest();
    try (ArchiveImporter importer = newImporter.apply(manifest.databases())) {
      while (reader.hasList()) {
        importer.importRuns(reader.nextList());
        progress.at(reader.blocksRead(), manifest.blocks());
      }
      importer.finish();
      try {
        reader.readRest(rest, progress);
      } finally {
        rest.finish();
      }
      return new ImportReport(
          manifest.blocks(),
          importer.added(),
          manifest.documents(),
          manifest.databases(),
          manifest.invites(),
          manifest.names(),
          importer.erasedDocuments(),
          importer.changedLater(),
          manifest.incompleteScopes(),
          reader.omittedChunks());
    }
  }

  private final class ChunkImporter implements ArchiveReader.Receiver {
    private final Consumer<byte[]> records;
    private final Optional<Consumer<ArchiveSeries.Position>> positions;
    private boolean hasNewChunks;

    ChunkImporter(Consumer<byte[]> records, Optional<Consumer<ArchiveSeries.Position>> positions) {
      this.positions = positions;
      this.records = records;
    }

    @Override
    public void onChunks(List<byte[]> group) {
      List<byte[]> newChunks =
          group.stream().filter(one -> chunks.find(Digest.sha256(one)).isEmpty()).toList();
      engineCalls.run(() -> chunks.putAndRescanReferences(newChunks));
      hasNewChunks |= !newChunks.isEmpty();
    }

    @Override
    public void onHostedChunks(HostedChunks.Upload upload, List<byte[]> group) {
      engineCalls.run(() -> hosted.add(upload, group));
    }

    @Override
    public void onRecord(byte[] record) {
      records.accept(record);
    }

    @Override
    public void onPosition(ArchiveSeries.Position position) {
      positions.orElse(one -> ArchiveReader.Receiver.super.onPosition(one)).accept(position);
    }

    void finish() {
      if (hasNewChunks) {
        engineCalls.run(() -> events.notifyAttachmentListeners(AttachmentListener::chunksRestored));
      }
    }
  }
}
