package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.StoreMeter;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Replica;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Measures one document with a long history in SQLite: writing it, editing it after a restart,
 * syncing it to a new device, purging it, and erasing it. Both devices share the heap of this
 * process, so {@code -Xmx} shows how much memory these steps need. The program prints the processor
 * time, the live heap and the size of the blocks after each step. Between two steps, the device
 * finishes its packs and checkpoints, and restarts.
 *
 * <p>Each save writes a new random text with the given number of characters, and a number.
 */
public final class LongHistoryFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("LongHistoryFigures", "Measures writing, syncing and purging a long history.")
          .positional("SAVES", "1000", "the number of saves")
          .positional("CHARACTERS", "50000", "the length of each saved text")
          .flag("private", "uses a private database")
          .build(LongHistoryFigures::execute);

  private static final String NOTES = "notes";
  private static final Filter NOTE = Filter.eq("_id", "note");
  private static final int BYTES_IN_FLIGHT = 500_000;
  private static final int SAVES_IN_FLIGHT = 500;
  private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(30);

  private final InMemNetwork network = InMemNetwork.create();
  private final StoreMeter meter = new StoreMeter();
  private final int saves;
  private final Path folder;
  private final Device phone;
  private final DatabaseId database;

  private LongHistoryFigures(Path folder, int saves, boolean isPrivate) {
    this.saves = saves;
    this.folder = folder;
    this.phone = device("phone");
    Database created =
        isPrivate ? phone.pleach().createPrivateDatabase("owner") : phone.pleach().createDatabase();
    created.createCollection(NOTES);
    this.database = created.id();
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws Exception {
    int saves = arguments.count("SAVES");
    int characters = arguments.count("CHARACTERS");
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      new LongHistoryFigures(scratch.path(), saves, arguments.has("private")).run(characters);
    }
  }

  private void run(int characters) throws Exception {
    try (phone) {
      measure("writing", phone, () -> write(characters));
      measure(
          "editing after a restart",
          phone,
          () -> notes(phone).updateOne(NOTE, Update.set("title", "edited")));
      try (Device laptop = device("laptop")) {
        measure("syncing to a new device", laptop, () -> join(laptop));
      }
      measure("purging", phone, () -> notes(phone).purgeHistory(NOTE));
      try (Device laptop = device("laptop")) {
        measure("syncing the purge", laptop, () -> sync(laptop));
      }
      try (Device tablet = device("tablet")) {
        measure("syncing to a new device after the purge", tablet, () -> join(tablet));
      }
      measure(
          "editing after the purge",
          phone,
          () -> notes(phone).updateOne(NOTE, Update.set("title", "purged")));
      measure("erasing", phone, () -> notes(phone).erase(NOTE));
    }
  }

  private Device device(String name) {
    return Device.onNetwork(network, folder.resolve(name), path -> meter.wrap(Device.sqlite(path)));
  }

  private static void restart(Device device) {
    device.close();
    device.start();
  }

  private Collection notes(Device device) {
    return device.pleach().database(database).collection(NOTES);
  }

  private void write(int characters) {
    Collection notes = notes(phone);
    Random random = new Random(1);
    int inFlight = Math.max(1, Math.min(SAVES_IN_FLIGHT, BYTES_IN_FLIGHT / characters));
    char[] text = new char[characters];
    for (int save = 1; save <= saves; save++) {
      for (int i = 0; i < characters; i++) {
        text[i] = (char) ('!' + random.nextInt(94));
      }
      Update update =
          Update.combine(Update.set("text", new String(text)), Update.set("save", save));
      CompletionStage<?> written = notes.updateOneAsync(NOTE, update, UpdateOptions.upsert());
      if (save % inFlight == 0 || save == saves) {
        written.toCompletableFuture().join();
      }
    }
  }

  private void join(Device other) throws InterruptedException {
    Database source = phone.pleach().database(database);
    other.pleach().replica().addReplicator(address()).toCompletableFuture().join();
    if (database.isPrivate()) {
      other.pleach().join(source.members().invite(InviteTerms.of(Role.WRITE)));
    } else {
      other.pleach().joinDatabase(database);
    }
    sync(other);
  }

  private PeerAddress address() {
    return phone.pleach().replica().listenAddresses().get(0);
  }

  private void sync(Device other) throws InterruptedException {
    other.pleach().replica().addReplicator(address()).toCompletableFuture().join();
    ScopeId scope = phone.pleach().database(database).scope(NOTES).scopeId();
    Device.await(200, SYNC_TIMEOUT, () -> digest(other, scope).equals(digest(phone, scope)));
    List<?> problems = other.pleach().replica().purges().problems().toCompletableFuture().join();
    if (!problems.isEmpty()
        || !notes(other).findById("note").equals(notes(phone).findById("note"))) {
      throw new IllegalStateException("the devices differ: " + problems);
    }
  }

  private static Sum128 digest(Device device, ScopeId scope) {
    Replica replica = device.pleach().replica();
    return CompletableFuture.supplyAsync(
            () -> replica.digestOnLane(scope), replica.scheduler()::run)
        .join();
  }

  private interface Step {
    void run() throws Exception;
  }

  private void measure(String label, Device device, Step step) throws Exception {
    long startNanos = CpuClock.processNow();
    step.run();
    double seconds = (CpuClock.processNow() - startNanos) / 1e9;
    System.gc();
    long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    long compactionStartNanos = CpuClock.processNow();
    Compaction.await(meter, saves);
    double compactionSeconds = (CpuClock.processNow() - compactionStartNanos) / 1e9;
    restart(device);
    System.out.printf(
        Locale.ROOT,
        "%s: %.1f s of processor time, %.1f s of later compaction, %.0f MB of heap,"
            + " %,d bytes of blocks%n",
        label,
        seconds,
        compactionSeconds,
        heap / 1e6,
        blockBytes(device));
  }

  /**
   * Returns the size of all stored blocks, stubs and packs of a device, including the purge
   * records.
   */
  private static long blockBytes(Device device) {
    long[] bytes = {0};
    device
        .store()
        .blocks()
        .forEach(
            block -> bytes[0] += block.bytes().length + (block.signature().isPresent() ? 64 : 0));
    for (String table : List.of("b", "pack", "stub")) {
      device
          .store()
          .indexes()
          .scan(
              table,
              new byte[0],
              new byte[0],
              (key, value) -> (bytes[0] += key.length + value.length) > 0);
    }
    return bytes[0];
  }
}
