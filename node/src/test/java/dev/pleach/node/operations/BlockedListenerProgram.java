package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.crdt.Patch;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.MessageTopic;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.TextEvent;
import dev.pleach.docdb.TextWatch;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.WatchStart;
import dev.pleach.port.Store;
import dev.pleach.replica.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * Blocks the listener thread, gives each kind of queue more events than a heap of 80 MB holds, and
 * then verifies what the listeners receive. The argument is a folder.
 */
final class BlockedListenerProgram {
  private static final int DOCUMENTS = 4_000;

  /** The former states of this many documents exceed the budget. */
  private static final int CHANGED = 1_200;

  private static final int EDITS = 160;

  /** Java stores this character in two bytes. */
  private static final String WIDE = "\u20ac";

  private static final ExecutorService NETWORK_THREAD = Executors.newSingleThreadExecutor();

  private final Semaphore gate = new Semaphore(0);
  private final Pleach pleach;
  private final Pleach sender;
  private final Collection jobs;
  private final Collection notes;

  private BlockedListenerProgram(Pleach pleach, Pleach sender) {
    this.pleach = pleach;
    this.sender = sender;
    this.jobs = ApiBridge.createDatabase(pleach).createCollection("jobs");
    this.notes = ApiBridge.createDatabase(pleach).createCollection("notes");
  }

  public static void main(String[] arguments) {
    InMemNetwork network = InMemNetwork.on(NETWORK_THREAD);
    try (SqliteStore store = SqliteStore.open(Path.of(arguments[0], "store.db"));
        Pleach pleach = open(store, network);
        Pleach sender = open(InMemStore.create(), network)) {
      sender
          .replica()
          .connect(pleach.replica().listenAddresses().get(0))
          .toCompletableFuture()
          .join();
      BlockedListenerProgram program = new BlockedListenerProgram(pleach, sender);
      program.run();
      program.followDeletions();
      program.purgeUnreadStates();
      program.dropWatchedCollection();
    } finally {
      NETWORK_THREAD.shutdown();
    }
  }

  private static Pleach open(Store store, InMemNetwork network) {
    return Pleach.open(
        PleachOptions.builder(store, InMemKeyStore.create())
            .transport(key -> network.transport(key))
            .build());
  }

  private void run() {
    List<Runnable> checks;
    AtomicReference<List<Document>> newest = new AtomicReference<>();
    jobs.find()
        .sort(Sort.descending("_id"))
        .limit(1)
        .watch((result, changes) -> newest.set(result));
    await().forever().until(() -> newest.get() != null);
    notes.watch(
        event -> {
          gate.acquireUninterruptibly();
          gate.release();
        });
    notes.insertOne(Document.of("_id", "blocks the listener thread"));
    try {
      checks =
          List.of(
              fillWatches(),
              fillTextWatch("others", false),
              fillTextWatch("own", true),
              fillTopics());
    } finally {
      gate.release();
    }
    checks.forEach(Runnable::run);
    await().forever().until(() -> newest.get().equals(List.of(job(DOCUMENTS - 1))));
  }

  record Job(int id) {}

  /** Changes and deletes more documents than the budget holds. */
  private void followDeletions() {
    AtomicInteger removed = new AtomicInteger();
    Watch watch =
        jobs.watch(
            event -> {
              boolean isExact = event.before().equals(Optional.of(job(removed.get())));
              removed.addAndGet(isExact && event.after().isEmpty() ? 1 : 0);
            });
    whileBlocked(
        () -> {
          for (int end = 50; end <= CHANGED; end += 50) {
            jobs.updateMany(Filter.lt("_id", end), Update.set("done", true));
            jobs.deleteMany(Filter.lt("_id", end));
          }
        });
    awaitValue(removed, CHANGED);
    watch.close();
  }

  /** Purges the former states that a blocked watch has unloaded, so that the watch must end. */
  private void purgeUnreadStates() {
    CompletableFuture<Problem> problem = new CompletableFuture<>();
    CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
    pleach.watchProblems(
        one -> {
          if (one.kind() == Problem.Kind.MISSED) {
            problem.complete(one);
          }
        });
    jobs.as(Mapping.of(Job.class))
        .watch(Filter.all(), WatchStart.NOW, event -> {}, failure::complete);
    whileBlocked(
        () -> {
          for (int first = CHANGED; first < 2 * CHANGED; first += 50) {
            Filter batch = Filter.and(Filter.gte("_id", first), Filter.lt("_id", first + 50));
            jobs.updateMany(batch, Update.set("body", ""));
          }
          jobs.purgeHistory(Filter.eq("_id", CHANGED + 1));
        });
    assertThat(failure.join()).isInstanceOf(QueryMemoryException.class);
    assertThat(problem.join().cause()).containsInstanceOf(QueryMemoryException.class);
  }

  /** Drops a collection whose watch has kept only the ids of its events. */
  private void dropWatchedCollection() {
    Database database = ApiBridge.createDatabase(pleach);
    Collection drafts = database.createCollection("drafts");
    CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
    drafts
        .as(Mapping.of(Job.class))
        .watch(Filter.all(), WatchStart.NOW, event -> {}, failure::complete);
    whileBlocked(
        () -> {
          for (int first = 0; first < CHANGED; first += 50) {
            drafts.insertMany(IntStream.range(first, first + 50).mapToObj(id -> job(id)).toList());
          }
          database.evictCollection("drafts");
        });
    assertThat(failure.join()).isInstanceOf(QueryMemoryException.class);
  }

  private void whileBlocked(Runnable writes) {
    gate.acquireUninterruptibly();
    notes.insertOne(Document.of("text", "blocks the listener thread"));
    try {
      writes.run();
    } finally {
      gate.release();
    }
  }

  private static Document job(int id) {
    return Document.of("_id", id, "body", id + "x".repeat(20_000));
  }

  private Runnable fillWatches() {
    Map<Integer, AtomicInteger> received = new ConcurrentHashMap<>();
    for (int watch = 0; watch < 2; watch++) {
      AtomicInteger count = received.computeIfAbsent(watch, any -> new AtomicInteger());
      jobs.watch(
          event -> count.addAndGet(event.after().equals(Optional.of(job(count.get()))) ? 1 : 0));
    }
    for (int first = 0; first < DOCUMENTS; first += 50) {
      jobs.insertMany(IntStream.range(first, first + 50).mapToObj(id -> job(id)).toList());
    }
    return () -> received.values().forEach(count -> awaitValue(count, DOCUMENTS));
  }

  private Runnable fillTextWatch(String id, boolean isOwnEdit) {
    Collection texts = ApiBridge.createDatabase(pleach).createCollection("texts");
    StringBuilder typed = new StringBuilder(WIDE + "x".repeat(250_000));
    texts.insertOne(Document.of("_id", id, "text", typed.toString()));
    StringBuffer shown = new StringBuffer();
    AtomicInteger nextVersion = new AtomicInteger();
    TextWatch watch =
        texts.watchText(
            id,
            "text",
            event -> {
              if (event.version() == nextVersion.get()) {
                nextVersion.incrementAndGet();
                apply(event, shown);
              }
            });
    for (int i = 0; i < EDITS; i++) {
      List<Document> edit = List.of(Document.of("insert", i + " "));
      typed.insert(0, i + " ");
      if (isOwnEdit) {
        assertThat(watch.edit(i, edit)).hasValue(i + 1);
      } else {
        texts.updateOne(Filter.all(), Update.editText("text", edit));
      }
      var _ = texts.findById(id).orElseThrow(); // Reading a version caches its string.
    }
    return () -> await().forever().until(() -> shown.toString().contentEquals(typed));
  }

  private static void apply(TextEvent event, StringBuffer shown) {
    for (Patch patch : event.patches()) {
      Patch.SpliceText splice = (Patch.SpliceText) patch;
      shown.replace(splice.index(), splice.end(), splice.inserted());
    }
  }

  private Runnable fillTopics() {
    AtomicInteger received = new AtomicInteger();
    for (int number = 0; number < 2; number++) {
      pleach.topic("t" + number).subscribe((from, message) -> received.set(message.length));
      for (int i = 0; i < 1_000; i++) {
        sender.topic("t" + number).publish(new byte[MessageTopic.MESSAGE_BYTES_MAX]);
        // The transport would drop the messages of a faster sender.
        CompletableFuture.runAsync(() -> {}, NETWORK_THREAD).join();
      }
    }
    return () ->
        await()
            .forever()
            .until(
                () -> {
                  sender.topic("t0").publish("!");
                  return received.get() == 1;
                });
  }

  private static void awaitValue(AtomicInteger count, int expected) {
    await().forever().until(() -> count.get() == expected);
  }
}
