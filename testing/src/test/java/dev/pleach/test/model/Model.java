package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Records what a scenario has done, and derives which writes must survive. The model does not
 * predict merges: it only knows which writes were visible on a device, and which writes were
 * removed on purpose.
 */
final class Model {
  /** All tracked writes by token, including the writes that were never acknowledged. */
  final Map<String, Write> writes = new LinkedHashMap<>();

  /** Writes that were refused with an exception, and must not take effect on any device. */
  final Set<Write> refused = new HashSet<>();

  /** Writes that are a part of a transaction. */
  final Set<Write> transactional = new HashSet<>();

  /** Writes that a delete or an undo has removed. A concurrent edit may preserve such a write. */
  final Set<Write> removed = new HashSet<>();

  /** Documents that were deleted or inserted again, which may replace their fields. */
  final Set<DocumentLocation> recreated = new HashSet<>();

  /** The commits of each acknowledged write that no device has tried to revert. */
  final Map<Write, List<Cid>> revertible = new LinkedHashMap<>();

  /** The writes that an undo or a revert has removed. */
  final Set<Write> undoneWrites = new HashSet<>();

  /** The writes that a delete has removed. */
  final Set<Write> deletedWrites = new HashSet<>();

  /** For each document, the devices that have deleted the document. */
  final Map<DocumentLocation, Set<String>> deleters = new HashMap<>();

  /** Documents in which undo has changed something. */
  final Set<DocumentLocation> undone = new HashSet<>();

  /**
   * Documents that undo has deleted or restored; docs/how-to/history-and-undo.md allows duplicates
   * in that case.
   */
  final Set<DocumentLocation> recreatedByUndo = new HashSet<>();

  /** The character or tree node that each write has added. */
  final Map<Write, String> added = new LinkedHashMap<>();

  /** The characters that each write has deleted. */
  final Map<Write, String> deletedCharacters = new LinkedHashMap<>();

  /** Documents from which a tree node was deleted. */
  final Set<DocumentLocation> prunedTrees = new HashSet<>();

  final List<Erasure> erasures = new ArrayList<>();
  final Set<ScopeId> erasedScopes = new HashSet<>();
  final List<Purge> purges = new ArrayList<>();

  /** For each device, the number of times that the device has discarded data. */
  final Map<String, Integer> discards = new HashMap<>();

  final Map<Attachment, byte[]> attachments = new HashMap<>();
  final AttachmentExpiry attachmentExpiry = new AttachmentExpiry();

  /** For each member that has lost the right to write, the writes that the owner had received. */
  final Map<String, Set<Write>> demoted = new HashMap<>();

  /** For each device, the writes that a deferred eviction has promised to send first. */
  final Map<String, Set<Write>> unsent = new TreeMap<>();

  /**
   * Devices that have been partial, and rely on others for the documents that they have evicted.
   */
  final Set<String> subscribers = new HashSet<>();

  /** Devices that were restored from a snapshot, and may have lost unsent work. */
  final Set<String> restored = new HashSet<>();

  /** True if a device has discarded unsent work, so that a transaction may lack a part. */
  boolean hasLostData;

  /**
   * The writes that were acknowledged or visible on each device, and that the device has not
   * discarded since.
   */
  private final Map<String, Set<Write>> writesByDevice = new TreeMap<>();

  /**
   * Describes a call that erases a document.
   *
   * @param visibleWrites the writes that were visible in the document, or whose incarnation was
   *     stored on the device
   */
  record Erasure(
      String author,
      DocumentLocation location,
      DocumentId document,
      List<Write> visibleWrites,
      boolean isAcknowledged) {
    boolean covers(Write write) {
      return write.document().equals(document) || visibleWrites.contains(write);
    }
  }

  /**
   * Describes an acknowledged purge of one document.
   *
   * @param discards the author's entry in {@link #discards} at the time of the purge
   * @param deadWrites the writes whose secrets the author had seen overwritten
   */
  record Purge(String author, int discards, DocumentId document, List<Write> deadWrites) {}

  /** Returns the tracked writes in a document's log, in order and with any duplicates. */
  List<Write> writesIn(Document document) {
    return document.list("log").orElse(List.of()).stream()
        .filter(token -> token instanceof Value.Text) // A purged element that returns is null.
        .map(token -> writes.get(((Value.Text) token).value()))
        .toList();
  }

  Set<Write> writesOn(String device) {
    return writesByDevice.computeIfAbsent(device, any -> new LinkedHashSet<>());
  }

  /** Returns the writes that some device has and that were neither removed nor erased. */
  List<Write> mustSurvive(Predicate<String> isParticipating) {
    return Stream.concat(writesByDevice.entrySet().stream(), unsent.entrySet().stream())
        .filter(entry -> isParticipating.test(entry.getKey()))
        .flatMap(entry -> entry.getValue().stream())
        .distinct()
        .filter(write -> !removed.contains(write) && !mayBeErased(write))
        .toList();
  }

  /** Records that a device has lost data, which may be the only copy of evicted writes. */
  void onDataLoss() {
    revertible.clear();
    unsent.clear();
    forgetEvictedWrites();
    hasLostData = true;
  }

  /** Forgets the writes that partial devices have seen, until those writes are observed again. */
  void forgetEvictedWrites() {
    subscribers.forEach(name -> writesOn(name).clear());
  }

  private boolean mayBeErased(Write write) {
    return erasedScopes.contains(write.scope())
        || erasures.stream().anyMatch(one -> one.covers(write));
  }

  /** Returns the writes that an erasure must have removed from all devices. */
  List<Write> mustBeErased() {
    List<Erasure> certain =
        erasures.stream()
            .filter(Erasure::isAcknowledged)
            .filter(one -> !restored.contains(one.author()) && !demoted.containsKey(one.author()))
            .toList();
    return writes.values().stream()
        .filter(write -> certain.stream().anyMatch(one -> one.covers(write)))
        .toList();
  }

  /** Assumes that a call with an unknown result has removed all writes of a document. */
  void removeAll(DocumentLocation location) {
    writes.values().stream()
        .filter(write -> write.location().equals(location))
        .forEach(removed::add);
  }
}
