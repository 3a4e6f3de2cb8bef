package dev.pleach.testkit.tck;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Tests crash safety with a child process that commits updates to a store until the process is
 * killed. Afterwards, each update must be stored completely or not at all, and every acknowledged
 * update must be stored.
 */
final class CrashTestWriter {
  private static final String DURABILITY_RULE =
      "S2: When commit returns Committed, the batch survives a crash of the process";

  private static final String ATOMICITY_RULE =
      "S1: A batch is atomic: after a crash at any moment it is stored completely or"
          + " not at all";

  private static final String OPENED = "opened";
  private static final String COMMITTED = "committed ";
  private static final int UPDATES = 100;
  private static final int MAX_OUTPUT_CHARS = 2_000;
  private static final int KILLED_EXIT_CODE = 128 + 9;
  private static final String NAME = "updates";
  private static final DocumentId DOCUMENT = Samples.document(7);
  private static final List<SignedBlock> CHAIN = Samples.chain(7, DOCUMENT, UPDATES, 1_000);

  private CrashTestWriter() {}

  /**
   * Commits updates until the process is killed.
   *
   * @param args the name of the suite class that opens the store, and the location of the store
   */
  public static void main(String[] args) throws IOException {
    Store store = open(args[0], Path.of(args[1]));
    System.out.println(OPENED);
    for (int i = count(store); i < UPDATES; i++) {
      store.commit(update(i));
      System.out.println(COMMITTED + (i + 1));
    }
    int _ = System.in.read(); // blocks forever, because the pipe stays open
  }

  private static Store open(String suite, Path location) {
    try {
      Constructor<?> constructor = Class.forName(suite).getDeclaredConstructor();
      constructor.setAccessible(true);
      return ((StoreReadRules) constructor.newInstance()).open(location);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Batch update(int i) {
    Batch update = Samples.update(CHAIN.get(i), heads(i));
    return new Batch(
        update.blocks(),
        update.headMoves(),
        List.of(IndexRow.put(NAME, bytes(i), bytes(i))),
        List.of(StateRecord.put(NAME, bytes(i + 1))));
  }

  private static Frontier heads(int updates) {
    return updates == 0 ? Frontier.EMPTY : Samples.frontier(CHAIN.get(updates - 1));
  }

  private static byte[] bytes(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static int count(Store store) {
    return store.states().get(NAME).map(value -> ByteBuffer.wrap(value).getInt()).orElse(0);
  }

  /**
   * Starts a child process, kills the process after the given number of updates, and returns the
   * number of acknowledged updates.
   */
  static int run(Class<?> suite, Path location, int updates) {
    try {
      Process process = start(suite, location);
      int committed = 0;
      boolean hasOpened = false;
      String output = "";
      try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = out.readLine(); line != null; line = out.readLine()) {
          if (line.matches(COMMITTED + "\\d+")) { // a truncated last line gives a lower number
            committed = Math.max(committed, Integer.parseInt(line.substring(COMMITTED.length())));
          } else if (line.equals(OPENED)) {
            hasOpened = true;
          } else if (output.length() < MAX_OUTPUT_CHARS) {
            output += line + "\n";
          }
          if (committed >= updates) {
            process.toHandle().destroyForcibly(); // unlike Process's method, keeps the pipe open
          }
        }
      } finally {
        process.destroyForcibly();
      }
      int exit = process.waitFor();
      // The suite may need more setup than its constructor, such as state that a test prepares.
      assumeTrue(hasOpened, "S1 is skipped: another process cannot open the store: " + output);
      ContractAssertions.assertTrue(
          committed >= updates || exit == KILLED_EXIT_CODE,
          "the writer process exited unexpectedly after " + committed + " commits: " + output);
      return committed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  private static Process start(Class<?> suite, Path location) throws IOException {
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            classPath,
            CrashTestWriter.class.getName(),
            suite.getName(),
            location.toString())
        .redirectErrorStream(true)
        .start();
  }

  /** Verifies the contents of the store after the process was killed. */
  static void verify(Store store, int committed) {
    int count = count(store);
    for (int i = 0; i < Math.min(UPDATES, Math.max(count, committed) + 1); i++) {
      boolean hasBlock = store.blocks().contains(CHAIN.get(i).block().cid());
      boolean hasRow = !store.indexes().get(NAME, bytes(i)).equals(Optional.empty());
      if (i < committed && !(hasBlock && hasRow && i < count)) {
        throw new AssertionError(
            DURABILITY_RULE
                + ": update "
                + (i + 1)
                + " of "
                + committed
                + " is missing or incomplete");
      }
      boolean isAtomic = hasBlock == i < count && hasRow == i < count;
      ContractAssertions.assertTrue(
          isAtomic,
          ATOMICITY_RULE
              + ": the process was killed, and half of update "
              + (i + 1)
              + " is stored");
    }
    if (!heads(count).equals(store.heads().heads(DOCUMENT))) {
      throw new AssertionError(ATOMICITY_RULE + ": the heads are not those of update " + count);
    }
  }
}
