package dev.pleach.benchmark.jmh;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.Step;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures whole scenarios of {@code pleach-test}, each with a new seed. Half of the steps are
 * transactions over two collections, and half are faults or syncs.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.MINUTES)
@Fork(value = 1, jvmArgsPrepend = "-Dorg.slf4j.simpleLogger.log.dev.pleach=off")
@Warmup(iterations = 3, time = 10)
@Measurement(iterations = 5, time = 10)
public class SimulationBenchmark {
  /** The number of devices. */
  @Param("3")
  public int devices;

  /** The number of steps in a scenario. */
  @Param("50")
  public int steps;

  private long seed;

  /** Runs one scenario until its devices have converged. */
  @Benchmark
  public void scenario() {
    SeededRandom random = SeededRandom.of(++seed);
    TestNetwork.run(
        seed,
        network -> {
          for (int i = 0; i < devices; i++) {
            sell(network.device("device" + i));
          }
          for (int i = 0; i < steps; i++) {
            network.perform(List.of(Step.of("step " + i, on -> drawAndRun(on, random))));
          }
          network.recover();
          network.assertConverged();
        });
  }

  private void drawAndRun(TestNetwork network, SeededRandom random) {
    int index = random.nextInt(devices);
    TestDevice device = network.devices().get(index);
    TestDevice other = network.devices().get((index + random.between(1, devices - 1)) % devices);
    switch (random.nextInt(20)) {
      case 0 -> network.partition(device);
      case 1 -> network.heal();
      case 2, 3 -> network.meet(device, other);
      case 4 -> network.meet(device, other, random.nextInt(20));
      case 5 -> network.settle();
      case 6 -> network.pass(Duration.ofMillis(100));
      case 7 -> network.setFrameLoss(random.chance(0.5) ? 0.05 : 0);
      case 8 -> device.restart();
      case 9 -> device.crashAtWrite(random.between(1, 5), CrashPoint.AFTER_COMMIT);
      default -> sell(device);
    }
  }

  private static void sell(TestDevice device) {
    Database shop = device.pleach().room("the secret of the benchmark's shop");
    shop.createCollection("stock");
    shop.createCollection("orders");
    shop.runInTransaction(
        tx -> {
          tx.collection("stock")
              .updateOne(
                  Filter.eq("_id", "spade"), Update.inc("count", -1), UpdateOptions.upsert());
          tx.collection("orders").insertOne(Document.of("item", "spade"));
        });
  }
}
