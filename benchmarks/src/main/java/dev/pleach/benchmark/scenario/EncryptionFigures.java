package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.jmh.CommitBenchmark;
import dev.pleach.benchmark.jmh.CommitBenchmark.Tasks;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.StoreKind;

/**
 * Measures the overhead of encryption on a durable commit of {@link CommitBenchmark}. A plain store
 * and an encrypted store alternate, and the program prints the median processor time of the Java
 * threads.
 */
public final class EncryptionFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("EncryptionFigures", "Compares commits to encrypted and unencrypted stores.")
          .positional("ROUNDS", "40", "the number of measured rounds")
          .build(EncryptionFigures::execute);

  private static final int WARM_UP = 10;
  private static final int EDITS = 512;

  private EncryptionFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    int rounds = arguments.count("ROUNDS");
    Tasks plain = open(StoreKind.rocksdb);
    Tasks encrypted = open(StoreKind.encrypted);
    for (int inFlight : new int[] {1, 64}) {
      double[] plainMicros = new double[rounds];
      double[] encryptedMicros = new double[rounds];
      for (int i = -Math.min(WARM_UP, rounds); i < rounds; i++) {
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
