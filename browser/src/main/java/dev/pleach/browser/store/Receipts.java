package dev.pleach.browser.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.port.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Stores the result of a call atomically with the commits of the call. A client that received no
 * response can therefore retry the call after a restart, and the call is applied exactly once.
 *
 * <p>The commits and the receipt share one log record and one flush. The receipt of a call without
 * commits, and the removal of a receipt, are written with the next call that commits. This class is
 * not thread-safe.
 */
public final class Receipts {
  /**
   * The result of a call that has started, but whose result is not stored. Either the call did not
   * fit into one log record, or the disk was full, or a compaction has removed the result.
   */
  public static final String UNKNOWN_RESULT = "";

  private final LsmTree tree;
  private final Map<String, TreeMap<Long, String>> resultsByClient = new HashMap<>();

  /** The calls that may have a receipt in the tree. */
  private final Set<CallId> stored = new HashSet<>();

  /** The calls whose receipt in memory differs from the receipt in the tree. */
  private final Set<CallId> dirty = new HashSet<>();

  /** The running calls that get no receipt. */
  private final Set<CallId> aborted = new HashSet<>();

  /**
   * Identifies a call.
   *
   * @param client the unique id of the caller
   * @param number a number that increases with each call of the client
   */
  public record CallId(String client, long number) {
    private byte[] key() {
      return Table.RECEIPTS.key((client + " " + number).getBytes(UTF_8));
    }
  }

  Receipts(LsmTree tree) {
    this.tree = tree;
    tree.scan(Table.RECEIPTS, Keys.LEAST, Keys.LEAST, () -> "the receipts of calls", this::load);
    dirty.clear();
  }

  private boolean load(byte[] key, byte[] result) {
    String text = new String(key, UTF_8);
    int space = text.lastIndexOf(' ');
    CallId call = new CallId(text.substring(0, space), Long.parseLong(text.substring(space + 1)));
    put(call, new String(result, UTF_8));
    stored.add(call);
    return true;
  }

  /** Returns the clients that have receipts. */
  public List<String> clients() {
    return new ArrayList<>(resultsByClient.keySet());
  }

  /** Returns the result of a call, or an empty optional if the call has had no effect. */
  public Optional<String> find(CallId call) {
    return Optional.ofNullable(resultsByClient.get(call.client()))
        .map(results -> results.get(call.number()));
  }

  /**
   * Runs a call, and returns its result when its commits are durable. Calls must not be nested; see
   * {@link PageStore#whenDurable}.
   *
   * @param work makes the commits, and returns a result that is not empty
   * @throws StoreException if the commits cannot be made durable; the store must then be reopened,
   *     because readers have already seen the commits
   */
  public String run(CallId call, Supplier<String> work) {
    String result = UNKNOWN_RESULT;
    tree.beginGroup(Entry.value(call.key(), new byte[0]));
    try {
      result = work.get();
      return result;
    } finally {
      if (!aborted.remove(call)) {
        put(call, result);
      }
      if (tree.hasGroupWritten()) {
        dirty.add(call); // The marker of an aborted call needs a tombstone.
        stored.add(call);
        tryWriteDirty();
      }
      tree.endGroup();
    }
  }

  /**
   * Omits the receipt of a call that has changed nothing, so that the call can run again. Must be
   * called within {@link #run}.
   */
  public void abort(CallId call) {
    aborted.add(call);
  }

  /**
   * Durably records the start of a call that commits in several steps, between which other calls
   * run. Pass the result of the call to {@link #put}.
   */
  public void markStarted(CallId call) {
    tree.prepareWrite();
    put(call, UNKNOWN_RESULT);
    writeDirty();
  }

  /** Sets the result of a call. The result becomes durable with the next call that commits. */
  public void put(CallId call, String result) {
    resultsByClient.computeIfAbsent(call.client(), _ -> new TreeMap<>()).put(call.number(), result);
    dirty.add(call);
  }

  /** Removes the receipts of a client's calls whose numbers are less than the given number. */
  public void removeBefore(String client, long number) {
    TreeMap<Long, String> results = resultsByClient.getOrDefault(client, new TreeMap<>());
    while (!results.isEmpty() && results.firstKey() < number) {
      CallId call = new CallId(client, results.firstKey());
      results.remove(call.number());
      if (stored.contains(call)) {
        dirty.add(call);
      } else {
        dirty.remove(call);
      }
    }
    if (results.isEmpty()) {
      resultsByClient.remove(client);
    }
  }

  /**
   * Replaces all results with {@link #UNKNOWN_RESULT}, because a result may contain a document that
   * was erased later. The receipts still prevent a second execution.
   */
  void discardResults() {
    for (Map.Entry<String, TreeMap<Long, String>> client : resultsByClient.entrySet()) {
      for (long number : new ArrayList<>(client.getValue().keySet())) {
        client.getValue().put(number, UNKNOWN_RESULT);
        dirty.add(new CallId(client.getKey(), number));
      }
    }
    if (!dirty.isEmpty()) {
      tree.flushMemtable(); // An empty log has space for the entries even on a full disk.
      writeDirty();
    }
  }

  private void tryWriteDirty() {
    try {
      writeDirty();
    } catch (StoreException _) {
      // The commits and the marker already have their space. The next call writes the receipts.
    }
  }

  private void writeDirty() {
    List<Entry> entries = new ArrayList<>();
    for (CallId call : dirty) {
      Optional<String> result = find(call);
      entries.add(
          result.isPresent()
              ? Entry.value(call.key(), result.get().getBytes(UTF_8))
              : tree.tombstone(call.key()));
    }
    tree.append(entries);
    for (CallId call : dirty) {
      if (find(call).isPresent()) {
        stored.add(call);
      } else {
        stored.remove(call);
      }
    }
    dirty.clear();
  }
}
