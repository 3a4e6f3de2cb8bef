package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.jmh.CommitBenchmark;
import dev.pleach.benchmark.jmh.CommitBenchmark.Tasks;
import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.StoreKind;

/**
 * Measures the overhead of encryption on a durable commit of {@link CommitBenchmark}. A plain store
 * and an encrypted store alternate, and the program prints the median processor time of the Java
 * threads.
 *
 * <pre>
 * java -cp benchmarks/target/benchmarks.jar dev.pleach.benchmark.scenario.EncryptionFigures [ROUNDS]
 * </pre>
 */
public final class EncryptionFigures {
  private static final int WARM_UP = 10;
  private static final int EDITS = 512;

  private EncryptionFigures() {}

  /** Runs the measurement. The optional argument is the number of rounds (default 40). */
  public static void main(String[] arguments) {
    int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 40;
    Tasks plain = open(StoreKind.rocksdb);
    Tasks encrypted = open(StoreKind.encrypted);
    for (int inFlight : new int[] {1, 64}) {
      double[] plainMicros = new double[rounds];
      double[] encryptedMicros = new double[rounds];
      for (int i = -WARM_UP; i < rounds; i++) {
        boolean isPlainFirst = i % 2 == 0;
        double first = microsPerEdit(isPlainFirst ? plain : encrypted, inFlight);
        double second = microsPerEdit(isPlainFirst ? encrypted : plain, inFlight);
        if (i >= 0) {
          plainMicros[i] = isPlainFirst ? first : second;
          encryptedMicros[i] = isPlainFirst ? second : first;
        }
      }
      System.out.printf(
          "%d in flight: %.0f us plain, %.0f us encrypted%n",
          inFlight, Samples.median(plainMicros), Samples.median(encryptedMicros));
    }
    plain.close();
    encrypted.close();
  }

  private static Tasks open(StoreKind kind) {
    Tasks tasks = new Tasks();
    tasks.store = kind;
    tasks.open();
    return tasks;
  }

  private static double microsPerEdit(Tasks tasks, int inFlight) {
    int edits = inFlight == 1 ? EDITS / 16 : EDITS;
    CpuClock.start();
    AsyncBatchRunner.run(inFlight, edits, i -> tasks.edit());
    return CpuClock.stop().threadNanos() / 1e3 / edits;
  }
}
