package dev.pleach.benchmark.peers;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.adapter.sqlite.SqliteStoreProvider;
import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.WatchStart;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreProvider;
import java.io.File;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Syncs notes between two complete nodes in this process. The nodes use the adapters of {@code
 * Pleach.open(folder)}: SQLite with writes forced to disk, and libp2p, here on loopback and without
 * mDNS. {@code orbitdb/peer.mjs} does the same work with OrbitDB.
 */
final class TwoNodeWork implements Work {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int NOTE_LENGTH = 240;
  private static final String NOTES = "notes";
  private static final String TEXT = "text";

  private final Task task;
  private final List<String> texts;

  /** The running nodes: the sender first, and the receiver last. */
  private final Deque<Node> nodes = new ArrayDeque<>();

  private final BlockingQueue<Document> received = new LinkedBlockingQueue<>();
  private String result = "";
  private Watch watch = () -> {};

  /** Prepares {@link Task#FILL} or {@link Task#FOLLOW} with a history from {@link #notes}. */
  TwoNodeWork(Task task, History history) {
    this.task = task;
    this.texts =
        history.transactions().stream()
            .map(transaction -> transaction.patches().get(0).inserted())
            .toList();
    if (task == Task.FILL) {
      startSender(texts);
    }
  }

  /** Returns a history in which each transaction contains the text of one note. */
  static History notes(int count) {
    WordGenerator words = new WordGenerator(new Random(count));
    List<Transaction> all = new ArrayList<>();
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      StringBuilder text = new StringBuilder();
      while (text.length() < NOTE_LENGTH) {
        text.append(words.nextChar());
      }
      texts.add(text.toString());
      List<Integer> parents = i == 0 ? List.of() : List.of(i - 1);
      all.add(new Transaction(0, parents, List.of(new Patch(0, 0, text.toString()))));
    }
    return new History(all, String.join("\n", texts));
  }

  private void startSender(List<String> initialTexts) {
    nodes.add(new Node());
    database(nodes.getFirst().pleach)
        .createCollection(NOTES)
        .insertMany(
            IntStream.range(0, initialTexts.size())
                .mapToObj(i -> Document.of("_id", "note" + i).with(TEXT, initialTexts.get(i)))
                .toList());
  }

  private static Database database(Pleach sender) {
    return sender.publicDatabase(NOTES);
  }

  @Override
  public void prepare() {
    closeAllBut(task == Task.FILL ? 1 : 0);
    if (task == Task.FOLLOW) {
      startSender(List.of(""));
    }
    nodes.add(new Node());
    if (task == Task.FOLLOW) {
      join();
      awaitDocument();
    }
  }

  /**
   * Joins the receiver to the database, and watches every existing or new document. A document is
   * reported once it is durable on the receiver.
   */
  private void join() {
    watch =
        nodes
            .getLast()
            .pleach
            .join(database(nodes.getFirst().pleach).invite())
            .awaitCollection(NOTES, TIMEOUT)
            .watch(
                Filter.all(), WatchStart.EXISTING, event -> event.after().ifPresent(received::add));
  }

  private Document awaitDocument() {
    try {
      Document next = received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (next == null) {
        throw new IllegalStateException(
            "the receiving node reported no document within " + TIMEOUT);
      }
      return next;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void run() {
    result = task == Task.FILL ? fill() : follow();
  }

  @Override
  public String result() {
    return result;
  }

  private String fill() {
    join();
    Map<String, String> receivedTexts = new HashMap<>();
    while (receivedTexts.size() < texts.size()) {
      Document note = awaitDocument();
      receivedTexts.put(note.text("_id").orElseThrow(), note.text(TEXT).orElseThrow());
    }
    return IntStream.range(0, texts.size())
        .mapToObj(i -> receivedTexts.getOrDefault("note" + i, ""))
        .collect(Collectors.joining("\n"));
  }

  private String follow() {
    Collection notes = database(nodes.getFirst().pleach).createCollection(NOTES);
    List<String> receivedTexts = new ArrayList<>();
    for (String text : texts) {
      notes.updateOne(Filter.eq("_id", "note0"), Update.set(TEXT, text));
      receivedTexts.add(awaitDocument().text(TEXT).orElseThrow());
    }
    return String.join("\n", receivedTexts);
  }

  /** Stops the receiver and returns the size of its database file. */
  @Override
  public long bytes() {
    watch.close();
    try (Node receiver = nodes.removeLast()) {
      receiver.stop();
      return new File(receiver.folder.path().toFile(), "pleach.db").length();
    }
  }

  private void closeAllBut(int count) {
    watch.close();
    while (nodes.size() > count) {
      nodes.removeLast().close();
    }
    received.clear();
  }

  @Override
  public void close() {
    closeAllBut(0);
  }

  /** A node in a temporary folder, which is deleted when the node is closed. */
  private static final class Node implements AutoCloseable {
    private final ScratchDirectory folder = ScratchDirectory.create();
    private final Store store =
        new SqliteStoreProvider()
            .open(Settings.NONE.with(StoreProvider.DIRECTORY, folder.path().toString()));
    private final Pleach pleach;

    Node() {
      KeyStore keys = FileKeyStore.in(folder.path());
      Libp2pOptions loopback =
          Libp2pOptions.defaults()
              .withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0"))
              .withoutMdns();
      pleach =
          Pleach.open(
              PleachOptions.builder(store, keys)
                  .transport(Libp2pTransports.create(keys.peerKey(), loopback))
                  .build());
    }

    void stop() {
      pleach.close();
      store.close();
    }

    @Override
    public void close() {
      stop();
      folder.close();
    }
  }
}
