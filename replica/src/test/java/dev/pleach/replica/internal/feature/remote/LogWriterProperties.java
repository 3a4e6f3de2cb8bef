package dev.pleach.replica.internal.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.DocumentPacks;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.port.ContentStore;
import dev.pleach.replica.Histories;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/**
 * Tests that readers get every block of a log, whether {@link LogWriter} stores it as one record,
 * as separate objects or as many pages.
 */
@Tag("long")
class LogWriterProperties {
  private static final DocumentName NAME = Histories.name("doc");
  private static final ScopeId SCOPE = NAME.scope();
  private static final int SMALL_OBJECT_BYTES = 20_000;
  private static final int ENTRIES_MAX = 48;

  /** The size limit of a record: the inline messages plus the metadata of each entry. */
  private static final int RECORD_BYTES_MAX = 2 * LogWriter.INLINE_BYTES_MAX + 150 * ENTRIES_MAX;

  private final ContentStore contents = new InMemStorage().open().contents();
  private final LogCipher cipher = new LogCipher(Histories.SECRET, SystemPorts.entropy(), false);
  private final LogWriter writer =
      new LogWriter(SCOPE, contents, cipher, SMALL_OBJECT_BYTES, ENTRIES_MAX);
  private final Set<Cid> written = new HashSet<>();
  private Optional<Block> newest = Optional.empty();
  private LogPage page = LogPage.EMPTY;
  private long number;

  private void write(Random random) {
    byte[] payload = new byte[random.nextInt(10) == 0 ? random.nextInt(30_000) : 20];
    random.nextBytes(payload);
    Block block =
        Block.append(
            Histories.author(1),
            NAME.documentId(),
            newest,
            List.of(),
            Block.TYPE_MEMBERS,
            1,
            payload);
    newest = Optional.of(block);
    written.add(block.cid());
    LogMessage message =
        LogMessage.of(
            SCOPE, DocumentPacks.write(NAME, List.of(SignedBlock.sign(block, Histories.key(1)))));
    page =
        LogPage.read(
            writer.append(page, message, number++, true).page().toBytes()); // as after a restart
    assertThat(page.toBytes()).hasSizeLessThan(RECORD_BYTES_MAX);
    assertThat(page.entries()).hasSizeLessThanOrEqualTo(ENTRIES_MAX);
  }

  /** Reads the log in the same way as {@link RemoteLogReader}. */
  private final class Reader {
    private final Set<Cid> read = new HashSet<>();
    private List<ReadProgress> progress = List.of();

    /**
     * Reads the new entries, except for a random percentage of parts that are treated as not yet
     * available.
     */
    void read(Random random, int missingPercent) {
      LogRecord record =
          new LogRecord(
              page,
              Histories.key(1).publicKey(),
              "00".repeat(16),
              number,
              Map.of(),
              Set.of(),
              Set.of(),
              ReadRequest.NONE);
      LogReadState log =
          new LogReadState("name", false, "version", record, Digest.sha256(new byte[0]), progress);
      LogPage current = page;
      while (log.add(current)) {
        if (random.nextInt(100) < missingPercent) {
          break;
        }
        current =
            LogPage.read(cipher.decrypt(contents.get(current.older().orElseThrow()).orElseThrow()));
      }
      for (LogEntry entry : log.remaining()) {
        if (random.nextInt(100) >= missingPercent) {
          byte[] message =
              entry
                  .data()
                  .orElseGet(
                      () ->
                          cipher.decrypt(
                              contents.get(entry.address().orElseThrow()).orElseThrow()));
          LogMessage.read(SCOPE, message).parts().stream()
              .flatMap(part -> part.records().stream())
              .map(PackRecord::block)
              .forEach(block -> read.add(block.orThrow().cid()));
          log.markIngested(entry);
        }
      }
      progress = List.of(log.toProgress(0));
    }
  }

  @Property(tries = 30)
  void append_anyLengthAndReadTimes_readersEventuallyGetAllBlocks(
      @ForAll Random random, @ForAll @IntRange(min = 1, max = 900) int messages) {
    List<Reader> readers = new ArrayList<>(List.of(new Reader(), new Reader(), new Reader()));
    for (int i = 0; i < messages; i++) {
      write(random);
      if (random.nextInt(20) == 0) {
        readers.get(random.nextInt(readers.size())).read(random, random.nextInt(3) * 15);
      }
    }
    readers.add(new Reader());
    for (Reader reader : readers) {
      reader.read(random, 0);
      assertThat(reader.read).isEqualTo(written);
    }
  }
}
