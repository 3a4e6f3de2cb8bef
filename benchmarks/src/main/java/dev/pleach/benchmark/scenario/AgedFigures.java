package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.StoreMeter;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WriteResult;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Compares old documents with young twins, which have the same content from one insert. Three
 * devices write each history in turns, and every fifth turn is concurrent with the next turn. A new
 * device with SQLite fetches the history. Times are medians of the processor time of that device's
 * engine thread.
 */
public final class AgedFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("AgedFigures", "Compares the first edit of old and new documents.")
          .repeated("SHAPE", "task10 task100 task1000 status text array", "the histories")
          .flag("private", "uses a private database")
          .option("--edits N", "50000", "the maximum number of edits per document")
          .build(AgedFigures::execute);

  private static final String NOTES = "notes";
  private static final int ROUNDS = 5;

  private final InMemNetwork network = InMemNetwork.create();
  private final StoreMeter meter = new StoreMeter();
  private final Path folder;
  private final AgedShape shape;
  private final Device source;
  private int nextEdit = 1_000_000;

  private AgedFigures(Path folder, AgedShape shape) {
    this.folder = folder;
    this.shape = shape;
    this.source = inMemory("source");
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws Exception {
    boolean isPrivate = arguments.has("private");
    List<AgedShape> shapes =
        arguments.choose(
            "SHAPE",
            arguments.texts("SHAPE"),
            AgedShape.values(),
            one -> one.name().toLowerCase(Locale.ROOT));
    int editsMax = arguments.count("--edits");
    for (AgedShape shape : shapes) {
      int edits = Math.min(editsMax, shape.edits);
      System.out.printf(Locale.ROOT, "%s: %d x %d edits%n", shape, shape.documents, edits);
      try (ScratchDirectory scratch = ScratchDirectory.create()) {
        new AgedFigures(scratch.path(), shape).run(edits, isPrivate);
      }
    }
  }

  private Device inMemory(String name) {
    return Device.onNetwork(network, folder.resolve(name), any -> InMemStore.create());
  }

  private void run(int edits, boolean isPrivate) throws InterruptedException {
    try (source;
        Device device =
            Device.onNetwork(
                network, folder.resolve("new"), path -> meter.wrap(Device.sqlite(path)))) {
      Database database =
          isPrivate
              ? source.pleach().createPrivateDatabase("owner")
              : source.pleach().createDatabase();
      database.createCollection(NOTES).insertOne(AgedShape.initial("other"));
      IntStream.range(0, shape.documents)
          .forEach(i -> notes(source).insertOne(AgedShape.initial("old" + i)));
      try (Device second = inMemory("second");
          Device third = inMemory("third")) {
        join(second);
        join(third);
        write(edits, List.of(source, second, third));
      }
      notes(source).insertOne(notes(source).findById("old0").orElseThrow().with("_id", "young"));
      join(device);
      Compaction.await(meter, edits);
      compare(
          "first received edit after a restart",
          device,
          id -> {
            if (!database.awaitPeers(edit(source, id), 1, Device.TIMEOUT)) {
              throw new IllegalStateException("the edit of " + id + " was not delivered");
            }
          });
      compare("first local edit after a restart", device, id -> edit(device, id));
    }
  }

  private void write(int edits, List<Device> writers) throws InterruptedException {
    // A turn that was written offline is always followed by the turn that reconnects.
    for (int turn = 0; turn * shape.editsPerTurn < edits || turn % 5 == 4; turn++) {
      Device writer = writers.get(turn % writers.size());
      writer.pleach().setOnline(turn % 5 != 3);
      List<CompletionStage<?>> writes = new ArrayList<>();
      for (int i = 0; i < shape.documents * shape.editsPerTurn; i++) {
        writes.add(
            notes(writer)
                .updateOneAsync(
                    Filter.eq("_id", "old" + i / shape.editsPerTurn),
                    shape.edit(turn * shape.editsPerTurn + i % shape.editsPerTurn),
                    UpdateOptions.upsert()));
      }
      writes.forEach(write -> write.toCompletableFuture().join());
      if (turn % 5 == 4) {
        writers.forEach(one -> one.pleach().setOnline(true));
        writers.stream().skip(1).forEach(this::connect);
      }
      if (turn % 5 != 3) {
        Device.await(4, () -> writers.stream().map(this::digest).distinct().count() == 1);
      }
    }
  }

  private void compare(String label, Device device, Consumer<String> operation) {
    double[] young = new double[ROUNDS];
    double[] old = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++, nextEdit++) {
      device.close();
      device.start();
      // An open collection merges the edits that it receives.
      var unused = notes(device).findById("other");
      connect(device);
      operation.accept("other");
      young[round] = millis(device, () -> operation.accept("young"));
      old[round] = millis(device, () -> operation.accept("old0"));
    }
    Arrays.sort(young);
    Arrays.sort(old);
    System.out.printf(
        Locale.ROOT,
        "  %s: old %.1f ms, young %.1f ms%n",
        label,
        old[ROUNDS / 2],
        young[ROUNDS / 2]);
  }

  private static double millis(Device device, Runnable operation) {
    Supplier<Long> clock = ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;
    long start = onEngine(device, clock);
    operation.run();
    return (onEngine(device, clock) - start) / 1e6;
  }

  private WriteResult edit(Device device, String id) {
    return notes(device).updateOne(Filter.eq("_id", id), shape.edit(nextEdit));
  }

  private static Collection notes(Device device) {
    return device.pleach().databases().get(0).awaitCollection(NOTES, Device.TIMEOUT);
  }

  private void connect(Device device) {
    device
        .pleach()
        .replica()
        .connect(source.pleach().replica().listenAddresses().get(0))
        .toCompletableFuture()
        .join();
  }

  private void join(Device device) throws InterruptedException {
    Database database = source.pleach().databases().get(0);
    connect(device);
    Database joined =
        database.isPrivate()
            ? device.pleach().join(database.members().invite(InviteTerms.of(Role.WRITE)))
            : device.pleach().joinDatabase(database.id());
    joined.awaitCollection(NOTES, Device.TIMEOUT);
    Device.await(200, () -> digest(device).equals(digest(source)));
  }

  private Sum128 digest(Device device) {
    ScopeId scope = source.pleach().databases().get(0).scope(NOTES).scopeId();
    return onEngine(device, () -> device.pleach().replica().digestOnLane(scope));
  }

  private static <T> T onEngine(Device device, Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, device.pleach().replica().scheduler()::run).join();
  }
}
