package dev.pleach.node.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.node.chaos.WriteLog.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares one snapshot of a node with the log of the clients. Every violation is an {@link
 * AssertionError}.
 */
final class SnapshotCheck {
  private final String node;
  private final WriteLog log;
  private final List<Write> writes;

  /** The ids of the documents that contain each write. */
  private final Map<Write, Set<String>> documentsByWrite = new HashMap<>();

  /** The deletions whose item is absent, and the insertions of those items. */
  private final Set<Write> deleted = new HashSet<>();

  /**
   * Asserts that the snapshot contains only writes of the clients, unchanged, in order and at most
   * once.
   */
  SnapshotCheck(String node, Snapshot snapshot, WriteLog log) {
    this.node = node;
    this.log = log;
    this.writes = log.all();
    snapshot.documents().forEach(this::addDocument);
    for (Write write : writes) {
      if (write.kind() == Write.Kind.DELETE && log.outcome(write) != Outcome.NO_EFFECT) {
        Write insertion = writes.get(Integer.parseInt(write.targets().get(0)));
        if (!documentsByWrite.containsKey(insertion)) {
          deleted.addAll(List.of(write, insertion));
        }
      }
    }
  }

  private static Set<String> expectedDocuments(Write write) {
    return switch (write.kind()) {
      case INSERT, ATTACH -> Set.of(write.id());
      case INCREMENT, APPEND -> Set.copyOf(write.targets());
      case TRANSFER -> Set.of(write.id(), write.targets().get(0), write.targets().get(1));
      case DELETE -> Set.of();
    };
  }

  private void addDocument(JsonNode document) {
    String id = document.path("_id").asText();
    List<Write> contained =
        Snapshot.writeNumbers(document).stream().map(number -> addWrite(number, id)).toList();
    if (document.path("_id").isNumber()) {
      Write write = contained.get(0);
      boolean isUnchanged =
          document.path("text").equals(write.item().path("text"))
              && document.has("file") == (write.kind() == Write.Kind.ATTACH);
      require(isUnchanged, "shows a changed item", document);
    } else if (Snapshot.LISTS.contains(id)) {
      assertAppendOrder(contained);
    } else if (!id.equals(Snapshot.COUNTERS)) {
      long balance = contained.stream().mapToLong(write -> write.amountFor(id)).sum();
      require(document.required("balance").asLong() == balance, "shows a wrong balance", document);
    }
  }

  private Write addWrite(int number, String document) {
    boolean wasSent =
        number < writes.size() && expectedDocuments(writes.get(number)).contains(document);
    require(wasSent, "shows a write that nobody made", number + " in " + document);
    Write write = writes.get(number);
    require(
        documentsByWrite.computeIfAbsent(write, key -> new HashSet<>()).add(document),
        "shows a write twice",
        write);
    return write;
  }

  private void assertAppendOrder(List<Write> appends) {
    Map<String, Integer> latestByNode = new HashMap<>();
    for (Write write : appends) {
      if (log.outcome(write) == Outcome.ACKNOWLEDGED) {
        int latest = latestByNode.merge(write.node(), write.number(), Math::max);
        require(latest == write.number(), "shows an append out of order", write);
      }
    }
  }

  /** Returns the writes that at least one document contains. */
  Set<Write> shown() {
    return documentsByWrite.keySet();
  }

  /** Returns whether the snapshot has the whole effect of a write. */
  boolean contains(Write write) {
    return deleted.contains(write) || expectedDocuments(write).equals(documentsByWrite.get(write));
  }

  /**
   * Asserts that the snapshot has the expected writes, and all parts of each write that it shows.
   */
  void assertContains(Iterable<Write> expected) {
    shown().forEach(write -> require(contains(write), "shows only a part of a write", write));
    expected.forEach(write -> require(contains(write), "lacks all or part of a write", write));
  }

  private void require(boolean holds, String violation, Object subject) {
    if (!holds) {
      throw new AssertionError(node + " " + violation + ": " + subject);
    }
  }
}
