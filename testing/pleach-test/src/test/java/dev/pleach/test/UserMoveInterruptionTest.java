package dev.pleach.test;

import static dev.pleach.test.MoveScenario.USER;
import static dev.pleach.test.MoveScenario.hosting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.NotHostedException;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.ProcessEndedException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Moves a user while the phone writes, and interrupts the move at each of its steps. The property
 * {@code pleach.move.stride} sets the distance between the store writes at which a shard crashes.
 */
@Tag("long")
@Tag("extended")
class UserMoveInterruptionTest {
  private static final int STRIDE = Integer.getInteger("pleach.move.stride", 23);

  /** Runs an attempt for the positions from 1 on, until the attempt returns false. */
  private static void forEachPosition(
      int interval, boolean hasPhotos, int stride, BiPredicate<MoveScenario, Integer> attempt) {
    boolean wasInterrupted = true;
    int position = 1;
    for (; wasInterrupted; position += stride) {
      try (MoveScenario scenario = new MoveScenario(position, hasPhotos)) {
        scenario.startWriting(Duration.ofMillis(interval));
        wasInterrupted = attempt.test(scenario, position);
        assertThat(scenario.north.pleach().databases()).isEmpty();
        if (scenario.phone.isRunning()) {
          scenario.assertPhoneFollowsTo(scenario.south);
        } else {
          scenario.assertServedBy(scenario.south);
        }
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("interrupted at position " + position, e);
      }
    }
    assertThat(position).as("the position after the last attempt").isGreaterThan(1 + stride);
  }

  /** Runs an action at one progress report. Returns false if the move has fewer reports. */
  private static boolean moveWith(
      MoveScenario scenario, int report, Consumer<MoveScenario> action) {
    int[] reports = {0};
    try {
      scenario.move(
          progress -> {
            if (++reports[0] == report) {
              action.accept(scenario);
            }
          });
    } catch (CancellationException e) {
      scenario.network.pass(Duration.ofMillis(200));
      scenario.move();
    }
    return reports[0] >= report;
  }

  @ParameterizedTest
  @CsvSource({"200,false", "200,true", "20,false", "20,true"})
  void move_phoneIsLostAtEachStep_keepsEachAcknowledgedWrite(int interval, boolean hasPhotos) {
    forEachPosition(
        interval,
        hasPhotos,
        1,
        (scenario, report) -> moveWith(scenario, report, MoveScenario::losePhone));
  }

  @ParameterizedTest
  @CsvSource({"200,false", "200,true", "20,false", "20,true"})
  void move_callerEndsAtEachStep_isRepeatable(int interval, boolean hasPhotos) {
    Consumer<MoveScenario> cancel =
        scenario -> {
          throw new CancellationException();
        };
    forEachPosition(
        interval, hasPhotos, 1, (scenario, report) -> moveWith(scenario, report, cancel));
  }

  @ParameterizedTest
  @CsvSource({"200,false", "200,true", "20,false", "20,true"})
  void move_oldShardCrashesAtEachWrite_isRepeatable(int interval, boolean hasPhotos) {
    forEachPosition(interval, hasPhotos, STRIDE, crashOf(scenario -> scenario.north));
  }

  @ParameterizedTest
  @CsvSource({"200,false", "200,true", "20,false", "20,true"})
  void move_newShardCrashesAtEachWrite_isRepeatable(int interval, boolean hasPhotos) {
    forEachPosition(interval, hasPhotos, STRIDE, crashOf(scenario -> scenario.south));
  }

  /** The phone is lost at two of three crashes, and otherwise writes during the repeated move. */
  private static BiPredicate<MoveScenario, Integer> crashOf(
      Function<MoveScenario, TestDevice> choice) {
    return (scenario, write) -> {
      TestDevice shard = choice.apply(scenario);
      shard.crashAtWrite(write, CrashPoint.values()[write % 2]);
      try {
        scenario.move();
      } catch (NotHostedException | ProcessEndedException e) {
        assertThat(shard.isRunning()).as("%s", e).isFalse();
      }
      boolean hasCrashed = !shard.isRunning();
      shard.crashAtWrite(Integer.MAX_VALUE, CrashPoint.BEFORE_COMMIT);
      shard.restart();
      if (write % 3 == 0) {
        scenario.network.pass(Duration.ofSeconds(1));
      } else {
        scenario.losePhone();
      }
      assertThat(scenario.move().user().databases()).isEqualTo(2);
      assertThat(hosting(scenario.north).databasesOf(USER)).isEmpty();
      return hasCrashed;
    };
  }
}
