package dev.pleach.test;

import dev.pleach.simulator.CrashPoint;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/**
 * Generates faults as jqwik arbitraries, to be mixed with the steps of an application. Call {@link
 * TestNetwork#recover} after the steps. Every method takes the names of the devices, and throws
 * {@link IllegalArgumentException} if it gets fewer than two.
 */
public final class FaultSteps {
  private static final int FRAMES_MAX = 30;
  private static final int WRITES_MAX = 5;

  private FaultSteps() {}

  /** Generates the steps of {@link #network} and {@link #devices} in the ratio two to one. */
  public static Arbitrary<Step> all(String... names) {
    return Arbitraries.oneOf(List.of(network(names), network(names), devices(names)));
  }

  /**
   * Generates partitions, healing, complete and interrupted syncs of two devices, frame loss and
   * the passing of time.
   */
  public static Arbitrary<Step> network(String... names) {
    Arbitrary<List<String>> pairs = name(names).list().ofSize(2).uniqueElements();
    return Arbitraries.oneOf(
        List.of(
            Arbitraries.of(
                Step.of("settle", TestNetwork::settle),
                Step.of("heal the network", TestNetwork::heal),
                Step.of("disconnect all devices", TestNetwork::disconnectAll)),
            name(names)
                .map(name -> Step.of("disconnect " + name, on -> on.partition(on.device(name)))),
            pairs.map(pair -> meet(pair.get(0), pair.get(1))),
            Combinators.combine(pairs, Arbitraries.integers().between(0, FRAMES_MAX))
                .as((pair, frames) -> meet(pair.get(0), pair.get(1), frames)),
            Arbitraries.of(0, 5, 20).map(FaultSteps::loseFrames),
            Arbitraries.of(10, 100, 10_000).map(FaultSteps::passMillis)));
  }

  /**
   * Generates restarts, crashes, crashes at a later write, full disks and wrong clocks. Restores of
   * snapshots are not generated, because a restore discards acknowledged writes by definition.
   */
  public static Arbitrary<Step> devices(String... names) {
    return Arbitraries.oneOf(
        List.of(
            name(names).map(name -> on(name, "restarts", TestDevice::restart)),
            name(names).map(name -> on(name, "crashes", TestDevice::crash)),
            Combinators.combine(
                    name(names),
                    Arbitraries.integers().between(1, WRITES_MAX),
                    Arbitraries.of(CrashPoint.class))
                .as(FaultSteps::crashAtWrite),
            Combinators.combine(name(names), Arbitraries.of(false, true)).as(FaultSteps::disk),
            Combinators.combine(name(names), Arbitraries.of(0, 1, -1, 10_000, -10_000))
                .as(FaultSteps::offsetClock)));
  }

  private static Arbitrary<String> name(String... names) {
    if (names.length < 2) {
      throw new IllegalArgumentException(
          "pass the names of at least two devices, not " + List.of(names));
    }
    return Arbitraries.of(names);
  }

  private static Step on(String name, String verb, Consumer<TestDevice> action) {
    return Step.of(name + " " + verb, network -> action.accept(network.device(name)));
  }

  private static Step meet(String one, String other) {
    return Step.of(one + " meets " + other, on -> on.meet(on.device(one), on.device(other)));
  }

  private static Step meet(String one, String other, int frames) {
    return Step.of(
        one + " meets " + other + " for " + frames + " frames",
        on -> on.meet(on.device(one), on.device(other), frames));
  }

  private static Step loseFrames(int percent) {
    return Step.of("lose " + percent + "% of all frames", on -> on.setFrameLoss(percent / 100.0));
  }

  private static Step passMillis(int millis) {
    return Step.of("let " + millis + " ms pass", on -> on.pass(Duration.ofMillis(millis)));
  }

  private static Step crashAtWrite(String name, int writes, CrashPoint point) {
    return on(
        name,
        TestDevice.describeCrash(writes, point),
        device -> device.crashAtWrite(writes, point));
  }

  private static Step disk(String name, boolean isFull) {
    return isFull
        ? on(name, "fills its disk", TestDevice::fillDisk)
        : on(
            name,
            "frees its disk and restarts",
            device -> {
              device.freeDisk();
              device.restart();
            });
  }

  private static Step offsetClock(String name, int hours) {
    return on(
        name,
        "has a clock that is off by " + hours + " hours",
        device -> device.setClockOffset(Duration.ofHours(hours)));
  }
}
