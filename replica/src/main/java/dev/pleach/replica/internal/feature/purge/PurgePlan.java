package dev.pleach.replica.internal.feature.purge;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DeadContent;
import dev.pleach.crdt.Events;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.replica.internal.kernel.access.StubTrust;
import dev.pleach.replica.internal.kernel.commit.CachedDocument;
import dev.pleach.replica.internal.kernel.scope.BlockOpener;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.StubKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Determines the rows that a purge of one document writes, and then produces the rows one at a
 * time. A plan retains about 40 bytes for each block, and reads the blocks again for the rows.
 *
 * <p>A record is deleted only if newer records cover all its rows. So if a record contains a value
 * that is now dead, the plan repeats all rows of that record. Must be used only on the engine
 * thread.
 */
final class PurgePlan {
  /** The growth that a stub and its row may cause, in bytes. */
  private static final int STUB_BYTES = 96;

  /** The size of a record without rows, including its index rows in a store, in bytes. */
  private static final int RECORD_BYTES = 1_024;

  /**
   * A record with fewer rows is merged into the next record, so that frequent purges do not
   * accumulate records.
   */
  private static final int SMALL_RECORD_ROWS = 256;

  private static final int DIGEST_BYTES = 32;

  private final LocalStore local;
  private final HistoryReader histories;
  private final DocumentName name;
  private final Frontier heads;
  private final DeadContent dead;
  private final ToLongFunction<byte[]> attachedBytes;
  private final boolean isAttestation;
  private final boolean isDeleted;
  private final Set<DocumentId> replacedRecords = new HashSet<>();

  /** The applied records that have a row that belongs to a stub and is not superseded. */
  private final Set<DocumentId> neededRecords = new HashSet<>();

  /** The events that get a larger mask. */
  private final BitSet blanked = new BitSet();

  /**
   * The events that need a row in any case, and those that need one if their record is replaced.
   */
  private final BitSet required = new BitSet();

  private final BitSet candidates = new BitSet();

  /** The digests of the candidates, in their order. */
  private ByteBuffer digests = ByteBuffer.allocate(0);

  private BitSet laterEvents = new BitSet();
  private long generation = 1;
  private long savedBytes;
  private boolean hasProvisional;
  private int nextEvent;

  /**
   * Plans the purge of a container document.
   *
   * @param attachedBytes returns the total length of the attachments that a payload references
   * @throws PurgePostponedException if the purge could change how the document merges
   */
  PurgePlan(
      LocalStore local,
      HistoryReader histories,
      DocumentName name,
      CachedDocument document,
      PurgeGoal goal,
      ToLongFunction<byte[]> attachedBytes) {
    this.local = local;
    this.attachedBytes = attachedBytes;
    this.histories = histories;
    this.name = name;
    this.heads = local.heads(name.documentId());
    Events<Payload> events = document.events();
    ContainerType rootType = ContainerType.of(name.rootType()).orElseThrow();
    dead = new DeadContent(rootType, events);
    isDeleted = isDeleted(name, document);
    isAttestation = goal instanceof PurgeGoal.Attestation;
    if (!isAttestation && !(goal instanceof PurgeGoal.Consolidation)) {
      retainLiveContent(document, rootType, goal);
    }
    BlockOpener opener = histories.opener(name.scope());
    for (int event = 0; event < events.size(); event++) {
      examine(events, event, opener, goal);
    }
    if (hasProvisional && document.state().lacksPurgedContent()) {
      throw new PurgePostponedException(
          "the document lacks values of an earlier purge that has no effect; sync with a device that has those values, or write the affected fields again");
    }
    if (goal instanceof PurgeGoal.Expired expired
        && !expired.includesSmallValues()
        && savedBytes < RECORD_BYTES) {
      required.clear();
    }
    selectRows(events);
  }

  /**
   * A skipped block may take effect later, so the content that it would make visible is retained
   * too.
   */
  private void retainLiveContent(CachedDocument document, ContainerType rootType, PurgeGoal goal) {
    Events<Payload> events = document.events();
    dead.retain(document.state());
    if (IntStream.range(0, events.size()).anyMatch(event -> !events.counts(event))) {
      dead.retain(EventVersion.withoutSkips(events).merge(rootType));
    }
    if (goal instanceof PurgeGoal.Expired expired) {
      List<Cid> expiredHeads = local.arrivals().headsAt(target(), expired.limitMillis());
      EventVersion version = EventVersion.at(events, expiredHeads);
      retainEarlier(version, rootType);
      // A concurrent edit that has arrived since may have made a removed value visible again.
      version.withConcurrentEvents(expiredHeads).ifPresent(one -> dead.retain(one.merge(rootType)));
    } else if (goal instanceof PurgeGoal.Repetition) {
      retainEarlier(EventVersion.at(events, local.ownPurges().heads(target())), rootType);
    }
  }

  private void retainEarlier(EventVersion version, ContainerType rootType) {
    dead.retain(version.merge(rootType));
    laterEvents = version.laterEvents();
  }

  static boolean isDeleted(DocumentName name, CachedDocument document) {
    return name.rootType() == ContainerType.MAP.number() && !document.snapshot().exists();
  }

  /**
   * A concurrent edit or a revert restores a deleted document, and then needs its values. A deleted
   * document therefore loses only its attachments, and only to a retention.
   */
  private PurgeMask deadItems(int event, Payload payload) {
    return isDeleted
        ? dead.valuesOf(
            event, payload, value -> attachedBytes.applyAsLong(DagCbor.encode(value)) > 0)
        : dead.of(event, payload);
  }

  PurgeIndex.Target target() {
    return new PurgeIndex.Target(name.scope(), name.documentId());
  }

  private void examine(Events<Payload> events, int event, BlockOpener opener, PurgeGoal goal) {
    Block stored = local.blocks().require(name.documentId(), events.id(event)).block();
    if (isAttestation) {
      required.set(
          event,
          events.counts(event)
              && opener.isProvisional(stored)
              && opener.trustIn(stored) == StubTrust.LOCAL);
      candidates.set(event, required.get(event));
      return;
    }
    // A purge must not give effect to content that nobody attests.
    Payload payload = readPayload(stored, opener);
    if (payload.isVoid() || opener.isRevokedStub(stored)) {
      return;
    }
    boolean isBlanked =
        !(goal instanceof PurgeGoal.Consolidation)
            && events.counts(event)
            && !laterEvents.get(event)
            && gainsFromBlanking(stored, payload, event, goal);
    List<PurgeIndex.Listing> records =
        stored.isStub() ? opener.recordsOf(stored, StubKey.of(stored)) : List.of();
    boolean isProvisional =
        stored.isStub() && records.stream().noneMatch(PurgeIndex.Listing::isApplied);
    if (isProvisional
        && (goal instanceof PurgeGoal.Consolidation || goal instanceof PurgeGoal.Repetition)) {
      return;
    }
    hasProvisional |= isProvisional;
    blanked.set(event, isBlanked);
    required.set(event, isBlanked || isProvisional);
    candidates.set(event, isBlanked || stored.isStub());
    for (PurgeIndex.Listing one : isProvisional ? List.<PurgeIndex.Listing>of() : records) {
      StubKey key = StubKey.of(stored);
      if (isBlanked || !one.record().maskOf(key).equals(Optional.of(payload.mask()))) {
        replacedRecords.add(one.entry().id());
        required.set(event);
      }
      if (!RecordCoverage.isSuperseded(one.record(), key, records)) {
        neededRecords.add(one.entry().id());
      }
    }
  }

  /** Without one block's ops, the indexes in later blocks would select the wrong characters. */
  private static Payload readPayload(Block stored, BlockOpener opener) {
    Block readable = opener.open(stored);
    if (readable.payloadType() == Block.TYPE_SEALED
        || (readable.isStub() && !readable.isOpened())) {
      throw new PurgePostponedException(
          "this device cannot decrypt commit "
              + stored.cid()
              + "; sync first, or purge on another device");
    }
    return Payload.of(readable);
  }

  private boolean gainsFromBlanking(Block stored, Payload payload, int event, PurgeGoal goal) {
    PurgeMask mask = deadItems(event, payload);
    if (payload.mask().containsAll(mask)) {
      return false;
    }
    if (!(goal instanceof PurgeGoal.Expired expired) || expired.includesSmallValues()) {
      return true;
    }
    // An encrypted block may be compressed, and then takes less space than its payload.
    int length = payload.bytes().length;
    byte[] blank = payload.blank(name.documentId(), mask).bytes();
    long saved =
        attachedBytes.applyAsLong(payload.bytes())
            - attachedBytes.applyAsLong(blank)
            + (stored.isStub() ? length : Math.min(length, stored.payload().length))
            - blank.length
            - mask.toBytes().length
            - (stored.isStub() ? 0 : STUB_BYTES);
    savedBytes += Math.max(0, saved);
    return saved > 0;
  }

  private void selectRows(Events<Payload> events) {
    // An outdated record also remains if it lists a block that is no stub here. Repeating its other
    // rows again would not help.
    boolean isUseless =
        !isAttestation
            && blanked.isEmpty()
            && !hasProvisional
            && Collections.disjoint(replacedRecords, neededRecords);
    if (required.isEmpty() || isUseless) {
      candidates.clear();
      return;
    }
    for (PurgeIndex.Entry entry : local.purges().entries(target())) {
      local
          .purges()
          .record(entry)
          .ifPresent(
              record -> {
                generation =
                    Math.min(Block.COUNT_MAX, Math.max(generation, record.generation() + 1));
                if (entry.state() == PurgeIndex.State.APPLIED
                    && record.keys().size() < SMALL_RECORD_ROWS) {
                  replacedRecords.add(entry.id());
                }
              });
    }
    digests = ByteBuffer.allocate(DIGEST_BYTES * candidates.cardinality());
    candidates.stream().forEach(event -> digests.put(events.id(event).digest().bytes()));
    digests.rewind();
  }

  DocumentName name() {
    return name;
  }

  Frontier heads() {
    return heads;
  }

  boolean isAttestation() {
    return isAttestation;
  }

  long generation() {
    return generation;
  }

  /** Returns true if the document has commits that were too recent to be purged. */
  boolean hasRecentCommits() {
    return !laterEvents.isEmpty();
  }

  boolean hasMoreRows() {
    return candidates.nextSetBit(nextEvent) >= 0;
  }

  /** Returns the next rows, as many as fit into one record. The list may be empty. */
  List<PurgeRecord.Row> nextRows(int bytesMax) {
    BlockOpener opener = histories.opener(name.scope());
    List<PurgeRecord.Row> rows = new ArrayList<>();
    long bytes = 0;
    while (hasMoreRows() && rows.size() < PurgeRecord.ROWS_MAX) {
      int event = candidates.nextSetBit(nextEvent);
      byte[] digest = new byte[DIGEST_BYTES];
      digests.duplicate().get(digest);
      Optional<PurgeRecord.Row> row = rowOf(event, Cid.ofBlock(Digest.of(digest)), opener);
      bytes += row.map(PurgeRecord.Row::bytes).orElse(0);
      if (bytes > bytesMax && !rows.isEmpty()) {
        break;
      }
      row.ifPresent(rows::add);
      nextEvent = event + 1;
      digests.position(digests.position() + DIGEST_BYTES);
    }
    return rows;
  }

  private Optional<PurgeRecord.Row> rowOf(int event, Cid cid, BlockOpener opener) {
    Block stored = local.blocks().require(name.documentId(), cid).block();
    StubKey key = StubKey.of(stored);
    if (!required.get(event)
        && opener.recordsOf(stored, key).stream()
            .noneMatch(one -> replacedRecords.contains(one.entry().id()))) {
      return Optional.empty();
    }
    Payload payload = readPayload(stored, opener);
    Payload blank =
        payload.blank(
            name.documentId(), blanked.get(event) ? deadItems(event, payload) : PurgeMask.NONE);
    return Optional.of(new PurgeRecord.Row(key, stored.height(), blank.mask(), blank.bytes()));
  }
}
