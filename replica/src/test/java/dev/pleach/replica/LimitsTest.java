package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.FaultCause;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.car.internal.ArchiveVersion;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.ScopeAgreement;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.feature.archive.ArchiveFormat;
import dev.pleach.replica.internal.kernel.commit.PinnedDocuments;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.ingest.OrphanFloodDetector;
import dev.pleach.replica.internal.kernel.peers.AgreedStates;
import dev.pleach.replica.internal.kernel.peers.PeerClocks;
import dev.pleach.replica.internal.kernel.peers.PeerFaultLog;
import dev.pleach.replica.internal.kernel.peers.SyncStateCache;
import dev.pleach.replica.internal.kernel.scope.LastAgreements;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the limits on the state that a replica retains about peers and about the data that they
 * send.
 */
class LimitsTest {
  private static final ScopeId SCOPE = Histories.NAME.scope();

  private final Store store = InMemStore.create();

  private static byte[] id(int number) {
    return ByteBuffer.allocate(32).putInt(number).array();
  }

  private static PeerId peer(int number) {
    return new PeerId(PublicKey.of(id(number)));
  }

  @Test
  @Tag("long")
  void peerAgreements_overLimit_evictsOldest() {
    LastAgreements agreements = new LastAgreements(() -> 1);
    for (int peer = 0; peer <= LastAgreements.REMEMBERED_MAX; peer++) {
      agreements.recordAgreement(PublicKey.of(id(peer)), SCOPE, 1);
    }
    assertThat(agreements.find(PublicKey.of(id(0)), SCOPE)).isEmpty();
    assertThat(agreements.find(PublicKey.of(id(1)), SCOPE)).contains(1L);
  }

  @Test
  void peerSketches_overLimit_evictsOldest() {
    SyncStateCache cache =
        new SyncStateCache(store, new PeerClocks(() -> 0, () -> 0), new ReplicaEvents());
    Symbols prefix = Symbols.none(SketchKind.DOCUMENTS, 0, ScopeAgreement.PREFIX_SYMBOLS);
    for (int peer = 0; peer <= SyncStateCache.RECORDS_MAX; peer++) {
      cache.forPeer(peer(peer)).remember(SCOPE, new ScopeAgreement(Sum128.ZERO, 1, prefix));
    }
    cache.flush();
    List<String> records = new ArrayList<>();
    store.states().forEach(SyncStateCache.RECORD, (name, value) -> records.add(name));
    assertThat(records).hasSize(SyncStateCache.RECORDS_MAX);
    assertThat(cache.forPeer(peer(0)).recall(SCOPE)).isEmpty();
    assertThat(cache.forPeer(peer(1)).recall(SCOPE)).isPresent();
  }

  @Test
  void pinnedDocuments_overLimit_rejectsPin() {
    PinnedDocuments pins = new PinnedDocuments(store);
    for (int i = 0; i < PinnedDocuments.PINNED_MAX; i++) {
      pins.add(Histories.name("d" + i));
    }
    assertThatThrownBy(() -> pins.add(Histories.NAME)).hasMessageContaining("more than 1024");
    assertThat(pins.remove(Histories.name("d0").documentId())).isTrue();
    pins.add(Histories.NAME);
    assertThat(pins.all()).hasSize(PinnedDocuments.PINNED_MAX);
  }

  @Test
  void agreedDocumentStates_overLimit_evictsOldest() {
    AgreedStates agreed = new AgreedStates();
    for (int document = 0; document <= AgreedStates.DOCUMENTS_MAX; document++) {
      assertThat(agreed.recordIfChanged(DocumentId.of(id(document)), Frontier.EMPTY)).isTrue();
    }
    assertThat(agreed.recordIfChanged(DocumentId.of(id(2)), Frontier.EMPTY)).isFalse();
    assertThat(agreed.recordIfChanged(DocumentId.of(id(0)), Frontier.EMPTY)).isTrue();
  }

  @Test
  void offenders_overLimit_evictsOldest() {
    PeerFaultLog offenders = new PeerFaultLog();
    for (int peer = 0; peer < 300; peer++) {
      offenders.recordFault(peer(peer), FaultCause.FLOOD, "as if");
    }
    assertThat(offenders.list()).hasSize(256).extracting(Offender::peer).endsWith(peer(299));
  }

  @Test
  void consecutiveEvictedOrphans_reportFaultAtLimitAndAtEachDoubling() {
    OrphanFloodDetector faults = new OrphanFloodDetector();
    for (int orphans = 1; orphans <= 4 * OrphanFloodDetector.ORPHANS_MAX; orphans++) {
      faults.recordEvictions(peer(1), orphans);
      boolean isReported =
          Integer.bitCount(orphans) == 1 && orphans >= OrphanFloodDetector.ORPHANS_MAX;
      assertThat(faults.drainFaults(peer(1))).as("%d", orphans).hasSize(isReported ? 1 : 0);
    }
  }

  @Test
  void archiveDatabaseAndBlockLists_overLimit_areRejected() {
    for (int excess = 0; excess < 2; excess++) {
      List<DatabaseId> databases = Collections.nCopies(16_384 + excess, DatabaseId.of(id(1)));
      byte[] manifest =
          new ArchiveFormat.Manifest(
                  Optional.empty(),
                  0,
                  0,
                  databases,
                  0,
                  Map.of(),
                  ArchiveVersion.CURRENT,
                  Map.of(),
                  Set.of())
              .encode();
      assertThat(ArchiveFormat.Manifest.decode(manifest).value().isPresent())
          .isEqualTo(excess == 0);

      List<Cid> links =
          Collections.nCopies(ArchiveFormat.BLOCKS_MAX + excess, Cid.ofDagCbor(id(1)));
      ArchiveFormat.Part part = new ArchiveFormat.Part(Histories.NAME, links, List.of());
      byte[] list = new ArchiveFormat.BlockList(List.of(part), Optional.empty()).encode();
      assertThat(ArchiveFormat.BlockList.decode(list, ArchiveVersion.CURRENT).value().isPresent())
          .isEqualTo(excess == 0);
    }
  }
}
