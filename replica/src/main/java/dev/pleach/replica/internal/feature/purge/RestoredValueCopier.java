package dev.pleach.replica.internal.feature.purge;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DeadContent;
import dev.pleach.crdt.DeleteOverride;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Events;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.commit.LocalAuthor;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.commit.TransactionGate;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the values that this device has restored by undoing a delete, if a concurrent purge has
 * found them deleted. The values are written again before the purge is applied. Must be used only
 * on the engine thread.
 */
final class RestoredValueCopier {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredValueCopier.class);

  private final LocalStore local;
  private final HistoryReader histories;
  private final DocumentCache documents;
  private final TransactionGate gate;
  private final LocalAuthor author;
  private final LocalCommitQueue commits;

  /** The undos whose values are safe from each record that is being applied. */
  private final Map<DocumentId, List<Cid>> handled = new HashMap<>();

  RestoredValueCopier(
      HistoryReader histories,
      DocumentCache documents,
      TransactionGate gate,
      LocalAuthor author,
      LocalCommitQueue commits) {
    this.local = histories.local();
    this.histories = histories;
    this.documents = documents;
    this.gate = gate;
    this.author = author;
    this.commits = commits;
  }

  /** Returns the task that must run, outside any other commit, before a record is applied. */
  Optional<Runnable> taskBefore(DocumentName name, PurgeRecord record) {
    List<Cid> overrides = unseenOverrides(name, record);
    if (handled.getOrDefault(record.id(), List.of()).containsAll(overrides)) {
      return Optional.empty();
    }
    return Optional.of(
        () -> {
          try {
            copy(name, record, overrides);
          } catch (NotAllowedException e) {
            LOG.warn("a purge removes restored values of {}: {}", record.target(), e.getMessage());
          } catch (CorruptDataException e) {
            local.corruption().reportSuspect(record.target(), e);
            throw e;
          }
          handled.put(record.id(), overrides);
        });
  }

  void onApplied(PurgeRecord record) {
    handled.remove(record.id());
  }

  private List<Cid> unseenOverrides(DocumentName name, PurgeRecord record) {
    if (name.rootType() != ContainerType.MAP.number()
        || local.rows().tips(record.target()).stream()
            .noneMatch(
                tip -> author.isLocal(tip.author()) && !record.heads().contains(tip.cid()))) {
      return List.of();
    }
    return gate.blocksAfter(record.target(), Frontier.of(record.heads())).stream()
        .filter(block -> author.isLocal(block.author()))
        .map(Block::cid)
        .filter(cid -> DeleteOverride.isOverride(histories.read(name, cid)))
        .toList();
  }

  private void copy(DocumentName name, PurgeRecord record, List<Cid> overrides) {
    Events<Payload> events = documents.openLatest(name).events();
    List<Cid> undos = overridesOfSeenDeletes(events, record, overrides);
    if (undos.isEmpty()) {
      return;
    }
    // An item is restored if it precedes an undo, and a purge after the undos would retain the
    // item.
    BitSet unseenByUndos = EventVersion.at(events, undos).laterEvents();
    List<Cid> heads = Stream.concat(record.heads().stream(), undos.stream()).toList();
    DeadContent dead = new DeadContent(ContainerType.MAP, events);
    dead.retain(EventVersion.at(events, heads).merge(ContainerType.MAP));
    DocumentSnapshot purged = mergeBlanked(events, record, (_, mask) -> mask);
    DocumentSnapshot restored =
        mergeBlanked(
            events,
            record,
            (event, mask) -> unseenByUndos.get(event) ? mask : dead.of(event, events.op(event)));
    DocumentEdit edit =
        new DocumentEdit(
            name, (editor, _) -> DeleteOverride.copyPurgedFields(editor, purged, restored));
    commits.commitNow(List.of(LocalEdit.withCommitsOnly(edit)), List.of());
  }

  /**
   * Returns the undos that take effect and are concurrent with a delete that the purge has seen.
   */
  private static List<Cid> overridesOfSeenDeletes(
      Events<Payload> events, PurgeRecord record, List<Cid> overrides) {
    BitSet unseen = EventVersion.at(events, record.heads()).laterEvents();
    return overrides.stream()
        .map(cid -> events.find(cid).orElse(-1))
        .filter(override -> override >= 0 && events.counts(override))
        .filter(
            override ->
                IntStream.range(0, events.size())
                    .filter(event -> !unseen.get(event) && !events.isAncestor(event, override))
                    .anyMatch(event -> DeleteOverride.isDelete(events.op(event))))
        .map(events::id)
        .toList();
  }

  /**
   * Merges the document after blanking the events that a record lists.
   *
   * @param masks returns the items to blank, given an event and its mask in the record
   */
  private DocumentSnapshot mergeBlanked(
      Events<Payload> events, PurgeRecord record, BiFunction<Integer, PurgeMask, PurgeMask> masks) {
    IntFunction<Payload> payloads =
        event -> {
          Block stored = local.blocks().require(record.target(), events.id(event)).block();
          Payload payload = events.op(event);
          return record
              .maskOf(PurgeRecord.StubKey.of(stored))
              .filter(_ -> !payload.isVoid())
              .map(mask -> payload.blank(record.target(), masks.apply(event, mask)))
              .orElse(payload);
        };
    return EventVersion.withPayloads(events, payloads).merge(ContainerType.MAP).snapshot();
  }
}
