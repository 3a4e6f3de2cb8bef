package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.Command;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Replica;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Measures the cost of catching up with commits through a remote storage: sequential request steps,
 * requests and bytes. The reader already has all earlier commits. For comparison, the program
 * prints the bytes of a direct sync between two peers, and the files that git changes in a bare
 * repository for similar commits.
 */
public final class StorageFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("StorageFigures", "Compares a remote storage with direct sync and git.")
          .repeated("COMMITS", "10 1000 100000", "the numbers of commits that the reader lacks")
          .option("--initial N", "20000", "the number of commits that the reader has")
          .build(StorageFigures::execute);

  private static final int DOCUMENTS = 1_000;

  private final InMemStorage storage = new InMemStorage();
  private final InMemNetwork network = InMemNetwork.create();
  private final Node alice = new Node();
  private final Node bob = new Node();
  private final Node carol = new Node();
  private int written;

  private StorageFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws IOException, InterruptedException {
    List<Integer> all = arguments.counts("COMMITS", 0);
    int initial = arguments.count("--initial");
    System.out.println(
        "commits  one after another  requests      bytes  peers, bytes   git: files, bytes");
    for (int commits : all) {
      StorageFigures figures = new StorageFigures();
      StorageTrafficCounter storageTraffic = figures.run(initial, commits);
      Git.Change git = Git.run(initial, commits, DOCUMENTS);
      System.out.printf(
          Locale.ROOT,
          "%,7d %18d %9d %,10d %,13d %12d %,10d%n",
          commits,
          storageTraffic.steps,
          storageTraffic.requests.get(),
          storageTraffic.bytes.get(),
          figures.directSyncBytes,
          git.files(),
          git.bytes());
    }
  }

  private long directSyncBytes;

  private StorageTrafficCounter run(int initial, int commits) {
    alice.runAndSyncStorage(replica -> write(replica, initial), new StorageTrafficCounter(true));
    bob.runAndSyncStorage(replica -> {}, new StorageTrafficCounter(true));
    alice.syncDirectly(carol);
    alice.runAndSyncStorage(replica -> write(replica, commits), new StorageTrafficCounter(true));
    StorageTrafficCounter traffic = new StorageTrafficCounter(true);
    bob.runAndSyncStorage(replica -> {}, traffic);
    directSyncBytes = alice.syncDirectly(carol);
    if (!bob.roots().equals(alice.roots()) || !carol.roots().equals(alice.roots())) {
      throw new IllegalStateException("the replicas did not converge");
    }
    return traffic;
  }

  private void write(Replica replica, int commits) {
    int before = written;
    AsyncBatchRunner.run(
        500,
        commits,
        i ->
            replica.edit(
                BenchmarkReplica.document("d" + (before + i) % DOCUMENTS),
                (editor, now) -> editor.set(Path.of("n"), Value.of(before + i))));
    written += commits;
  }

  /** An action on a running replica. */
  private interface ReplicaAction {
    void runOn(Replica replica);
  }

  private final class Node {
    private final Store store = InMemStore.create();
    private final KeyStore keys = InMemKeyStore.create();

    void runAndSyncStorage(ReplicaAction work, StorageTrafficCounter traffic) {
      try (BenchmarkReplica benchmarkReplica = new BenchmarkReplica(store, keys)) {
        work.runOn(benchmarkReplica.replica());
        BenchmarkReplica.await(benchmarkReplica.replica().via(traffic.wrap(storage.open())).sync());
        traffic.isStopped = true;
      }
    }

    Object roots() {
      try (BenchmarkReplica benchmarkReplica = new BenchmarkReplica(store, keys)) {
        return BenchmarkReplica.await(benchmarkReplica.replica().roots());
      }
    }

    /** Syncs directly with another node and returns the bytes sent in both directions. */
    long syncDirectly(Node other) {
      try (BenchmarkReplica local =
              new BenchmarkReplica(store, keys, network.transport(keys.peerKey()));
          BenchmarkReplica remote =
              new BenchmarkReplica(
                  other.store, other.keys, network.transport(other.keys.peerKey()))) {
        Replica remoteReplica = remote.replica();
        BenchmarkReplica.await(local.replica().connect(remoteReplica.listenAddresses().get(0)));
        BenchmarkReplica.await(remoteReplica.awaitInSync());
        BenchmarkReplica.await(local.replica().awaitInSync());
        PeerStatus peer = BenchmarkReplica.await(remoteReplica.status()).peers().get(0);
        return peer.bytesIn() + peer.bytesOut();
      }
    }
  }

  /**
   * Measures the same workload with git: commits to small files, pushed to a bare repository in a
   * folder.
   */
  private static final class Git {
    /** The files that changed in the folder, which a reader must download. */
    record Change(int files, long bytes) {}

    static Change run(int before, int commits, int documents)
        throws IOException, InterruptedException {
      java.nio.file.Path scratch = Files.createTempDirectory("pleach-git-");
      java.nio.file.Path work = scratch.resolve("work");
      java.nio.file.Path shared = scratch.resolve("shared");
      git(scratch, "init", "-q", "work");
      git(scratch, "init", "-q", "--bare", "shared");
      commit(work, 0, before, documents);
      git(work, "push", "-q", shared.toString(), "main");
      Map<String, String> old = files(shared);
      commit(work, before, commits, documents);
      git(work, "push", "-q", shared.toString(), "main");
      int files = 0;
      long bytes = 0;
      for (Map.Entry<String, String> file : files(shared).entrySet()) {
        if (!file.getValue().equals(old.get(file.getKey()))) {
          files++;
          bytes += Files.size(shared.resolve(file.getKey()));
        }
      }
      try (Stream<java.nio.file.Path> all = Files.walk(scratch)) {
        all.sorted(java.util.Comparator.reverseOrder()).forEach(path -> path.toFile().delete());
      }
      return new Change(files, bytes);
    }

    private static Map<String, String> files(java.nio.file.Path folder) throws IOException {
      Map<String, String> found = new TreeMap<>();
      try (Stream<java.nio.file.Path> all = Files.walk(folder)) {
        all.filter(Files::isRegularFile)
            .forEach(file -> found.put(folder.relativize(file).toString(), version(file)));
      }
      return found;
    }

    private static String version(java.nio.file.Path file) {
      try {
        return Digest.sha256(Files.readAllBytes(file)).toString();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static void commit(java.nio.file.Path work, int from, int commits, int documents)
        throws IOException, InterruptedException {
      Process importing =
          new ProcessBuilder("git", "fast-import", "--quiet")
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .directory(work.toFile())
              .start();
      try (OutputStream out = new BufferedOutputStream(importing.getOutputStream())) {
        for (int i = from; i < from + commits; i++) {
          String text = "n: " + i + "\n";
          String before = i == from && from > 0 ? "from refs/heads/main^0\n" : "";
          String commit =
              "commit refs/heads/main\ncommitter a <a@b> %d +0000\ndata 1\nx\n%s"
                      .formatted(1_700_000_000L + i, before)
                  + "M 644 inline d%d\ndata %d\n%s\n".formatted(i % documents, text.length(), text);
          out.write(commit.getBytes(StandardCharsets.UTF_8));
        }
      }
      require(importing.waitFor() == 0);
    }

    private static void git(java.nio.file.Path folder, String... arguments)
        throws IOException, InterruptedException {
      List<String> command = new ArrayList<>(List.of("git"));
      command.addAll(List.of(arguments));
      Process git = new ProcessBuilder(command).directory(folder.toFile()).inheritIO().start();
      require(git.waitFor() == 0);
    }

    private static void require(boolean succeeded) {
      if (!succeeded) {
        throw new IllegalStateException("git failed");
      }
    }
  }
}
